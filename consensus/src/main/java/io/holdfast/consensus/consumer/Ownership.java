package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupPartitionRow;
import org.jspecify.annotations.Nullable;

/**
 * The current owner of a partition, the intended owner ("target"), and the committed offset. If the owner must give up the partition, the
 * group records the version at which it asked for that. The owner keeps the partition until it confirms, in a heartbeat that has seen this
 * version, that it has released it. Part of the replicated {@link ConsumerGroupState}; not thread-safe.
 */
final class Ownership {
    static final int NO_LEADER_EPOCH = -1;

    private final PartitionName name;
    private @Nullable String owner;
    private long epoch;
    /** Version at which the owner was asked to release the partition; 0 if it may keep it. */
    private long lostVersion;

    private @Nullable String target;
    private @Nullable Long committed;
    private String metadata = "";
    private int leaderEpoch = NO_LEADER_EPOCH;

    Ownership(PartitionName name) {
        this.name = name;
    }

    static Ownership of(ConsumerGroupPartitionRow row) {
        Ownership one = new Ownership(new PartitionName(row.getTopicId(), row.getPartition()));
        one.owner = row.getOwner().isEmpty() ? null : row.getOwner();
        one.epoch = row.getOwnershipEpoch();
        one.lostVersion = row.getLostVersion();
        one.target = row.getTarget().isEmpty() ? null : row.getTarget();
        one.committed = row.hasCommitted() ? row.getCommitted() : null;
        one.metadata = row.getMetadata();
        one.leaderEpoch = row.hasLeaderEpoch() ? row.getLeaderEpoch() : NO_LEADER_EPOCH;
        return one;
    }

    ConsumerGroupPartitionRow row() {
        ConsumerGroupPartitionRow.Builder row = ConsumerGroupPartitionRow.newBuilder()
                .setTopicId(name.topicId())
                .setPartition(name.partition())
                .setOwner(owner == null ? "" : owner)
                .setOwnershipEpoch(epoch)
                .setLostVersion(lostVersion)
                .setTarget(target == null ? "" : target);
        if (committed != null) {
            row.setCommitted(committed).setMetadata(metadata);
        }
        if (leaderEpoch != NO_LEADER_EPOCH) {
            row.setLeaderEpoch(leaderEpoch);
        }
        return row.build();
    }

    PartitionName name() {
        return name;
    }

    @Nullable
    String owner() {
        return owner;
    }

    boolean isOwnedBy(String member) {
        return member.equals(owner);
    }

    /** Whether the member owns the partition and may keep it. */
    boolean isHeldBy(String member) {
        return member.equals(owner) && lostVersion == 0;
    }

    /** Version at which the owner was asked to release the partition; 0 if it may keep it. */
    long lostVersion() {
        return lostVersion;
    }

    long epoch() {
        return epoch;
    }

    @Nullable
    String target() {
        return target;
    }

    void aim(@Nullable String member) {
        target = member;
    }

    void grant(String member, long newEpoch) {
        owner = member;
        epoch = newEpoch;
        lostVersion = 0;
    }

    /** Makes the same owner start again at the committed offset. An owner that was asked to release the partition must still do so. */
    void renew(long newEpoch) {
        epoch = newEpoch;
    }

    void lose(long version) {
        lostVersion = version;
    }

    void keep() {
        lostVersion = 0;
    }

    void free() {
        owner = null;
        lostVersion = 0;
    }

    /** Next offset to process; null if none was ever committed. */
    @Nullable
    Long committed() {
        return committed;
    }

    /** Text that a client stored with the committed offset; empty for none. */
    String metadata() {
        return metadata;
    }

    /** The leader epoch that a client stored with the committed offset, or {@link #NO_LEADER_EPOCH}. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Commits an offset. A lower offset than the committed one has no effect, because commits can arrive out of order. */
    void commit(long offset, String withMetadata) {
        if (committed == null || offset >= committed) {
            seek(offset, withMetadata, NO_LEADER_EPOCH);
        }
    }

    /** Sets the committed offset, even if it is lower. */
    void seek(long offset, String withMetadata, int withLeaderEpoch) {
        leaderEpoch = withLeaderEpoch;
        committed = offset;
        metadata = withMetadata;
    }

    void forgetOffset() {
        leaderEpoch = NO_LEADER_EPOCH;
        committed = null;
        metadata = "";
    }
}
