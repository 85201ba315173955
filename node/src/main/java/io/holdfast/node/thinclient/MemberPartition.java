package io.holdfast.node.thinclient;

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
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A partition that the member of a stream owns: how far it is delivered, processed and committed. It runs in the steps of that stream. */
final class MemberPartition {
    private static final long NONE = -1;

    private final DeliveringCall<?> call;
    private final DeliveryWindow window;
    private final Consumer<ConsumeResponse.Builder> client;
    private final Ownership ownership;
    private final TopicPartition name;
    private final Start start;
    private final int number;
    private final DeliveryWindow.Progress progress = new DeliveryWindow.Progress();
    private Reads reads;
    private long committed = NONE;
    /** The last report of deleted records: its number in the stream, and the offset after them. */
    private long deletion;

    private long deletedUntil;
    private boolean isLookingUp;
    private boolean isFollowed;
    private boolean isRevoked;
    private boolean isSuperseded;

    MemberPartition(
            DeliveringCall<?> call,
            AssignedPartition assigned,
            DeliveryWindow window,
            Consumer<ConsumeResponse.Builder> client) {
        this.call = call;
        this.window = window;
        this.client = client;
        this.ownership = assigned.getOwnership();
        this.name = AnnouncedPartitions.withoutId(ownership.getPartition());
        this.start = assigned.getStart();
        this.number = name.getPartition();
        this.reads = new Reads();
    }

    /** Without the id of the topic. */
    TopicPartition name() {
        return name;
    }

    /**
     * Finds the first offset, unless it is known. Call it regularly, because a partition without a leader does not answer.
     *
     * @param commit is called if the group has no offset. Delivery waits for that commit, so that the next owner cannot start later
     */
    void begin(Runnable commit) {
        if (isLookingUp || next() != NONE) {
            return;
        }
        if (start.hasOffset()) {
            continueAt(start.getOffset());
            committed = start.getOffset();
            return;
        }
        isLookingUp = true;
        call.shared
                .reads()
                .offset(ownership.getPartition(), start)
                .whenComplete((offset, failure) -> call.inOrder(() -> {
                    isLookingUp = false;
                    if (failure == null && !isRevoked) {
                        continueAt(offset);
                        commit.run();
                    }
                }));
    }

    private long next() {
        return reads.next().getOrDefault(number, NONE);
    }

    /** Stops the reads until {@link #deliver}. The follower ignores those in progress, because they belong to another source. */
    private void continueAt(long offset) {
        if (isFollowed) {
            isFollowed = false;
            reads.stop();
            reads = new Reads();
        }
        reads.next().put(number, offset);
    }

    /** Starts or stops the reads. */
    void deliver(boolean isWanted) {
        if (isWanted && committed != NONE && !isRevoked && !isSuperseded) {
            isFollowed = true;
            call.follower.add(reads, number);
        } else if (isFollowed) {
            continueAt(next());
        }
    }

    /** Follows a rewind of the window, before which {@link #awaitsAcknowledgement} was true. */
    void rewound() {
        if (deletion > window.sentDeletions()) {
            deletion = 0;
            deletedUntil = 0;
        }
        continueAt(Math.max(progress.delivered, deletedUntil));
    }

    void tick() {
        if (isFollowed) {
            reads.tick();
        }
    }

    /** When the client has acknowledged everything, it also passes the offsets that have no records. */
    private long position() {
        return awaitsAcknowledgement() ? progress.processed : next();
    }

    boolean awaitsAcknowledgement() {
        return progress.processed < progress.delivered
                || (window.processedDeletions() < deletion && progress.processed <= deletedUntil);
    }

    Optional<OffsetCommit> uncommitted() {
        return position() > committed && !isSuperseded
                ? Optional.of(OffsetCommit.newBuilder()
                        .setOwnership(ownership)
                        .setOffset(position())
                        .build())
                : Optional.empty();
    }

    void committed(long offset) {
        committed = offset;
    }

    void revoke() {
        isRevoked = true;
        deliver(false);
    }

    /** A seek has ended this ownership, so the group would refuse its commits. */
    void supersede() {
        isSuperseded = true;
    }

    boolean mayBeReleased() {
        return isRevoked
                && progress.processed == progress.delivered
                && uncommitted().isEmpty();
    }

    /** Call it before a response, with the offset at which the read began. */
    private void beginResponse(long offset) {
        if (!awaitsAcknowledgement()) {
            progress.delivered = offset;
            progress.processed = offset;
        }
    }

    private ConsumeResponse.Builder response() {
        return ConsumeResponse.newBuilder().setTopic(name.getTopic()).setOwnershipEpoch(ownership.getOwnershipEpoch());
    }

    final class Reads extends DeliveredTopic {
        Reads() {
            super(call, ownership.getPartition());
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
            beginResponse(MemberPartition.this.next());
            window.add(
                    records.stream().mapToLong(StoredRecord::getOffset).toArray(),
                    records.stream().mapToInt(StoredRecord::getSerializedSize).sum(),
                    progress);
            next().put(number, records.size() == read.getRecordsCount() ? read.getNextOffset() : progress.delivered);
            client.accept(response().addAllRecords(records));
        }

        @Override
        void report(DeletedRecords deleted) {
            beginResponse(deleted.getFromOffset());
            deletion = window.addDeletion();
            deletedUntil = deleted.getUntilOffset();
            client.accept(response().setDeleted(deleted));
        }
    }
}
