package io.holdfast.record;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One record as a producer wrote it, without its offset.
 *
 * @param timestampMs event time, milliseconds since 1970
 * @param key absent or any bytes. The array is not copied, so do not change it
 * @param value absent (a tombstone) or any bytes. The array is not copied
 * @param headers in the order written; names can repeat
 */
public record LogRecord(long timestampMs, byte @Nullable [] key, byte @Nullable [] value, List<RecordHeader> headers) {

    /** Bytes of key, value, and headers with their names. The limit for records applies to this size. */
    public long sizeInBytes() {
        long size = length(key) + length(value);
        for (RecordHeader header : headers) {
            size += utf8Length(header.name()) + length(header.value());
        }
        return size;
    }

    private static long length(byte @Nullable [] field) {
        return field == null ? 0 : field.length;
    }

    /** An unpaired surrogate becomes a question mark. */
    private static long utf8Length(String text) {
        long length = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                boolean isPair = Character.isHighSurrogate(c)
                        && i + 1 < text.length()
                        && Character.isLowSurrogate(text.charAt(i + 1));
                if (isPair) {
                    length += 2;
                    i++;
                } else if (!Character.isSurrogate(c)) {
                    length += c < 0x800 ? 1 : 2;
                }
            }
        }
        return length;
    }

    /** The value of the first header with this name; null if there is none. */
    public byte @Nullable [] header(String name) {
        for (RecordHeader header : headers) {
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return null;
    }
}
