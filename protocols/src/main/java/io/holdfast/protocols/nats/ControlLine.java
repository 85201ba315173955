package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** The first line of a NATS command, split into words at spaces and tabs. Word 0 is the operation. Used again for each line. */
final class ControlLine {
    /** No command has more, except those with JSON. */
    private static final int WORDS_MAX = 5;

    private static final int DIGITS_MAX = 18;
    private static final int LOWER_CASE = 0x20;

    private final int[] starts = new int[WORDS_MAX + 1];
    private final int[] ends = new int[WORDS_MAX + 1];
    private byte[] bytes = new byte[128];
    private int length;
    private int words;

    /** Copies a line without its LF from the start of the buffer, and leaves the buffer as it is. */
    void load(ByteBuf from, int lineBytes) {
        if (lineBytes > bytes.length) {
            bytes = new byte[Math.max(lineBytes, 2 * bytes.length)];
        }
        byte[] line = bytes;
        from.getBytes(from.readerIndex(), line, 0, lineBytes);
        int end = lineBytes > 0 && line[lineBytes - 1] == '\r' ? lineBytes - 1 : lineBytes;
        int count = 0;
        for (int at = 0; at < end && count <= WORDS_MAX; count++) {
            starts[count] = at;
            while (at < end && !isBlank(line[at])) {
                at++;
            }
            ends[count] = at;
            while (at < end && isBlank(line[at])) {
                at++;
            }
        }
        length = end;
        words = count;
    }

    private static boolean isBlank(byte character) {
        return character == ' ' || character == '\t';
    }

    /** At most one more than any command has. */
    int words() {
        return words;
    }

    /** Whether the first word is this one, in any case. */
    boolean is(byte[] upperCase) {
        return words > 0 && ends[0] == upperCase.length && beginsWith(upperCase);
    }

    boolean beginsWith(byte[] upperCase) {
        if (length < upperCase.length) {
            return false;
        }
        for (int i = 0; i < upperCase.length; i++) {
            int character = bytes[i];
            if ((character >= 'a' ? character - LOWER_CASE : character) != upperCase[i]) {
                return false;
            }
        }
        return true;
    }

    /** -1 if the word is not a number. */
    long number(int word) {
        if (ends[word] - starts[word] > DIGITS_MAX) {
            return -1;
        }
        long number = 0;
        for (int at = starts[word]; at < ends[word]; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = 10 * number + digit;
        }
        return number;
    }

    byte[] word(int word) {
        return Arrays.copyOfRange(bytes, starts[word], ends[word]);
    }

    /** One character for each byte. */
    String latin1(int word) {
        return new String(bytes, starts[word], ends[word] - starts[word], ISO_8859_1);
    }

    boolean equals(int word, byte[] other) {
        return Arrays.equals(bytes, starts[word], ends[word], other, 0, other.length);
    }

    /** Of the length and the end of a word, in which related subjects differ. */
    int hash(int word) {
        int end = ends[word];
        return 31 * (end - starts[word]) + bytes[end - 1] + 7 * bytes[end - 2];
    }

    byte[] from(int position) {
        return Arrays.copyOfRange(bytes, position, length);
    }

    byte firstByte(int word) {
        return bytes[starts[word]];
    }
}
