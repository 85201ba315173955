package io.holdfast.consensus.queue;

import com.google.common.hash.Hashing;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Gives each key of a sticky group to one consumer, by rendezvous hashing: a consumer that joins or leaves moves only the keys that it gets
 * or had. Each leader finds the same owner. Other queues have {@link MessageGroupOwners}.
 */
public final class StickyKeys {
    /** The hash of a record without a key, which any consumer may get. */
    public static final int NONE = 0;

    private StickyKeys() {}

    public static int hash(byte @Nullable [] key) {
        return key == null || key.length == 0
                ? NONE
                : Hashing.murmur3_32_fixed().hashBytes(key).asInt() | 1;
    }

    /** In a sticky group: the message group, or else the record's key. */
    static int of(LogRecord record) {
        int key = ofMessageGroup(record);
        return key == NONE ? hash(record.key()) : key;
    }

    public static int ofMessageGroup(LogRecord record) {
        return hash(header(record, HeaderNames.MESSAGE_GROUP));
    }

    static byte @Nullable [] header(LogRecord record, String name) {
        for (RecordHeader header : record.headers()) {
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return null;
    }

    /** Whether no other consumer has a better claim to the key. Consumers differ by their hash codes. */
    static <C> boolean owns(C consumer, int key, Iterable<C> all) {
        int own = claim(consumer, key);
        for (C other : all) {
            if (claim(other, key) > own) {
                return false;
            }
        }
        return true;
    }

    private static int claim(Object consumer, int key) {
        return Hashing.murmur3_32_fixed()
                .hashLong(((long) consumer.hashCode() << Integer.SIZE) + key)
                .asInt();
    }
}
