package io.holdfast.consensus.consumer;

import com.google.common.collect.Iterables;
import io.holdfast.internal.v1.ConsumerGroupPartitionRow;
import io.holdfast.internal.v1.MirroredOffset;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.StagedOffset;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current owner of a partition, the intended owner ("target"), and the committed offset. If the owner must give up the partition, the
 * group records the version at which it asked for that. The owner keeps the partition until it confirms, in a heartbeat that has seen this
 * version, that it has released it. Part of the replicated {@link ConsumerGroupState}; not thread-safe.
 *
 * <p>An offset in a transaction is staged until the transaction ends. It keeps its place in the order of writes: the result of a commit is
 * the same as if the offset had been committed when it was staged.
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
    private @Nullable MirroredOffset mirrored;
    /** At most one for each transaction, in the order in which they were written. */
    private final List<StagedOffset> staged = new ArrayList<>();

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
        one.staged.addAll(row.getStagedList());
        one.mirrored = row.hasMirrored() ? row.getMirrored() : null;
        return one;
    }

    ConsumerGroupPartitionRow row() {
        ConsumerGroupPartitionRow.Builder row = ConsumerGroupPartitionRow.newBuilder()
                .setTopicId(name.topicId())
                .setPartition(name.partition())
                .setOwner(owner == null ? "" : owner)
                .setOwnershipEpoch(epoch)
                .setLostVersion(lostVersion)
                .setTarget(target == null ? "" : target)
                .addAllStaged(staged);
        if (committed != null) {
            row.setCommitted(committed).setMetadata(metadata);
        }
        if (leaderEpoch != NO_LEADER_EPOCH) {
            row.setLeaderEpoch(leaderEpoch);
        }
        if (mirrored != null) {
            row.setMirrored(mirrored);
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
            set(offset, withMetadata, NO_LEADER_EPOCH);
        }
    }

    /** Sets the committed offset, even if it is lower. Replaces the staged offsets. */
    void seek(long offset, String withMetadata, int withLeaderEpoch) {
        staged.clear();
        set(offset, withMetadata, withLeaderEpoch);
    }

    void setMirrored(long mirrorEpoch, long offset) {
        mirrored = MirroredOffset.newBuilder()
                .setEpoch(mirrorEpoch)
                .setOffset(offset)
                .build();
    }

    /** Whether a member reads the partition, or a client has changed an offset that a mirror copied in this epoch. */
    boolean isUsedIn(long mirrorEpoch) {
        return owner != null
                || hasStaged()
                || (mirrored != null
                        && mirrored.getEpoch() == mirrorEpoch
                        && committed != null
                        && committed != mirrored.getOffset());
    }

    /** Whether it has an offset that no mirror has set. */
    boolean hasOwnOffset() {
        return hasStaged() || (committed != null && (mirrored == null || committed != mirrored.getOffset()));
    }

    void forgetOffset() {
        staged.clear();
        set(null, "", NO_LEADER_EPOCH);
    }

    private void set(@Nullable Long offset, String withMetadata, int withLeaderEpoch) {
        leaderEpoch = withLeaderEpoch;
        committed = offset;
        metadata = withMetadata;
    }

    // ---- transactions

    List<StagedOffset> staged() {
        return Collections.unmodifiableList(staged);
    }

    boolean hasStaged() {
        return !staged.isEmpty();
    }

    /** @param inOrder whether the offset counts also if it is lower than an earlier one */
    void stage(TransactionStamp transaction, OffsetRow offset, boolean inOrder) {
        int own = indexOfStaged(transaction.getProducerId(), transaction.getNumber());
        if (own >= 0) {
            if (!inOrder && staged.get(own).getOffset().getOffset() > offset.getOffset()) {
                return;
            }
            staged.remove(own);
        }
        staged.add(StagedOffset.newBuilder()
                .setProducerId(transaction.getProducerId())
                .setNumber(transaction.getNumber())
                .setOffset(offset)
                .setInOrder(inOrder)
                .build());
    }

    /** Commits or drops the offset that a transaction has staged. Returns false if there is none. */
    boolean end(TransactionEnd end) {
        int own = indexOfStaged(end.getProducerId(), end.getNumber());
        if (own < 0) {
            return false;
        }
        StagedOffset ended = staged.remove(own);
        if (!end.getCommit()) {
            return true;
        }
        OffsetRow row = ended.getOffset();
        if (!ended.getInOrder()) {
            commit(row.getOffset(), row.getMetadata());
            return true;
        }
        staged.subList(0, own).clear(); // these were written before it
        set(row.getForget() ? null : row.getOffset(), row.getMetadata(), leaderEpoch(row));
        return true;
    }

    private int indexOfStaged(long producerId, long number) {
        return Iterables.indexOf(staged, one -> one.getProducerId() == producerId && one.getNumber() == number);
    }

    static int leaderEpoch(OffsetRow row) {
        return row.hasLeaderEpoch() ? row.getLeaderEpoch() : NO_LEADER_EPOCH;
    }
}
