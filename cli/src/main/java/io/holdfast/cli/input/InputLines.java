package io.holdfast.cli.input;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lines of an input, byte for byte. A line ends at a line feed or at the end of the input. A carriage return is an ordinary byte. For a
 * line that is too long, only the length is kept.
 */
final class InputLines {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final InputStream in;
    private final LongSupplier lineBytesMax;
    private final byte[] buffer = new byte[InputDestination.SMALL_BYTES];
    private int position;
    private int limit;
    private long number;

    /**
     * A line without its line feed.
     *
     * @param number starts at 1
     * @param bytes null if the line is too long
     * @param size in bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    record Line(long number, byte @Nullable [] bytes, long size) {}

    /** @param lineBytesMax is asked only for lines above {@link InputDestination#SMALL_BYTES} */
    InputLines(InputStream in, LongSupplier lineBytesMax) {
        this.in = in;
        this.lineBytesMax = lineBytesMax;
    }

    /** The next line; null at the end. Bytes after the last line feed are a line, too. */
    @Nullable
    Line next() throws IOException {
        List<byte[]> parts = new ArrayList<>(1);
        long size = 0;
        boolean fits = true;
        boolean ended = false;
        while (!ended && fill()) {
            int end = position;
            while (end < limit && buffer[end] != '\n') {
                end++;
            }
            size += end - position;
            fits = fits && (size <= InputDestination.SMALL_BYTES || size <= lineBytesMax.getAsLong());
            if (fits) {
                parts.add(Arrays.copyOfRange(buffer, position, end));
            } else {
                parts.clear();
            }
            ended = end < limit;
            position = ended ? end + 1 : end;
        }
        if (!ended && size == 0) {
            return null;
        }
        return new Line(++number, fits ? joined(parts) : null, size);
    }

    private static byte[] joined(List<byte[]> parts) {
        return parts.size() == 1 ? parts.get(0) : Bytes.concat(parts.toArray(byte[][]::new));
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
        }
        return limit > 0;
    }

    /** A line of text without the carriage return of Windows, and without a byte order mark. Files that were joined have several marks. */
    static byte[] text(byte[] line) {
        int from = markBytes(line);
        int until = line.length;
        while (until > from && line[until - 1] == '\r') {
            until--;
        }
        return until - from == line.length ? line : Arrays.copyOfRange(line, from, until);
    }

    static boolean isBlank(byte[] text) {
        for (byte one : text) {
            if (one != ' ' && one != '\t') {
                return false;
            }
        }
        return true;
    }

    /** @throws IllegalArgumentException if the bytes are not text in UTF-8 */
    static void checkText(byte[] bytes) {
        if (!Utf8.isWellFormed(bytes)) {
            throw new IllegalArgumentException(
                    "save the input as UTF-8: the line has another encoding, such as Windows-1252");
        }
        if (Bytes.contains(bytes, (byte) 0)) {
            throw new IllegalArgumentException(
                    "save the input as UTF-8: the line has a zero byte, so it is binary or in UTF-16");
        }
    }

    /** The size of the byte order mark of UTF-8 at the start of a line; 0 without one. */
    static int markBytes(byte[] line) {
        int size = BYTE_ORDER_MARK.length;
        return line.length >= size && Arrays.equals(line, 0, size, BYTE_ORDER_MARK, 0, size) ? size : 0;
    }
}
