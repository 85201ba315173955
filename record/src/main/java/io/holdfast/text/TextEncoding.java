package io.holdfast.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;

/**
 * Decodes UTF-8 and UTF-16, with or without a byte order mark. Nothing in a file tells one legacy encoding from another, so those are
 * refused.
 */
public final class TextEncoding {
    private static final int MARK_BYTES_MAX = 4;

    private TextEncoding() {}

    /**
     * The text of a stream as UTF-8, without a byte order mark. Waits for the first two bytes. Line ends stay as they are, and so do bytes
     * that are not valid UTF-8: {@link #decode} finds those.
     *
     * @param name of the input, for error messages
     */
    public static InputStream asUtf8(InputStream input, String name) throws IOException {
        PushbackInputStream in = new PushbackInputStream(input, MARK_BYTES_MAX);
        if (skip(in, 0xef, 0xbb, 0xbf)) {
            return in;
        }
        if (skip(in, 0xff, 0xfe, 0, 0) || skip(in, 0, 0, 0xfe, 0xff)) {
            throw new IOException("save " + name + " as UTF-8: its encoding is UTF-32");
        }
        if (skip(in, 0xff, 0xfe)) {
            return new Utf16Input(in, UTF_16LE, name);
        }
        if (skip(in, 0xfe, 0xff)) {
            return new Utf16Input(in, UTF_16BE, name);
        }
        byte[] first = in.readNBytes(2);
        in.unread(first);
        if (first.length == 2 && (first[0] == 0) != (first[1] == 0)) { // no text in UTF-8 has a zero byte
            Charset order = first[0] == 0 ? UTF_16BE : UTF_16LE;
            return new Utf16Input(in, order, name);
        }
        return in;
    }

    /** Reads no further than to the first difference, because the input may be a terminal. */
    private static boolean skip(PushbackInputStream in, int... mark) throws IOException {
        for (int i = 0; i < mark.length; i++) {
            int next = in.read();
            if (next != mark[i]) {
                if (next >= 0) {
                    in.unread(next);
                }
                for (int back = i - 1; back >= 0; back--) {
                    in.unread(mark[back]);
                }
                return false;
            }
        }
        return true;
    }

    /**
     * @param name of the input, for error messages
     * @param firstLine the number of the line at which the bytes start
     * @throws IOException if the bytes are not text in UTF-8. The message names the line.
     */
    public static String decode(byte[] utf8, String name, long firstLine) throws IOException {
        CharBuffer text = CharBuffer.allocate(utf8.length);
        boolean isValid =
                !UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8), text, true).isError();
        String valid = text.flip().toString();
        int zero = valid.indexOf('\0');
        if (isValid && zero < 0) {
            return valid;
        }
        long line = firstLine
                + valid.chars()
                        .limit(zero < 0 ? valid.length() : zero)
                        .filter(c -> c == '\n')
                        .count();
        throw new IOException("save " + name + " as UTF-8: line " + line
                + (zero < 0
                        ? " has another encoding, such as Windows-1252"
                        : " has a zero byte, so it is binary or partly in UTF-16"));
    }

    /**
     * For formats that have ASCII between other text, such as PEM. Keeps the ASCII of any encoding, also of files in different encodings
     * that were joined. Other characters are garbled.
     */
    public static String asciiOf(byte[] bytes) {
        return new String(bytes, ISO_8859_1).replace("\0", "");
    }
}
