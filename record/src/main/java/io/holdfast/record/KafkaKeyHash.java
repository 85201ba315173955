package io.holdfast.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Assigns keys to partitions as Kafka's Java producer does (docs/formats/key-hash.md). The hash is written out here because Holdfast's client
 * does not depend on Kafka's, and Guava has no MurmurHash2.
 */
public final class KafkaKeyHash {
    private static final int SEED = 0x9747b28c;
    private static final int MULTIPLIER = 0x5bd1e995;

    private KafkaKeyHash() {}

    /** The partition of a key in a topic with so many partitions. */
    public static int partition(byte[] key, int partitions) {
        return (murmur2(key) & Integer.MAX_VALUE) % partitions;
    }

    private static int murmur2(byte[] key) {
        ByteBuffer rest = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
        int hash = SEED ^ key.length;
        while (rest.remaining() >= Integer.BYTES) {
            int word = rest.getInt() * MULTIPLIER;
            hash = (hash * MULTIPLIER) ^ ((word ^ (word >>> 24)) * MULTIPLIER);
        }
        if (rest.hasRemaining()) {
            for (int shift = 0; rest.hasRemaining(); shift += Byte.SIZE) {
                hash ^= Byte.toUnsignedInt(rest.get()) << shift;
            }
            hash *= MULTIPLIER;
        }
        hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
        return hash ^ (hash >>> 15);
    }
}
