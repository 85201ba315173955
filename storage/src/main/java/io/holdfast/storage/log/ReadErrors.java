package io.holdfast.storage.log;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Decides which failures of a read are damage. A sector that the disk cannot read is as lost as one with a wrong checksum. A closed file,
 * or a lack of memory or descriptors, says nothing about the data.
 */
public final class ReadErrors {
    /** The texts of EIO, EUCLEAN, EBADMSG and ENODATA, with which Linux reports bad sectors and damaged file systems. */
    private static final Pattern OF_THE_DISK =
            Pattern.compile("Input/output error|I/O error|Structure needs cleaning|Bad message|No data available");

    private static final Pattern OF_MEMORY = Pattern.compile("Cannot allocate memory|Out of memory");

    private ReadErrors() {}

    /**
     * Translates the failure of an operation that only opens or reads a file.
     *
     * @return a {@link DamagedLogException} that names the file, or else the failure itself
     */
    public static IOException of(Path file, IOException failure) {
        return isDamage(failure) ? new DamagedLogException(file + " cannot be read: " + failure.getMessage()) : failure;
    }

    /** For a caller that continues without the bytes. */
    public static boolean isDamage(IOException failure) {
        if (failure instanceof FileSystemException || failure instanceof FileNotFoundException) { // it was not opened
            return isOfTheDisk(failure);
        }
        // The system can translate its texts, so an unknown one counts as damage.
        return !(failure instanceof DamagedLogException
                || failure instanceof ClosedChannelException
                || failure instanceof InterruptedIOException
                || OF_MEMORY.matcher(String.valueOf(failure.getMessage())).find());
    }

    /** For libraries that read files themselves, and pass on only the text of the system. */
    public static boolean isOfTheDisk(Throwable failure) {
        return OF_THE_DISK.matcher(String.valueOf(failure.getMessage())).find();
    }

    /** Reads a whole file, and translates a failure as {@link #of} does. */
    public static byte[] readAll(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw of(file, e);
        }
    }
}
