package io.holdfast.node.records;

import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.DeletedRecords;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A partition that the member of a stream owns: how far it is delivered, processed and committed. It runs in the steps of that stream. */
final class MemberPartition extends DeliveredTopic {
    private static final long NONE = -1;

    private final DeliveringCall<?> call;
    private final DeliveryWindow window;
    private final Consumer<ConsumeResponse.Builder> client;
    private final Ownership ownership;
    private final Start start;
    private final int number;
    /** The offsets after the last record that the client has got, and has acknowledged. */
    private long delivered;

    private long processed;
    private long committed = NONE;
    /** The last report of deleted records: its number in the stream, and the offset after them. */
    private long deletion;

    private long deletedUntil;
    private boolean isLookingUp;
    private boolean isRevoked;

    MemberPartition(
            DeliveringCall<?> call,
            AssignedPartition assigned,
            DeliveryWindow window,
            Consumer<ConsumeResponse.Builder> client) {
        super(call, assigned.getOwnership().getPartition());
        this.call = call;
        this.window = window;
        this.client = client;
        this.ownership = assigned.getOwnership();
        this.start = assigned.getStart();
        this.number = ownership.getPartition().getPartition();
    }

    /**
     * Finds the first offset, unless it is known. Call it regularly, because a partition without a leader does not answer.
     *
     * @param commit is called if the group has no offset. Delivery waits for that commit, so that the next owner cannot start later
     */
    void begin(Runnable commit) {
        if (isLookingUp || !next().isEmpty()) {
            return;
        }
        if (start.hasOffset()) {
            next().put(number, start.getOffset());
            committed(start.getOffset());
            return;
        }
        isLookingUp = true;
        call.shared
                .reads()
                .offset(ownership.getPartition(), start)
                .whenComplete((offset, failure) -> call.inOrder(() -> {
                    isLookingUp = false;
                    if (failure == null && !isRevoked) {
                        next().put(number, offset);
                        commit.run();
                    }
                }));
    }

    /** When the client has acknowledged everything, it also passes the offsets that have no records. */
    private long position() {
        return awaitsAcknowledgement() ? processed : next().getOrDefault(number, NONE);
    }

    private boolean awaitsAcknowledgement() {
        return processed < delivered || (window.processedDeletions() < deletion && processed <= deletedUntil);
    }

    Optional<OffsetCommit> uncommitted() {
        return position() > committed
                ? Optional.of(OffsetCommit.newBuilder()
                        .setOwnership(ownership)
                        .setOffset(position())
                        .build())
                : Optional.empty();
    }

    void committed(long offset) {
        committed = offset;
        if (!isRevoked) {
            call.follower.add(this, number);
        }
    }

    void revoke() {
        isRevoked = true;
        stop();
    }

    boolean mayBeReleased() {
        return isRevoked && processed == delivered && position() <= committed;
    }

    /** The group assigns a new partition only when its parent is processed. */
    @Override
    public LogFollower.@Nullable Parent parent(int partition) {
        return null;
    }

    @Override
    void limit(ReadRequest.Builder read) {
        read.setRecordsMax(room());
    }

    /** The window can have shrunk since the follower has asked for it. */
    private int room() {
        return Math.max(1, window.room());
    }

    @Override
    public void send(int partition, ReadResponse read) {
        List<StoredRecord> records = read.getRecordsList().subList(0, Math.min(room(), read.getRecordsCount()));
        long[] offsets = records.stream().mapToLong(StoredRecord::getOffset).toArray();
        window.add(
                offsets,
                records.stream().mapToInt(StoredRecord::getSerializedSize).sum(),
                offset -> processed = offset);
        delivered = offsets[offsets.length - 1] + 1;
        next().put(number, records.size() == read.getRecordsCount() ? read.getNextOffset() : delivered);
        client.accept(response().addAllRecords(records));
    }

    @Override
    void report(DeletedRecords deleted) {
        if (!awaitsAcknowledgement()) {
            delivered = deleted.getFromOffset();
            processed = delivered;
        }
        deletion = window.addDeletion();
        deletedUntil = deleted.getUntilOffset();
        client.accept(response().setDeleted(deleted));
    }

    private ConsumeResponse.Builder response() {
        return ConsumeResponse.newBuilder()
                .setTopic(ownership.getPartition().getTopic())
                .setOwnershipEpoch(ownership.getOwnershipEpoch());
    }
}
