package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.holdfast.client.ProducerRecord;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a line of bytes: a message id, a key and a value.
 *
 * @param key of every record in whose line there is no key separator
 * @param keySeparator between key and value
 * @param idSeparator between the message id and the rest
 * @param delete each line is a key, and the records have no value
 */
public record LineForm(
        @Nullable String key,
        @Nullable String keySeparator,
        @Nullable String idSeparator,
        boolean delete) {

    /** Whether a line without a key or an id is not a record. */
    boolean needsParts() {
        return delete || idSeparator != null || (keySeparator != null && key == null);
    }

    /** A separator can be a space or a tab, so a blank line can have one. */
    boolean hasSeparator(byte[] line) {
        return Stream.of(keySeparator, idSeparator)
                .anyMatch(separator -> separator != null && Bytes.indexOf(line, separator.getBytes(UTF_8)) >= 0);
    }

    /** @throws IllegalArgumentException if the line is not a record; the message says why */
    ProducerRecord record(InputDestination to, byte[] line) {
        byte[] rest = line;
        String id = null;
        if (idSeparator != null) {
            int end = Bytes.indexOf(rest, idSeparator.getBytes(UTF_8));
            if (end < 0) {
                throw missing("id", idSeparator);
            }
            id = id(before(end, rest));
            rest = after(end, idSeparator, rest);
        }
        byte[] recordKey = key == null ? null : key.getBytes(UTF_8);
        if (keySeparator != null) {
            int end = Bytes.indexOf(rest, keySeparator.getBytes(UTF_8));
            if (end >= 0) {
                recordKey = before(end, rest);
                rest = after(end, keySeparator, rest);
            } else if (key == null) {
                throw missing("key", keySeparator);
            }
        }
        ProducerRecord record = delete ? to.record(rest, null) : to.record(recordKey, rest);
        return id == null ? record : record.withMessageId(id);
    }

    private static IllegalArgumentException missing(String part, String separator) {
        return new IllegalArgumentException("it has no " + part + " separator '" + separator + "'"
                + (separator.equals("\\t") ? "; for a tab, write --" + part + "-separator $'\\t'" : ""));
    }

    /** A byte order mark belongs to the file, and not to its first key or id. */
    private static byte[] before(int end, byte[] line) {
        return Arrays.copyOfRange(line, Math.min(InputLines.markBytes(line), end), end);
    }

    private static byte[] after(int at, String separator, byte[] line) {
        return Arrays.copyOfRange(line, at + separator.getBytes(UTF_8).length, line.length);
    }

    /** Decodes strictly, so that two different ids cannot become equal. */
    private static String id(byte[] id) {
        if (!Utf8.isWellFormed(id)) {
            throw new IllegalArgumentException("its message id is not UTF-8");
        }
        return new String(id, UTF_8);
    }
}
