package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.v1.Ownership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A partition that a member of a consumer group owns and reads. Only for the consumer's thread, except for the arrival of records. */
final class GroupReading {
    /** Position of a reading that starts at the earliest record. */
    static final long EARLIEST = -1;

    /** A poll combines small chunks up to so many records. */
    private static final int COMBINED_RECORDS_MAX = 100;

    private final TopicPartition partition;
    private final long epoch;
    private final PartitionStream stream;
    private final Arrivals arrivals;
    /** Records that arrived while the partition is paused. */
    private final Deque<Arrival> held = new ArrayDeque<>();

    private String memberId = "";
    private long position;
    /** As {@link #position}, without the records of the last poll, which the application may still be processing. */
    private long processed;

    private @Nullable Long committed;
    /** Offset of the first record that a poll has returned and no commit covers; null if there is none. */
    private @Nullable Long firstUncommitted;

    /** Records that arrived from all partitions, and failures of partitions. */
    static final class Arrivals {
        private final LinkedBlockingDeque<Arrival> queue = new LinkedBlockingDeque<>();
        private volatile boolean waiting;

        /** Null if nothing arrives in time. */
        @Nullable
        Arrival await(long nanos) throws InterruptedException {
            waiting = true;
            try {
                return queue.poll(Math.max(0, nanos), TimeUnit.NANOSECONDS);
            } finally {
                waiting = false;
            }
        }
    }

    /** Either the chunk or the failure is null. */
    record Arrival(
            GroupReading from,
            @Nullable Chunk chunk,
            @Nullable HoldfastException failure) {}

    /** Opens streams for readings. */
    record Opener(
            GroupConsumerSettings settings,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Arrivals arrivals) {}

    /**
     * @param position first offset to read, or {@link #EARLIEST}
     * @param committed offset that the group has for the partition
     */
    GroupReading(TopicPartition partition, long epoch, long position, @Nullable Long committed, Opener opener) {
        this.partition = partition;
        this.epoch = epoch;
        this.position = position;
        this.processed = position;
        this.committed = committed;
        arrivals = opener.arrivals();
        ReaderSettings reader = ReaderSettings.builder(partition.topic())
                .partition(partition.partition())
                .from(position == EARLIEST ? Position.earliest() : Position.offset(position))
                .follow(true)
                .mode(opener.settings().mode())
                .bytesAheadMax(opener.settings().bytesAheadMax())
                .build();
        stream = new PartitionStream(
                reader,
                partition,
                Long.MAX_VALUE,
                opener.connections(),
                opener.routes(),
                opener.timer(),
                sink(opener.arrivals()));
    }

    private PartitionStream.Sink sink(Arrivals arrivals) {
        return new PartitionStream.Sink() {
            @Override
            public void offer(Chunk chunk) {
                arrivals.queue.add(new Arrival(GroupReading.this, chunk, null)); // limited by the credit
            }

            @Override
            public void ended(PartitionStream from, @Nullable HoldfastException failure) {
                if (failure != null) {
                    arrivals.queue.add(new Arrival(GroupReading.this, null, failure));
                }
            }

            @Override
            public boolean isWaiting() {
                return arrivals.waiting;
            }
        };
    }

    TopicPartition partition() {
        return partition;
    }

    long epoch() {
        return epoch;
    }

    Ownership ownership() {
        return Ownership.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setOwnershipEpoch(epoch)
                .build();
    }

    PartitionStream stream() {
        return stream;
    }

    /** Sets the member that the partition was assigned to. */
    void ownedBy(String member) {
        memberId = member;
    }

    boolean isOwnedBy(String member) {
        return memberId.equals(member);
    }

    /** Whether the partition is among those that a member owns, with no other owner in between. */
    boolean isOwned(Map<TopicPartition, GroupMembership.Owned> owned) {
        GroupMembership.Owned mine = owned.get(partition);
        return mine != null && mine.epoch() == epoch;
    }

    /**
     * The chunk, and the small ones that have arrived after it. A node sends each record at once, so a program that pays for each poll, as
     * with a commit, could otherwise never catch up.
     */
    List<Chunk> withFollowing(Chunk first) {
        List<Chunk> chunks = new ArrayList<>(List.of(first));
        int records = first.records().size();
        for (Iterator<Arrival> waiting = arrivals.queue.iterator();
                records < COMBINED_RECORDS_MAX && waiting.hasNext(); ) {
            Arrival next = waiting.next();
            if (next.from == this) {
                Chunk chunk = next.chunk;
                if (chunk == null || records + chunk.records().size() > COMBINED_RECORDS_MAX) {
                    break;
                }
                records += chunk.records().size();
                chunks.add(chunk);
                waiting.remove();
            }
        }
        return chunks;
    }

    /** Keeps records until {@link #releaseHeld}. */
    void hold(Arrival arrival) {
        held.add(arrival);
    }

    /** Puts the kept records before all that have arrived since. */
    void releaseHeld() {
        while (!held.isEmpty()) {
            arrivals.queue.addFirst(held.removeLast());
        }
    }

    /** First offset that has not been returned. */
    long position() {
        return position;
    }

    /** First offset that the application may not have processed. */
    long processed() {
        return processed;
    }

    /** The application has processed everything that polls have returned. */
    void allProcessed() {
        processed = position;
    }

    /** A poll returns these records. */
    void returned(Chunk chunk) {
        boolean passes = !chunk.records().isEmpty() || chunk.cost().offsets() > 0; // or deleted records
        if (position != EARLIEST || passes) {
            position = chunk.nextOffset();
        }
        if (firstUncommitted == null && !chunk.records().isEmpty()) {
            firstUncommitted = chunk.records().get(0).offset();
        }
    }

    boolean hasUncommitted() {
        return firstUncommitted != null;
    }

    /** This reading replaces one whose stream has failed. */
    void continues(GroupReading before) {
        firstUncommitted = before.firstUncommitted;
    }

    /** Sets the position back to the first uncommitted record. The stream does not follow, so the reading must be replaced. */
    void rewind() {
        if (firstUncommitted != null) {
            position = firstUncommitted;
            processed = position;
            firstUncommitted = null;
        }
    }

    /** Null if no committed offset is known. */
    @Nullable
    Long committed() {
        return committed;
    }

    void committed(long offset) {
        committed = offset;
        passed(offset);
    }

    /** A transaction has committed this position. After a seek, it can be before the committed offset. */
    void committedByTransaction(long offset) {
        if (!isCommitted(offset)) {
            committed = offset;
        }
        passed(offset);
    }

    private void passed(long offset) {
        if (firstUncommitted != null) {
            firstUncommitted = offset >= position ? null : Long.valueOf(Math.max(firstUncommitted, offset));
        }
    }

    boolean isCommitted(long offset) {
        return offset == EARLIEST || (committed != null && committed >= offset);
    }
}
