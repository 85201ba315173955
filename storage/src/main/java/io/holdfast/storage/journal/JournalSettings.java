package io.holdfast.storage.journal;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The size of a journal, and how long it keeps entries.
 *
 * @param fileBytes a file that has reached this size is not continued
 * @param prepareAfterBytes when a growing file has this size, a file of zeros is prepared to replace it, because a flush takes twice as long
 *     if it also has to write the file's size. 0: never
 * @param filesMax if there are more files, the oldest is dropped as soon as no group needs it
 * @param heldBytesMax most data of entries that is kept in memory for those who will read it soon
 * @param neededBytesMax most data of entries that no checkpoint has; see {@link GroupLog#isFull}
 * @param retention after this time, no file has the bytes of an entry any more, unless its group has no checkpoint of it
 * @param clockMs milliseconds since 1970
 */
public record JournalSettings(
        long fileBytes,
        int prepareAfterBytes,
        int filesMax,
        long heldBytesMax,
        long neededBytesMax,
        Duration retention,
        LongSupplier clockMs) {
    private static final int FILES = 8;
    private static final long NEEDED_BYTES_MIN = 1 << 30;

    /** For a node whose journal keeps so many bytes of entries for followers that lag. */
    public static JournalSettings ofSize(long bytes, Duration retention) {
        long fileBytes = bytes / FILES;
        return new JournalSettings(
                fileBytes,
                (int) Math.min(2 << 20, fileBytes),
                FILES,
                64 << 20,
                Math.max(NEEDED_BYTES_MIN, 4 * bytes),
                retention,
                System::currentTimeMillis);
    }

    /** A journal that keeps entries for a day. */
    public JournalSettings(long fileBytes, int prepareAfterBytes, int filesMax, long heldBytesMax) {
        this(
                fileBytes,
                prepareAfterBytes,
                filesMax,
                heldBytesMax,
                NEEDED_BYTES_MIN,
                Duration.ofDays(1),
                System::currentTimeMillis);
    }

    public JournalSettings {
        if (fileBytes < 1 || fileBytes > 1 << 30 || prepareAfterBytes < 0 || filesMax < 2 || heldBytesMax < 0) {
            throw new IllegalArgumentException("a journal needs at least 2 files of at most 1 GiB, not " + filesMax
                    + " files of " + fileBytes + " bytes, and " + heldBytesMax + " bytes of memory");
        }
    }

    // An entry is in its file for at most 12/16 of the retention. If the file is used again, its bytes are in a spare
    // file for 1/16, and behind the new batches for 2/16. The last 1/16 is for the work itself.

    /** A file is not continued if its first entry has this age. */
    long fileAgeMsMax() {
        return retention.toMillis() / 16 * 2;
    }

    /** A file goes if its first entry has this age. */
    long expiryMs() {
        return retention.toMillis() / 16 * 12;
    }

    /** A dropped file is deleted if it was not used again within this time. */
    long spareAgeMsMax() {
        return retention.toMillis() / 16;
    }

    long nowMs() {
        return clockMs.getAsLong();
    }
}
