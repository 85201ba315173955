package io.holdfast.consensus.raft;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a Raft group by a UUID that encodes its purpose. The metadata group is (0, 1). Partition p of topic t, where t is at least 1,
 * is (t, 2^63 + (t mod 2^24) in bits 24 to 47 + p in bits 0 to 23). Ratis uses only the last 48 bits in its log messages and beans, so
 * these bits also differ between groups.
 */
public record GroupId(UUID uuid) {
    public static final GroupId METADATA = new GroupId(new UUID(0, 1));
    private static final long PARTITION_BIT = Long.MIN_VALUE;
    private static final int PARTITION_BITS = 24;
    private static final long PARTITION_MASK = (1L << PARTITION_BITS) - 1;

    public static GroupId ofPartition(long topicId, int partition) {
        return new GroupId(new UUID(topicId, PARTITION_BIT | (topicId & PARTITION_MASK) << PARTITION_BITS | partition));
    }

    public static GroupId of(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new GroupId(new UUID(buffer.getLong(), buffer.getLong()));
    }

    public boolean isPartition() {
        return (uuid.getLeastSignificantBits() & PARTITION_BIT) != 0;
    }

    public long topicId() {
        return uuid.getMostSignificantBits();
    }

    public int partition() {
        return (int) (uuid.getLeastSignificantBits() & PARTITION_MASK);
    }

    /** The 16 bytes of the id followed by a number: a key, or the prefix of a key, in the state tables. */
    public byte[] bytes(long number) {
        return ByteBuffer.allocate(24).put(bytes()).putLong(number).array();
    }

    /** The 16 bytes of the id. They are also the prefix of the group's rows in the state tables. */
    public byte[] bytes() {
        return ByteBuffer.allocate(16)
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .array();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupId id && uuid.equals(id.uuid);
    }

    /** The hash of the UUID has many collisions in a table, because both halves contain the topic. */
    @Override
    public int hashCode() {
        return Long.hashCode(topicId() * 1_000_003 + partition());
    }

    @Override
    public String toString() {
        return isPartition() ? "partition " + topicId() + "/" + partition() : "metadata";
    }
}
