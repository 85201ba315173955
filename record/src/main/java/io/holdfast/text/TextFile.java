package io.holdfast.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a whole file of limited size. Each error names the file and the cause. */
public final class TextFile {
    private TextFile() {}

    /** The text in any encoding of {@link TextEncoding}, with a line feed for each kind of line end. */
    public static String read(Path file, int mebibytesMax) throws IOException {
        return text(bytes(file, mebibytesMax), file.toString());
    }

    /** As {@link #read(Path, int)}. Leaves the stream open. */
    public static String read(InputStream in, String name, int mebibytesMax) throws IOException {
        return text(bytes(in, name, mebibytesMax), name);
    }

    private static String text(byte[] bytes, String name) throws IOException {
        try (InputStream utf8 = TextEncoding.asUtf8(new ByteArrayInputStream(bytes), name)) {
            return TextEncoding.decode(utf8.readAllBytes(), name, 1)
                    .replace("\r\n", "\n")
                    .replace('\r', '\n')
                    .replace("\n\uFEFF", "\n"); // the byte order mark of a file that was appended
        }
    }

    public static byte[] bytes(Path file, int mebibytesMax) throws IOException {
        try (InputStream in = open(file)) {
            return bytes(in, file.toString(), mebibytesMax);
        }
    }

    /** Also opens a pipe. */
    public static InputStream open(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            String cause = Files.notExists(file)
                    ? "no such file"
                    : Files.isDirectory(file) ? "it is a folder" : "permission denied";
            throw new IOException("cannot read " + file + ": " + cause);
        }
        return Files.newInputStream(file);
    }

    private static byte[] bytes(InputStream in, String name, int mebibytesMax) throws IOException {
        int bytesMax = mebibytesMax << 20;
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new IOException(name + " has more than " + mebibytesMax + " MiB, the limit for this kind of file");
        }
        return bytes;
    }
}
