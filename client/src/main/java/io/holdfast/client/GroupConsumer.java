package io.holdfast.client;

import io.holdfast.client.GroupMembership.Owned;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group. It gets the records of the partitions that it owns, those of a partition in order. It commits the offset up
 * to which they were processed. The group moves partitions when members join or leave. No record is left out. The next owner of a partition
 * gets the records again whose offsets were not committed.
 *
 * <p>When you call poll, the consumer treats all records of earlier polls as processed. Partitions change their owner during polls, so
 * call poll at least once in the group's rebalance timeout. A consumer that is not polled for the poll timeout of its settings leaves
 * the group; the next poll joins again.
 *
 * <p>Each commit waits until the earlier sends of the client are stored. If one of them has failed unseen, nothing is committed: the commit,
 * or the poll or close that made it, throws. The next poll then returns the uncommitted records again. See {@link HoldfastClient}.
 *
 * <p>To commit offsets together with the results of their records, use {@link Transaction#commitOffsets}.
 *
 * <p>Not thread-safe, except for {@link #wakeup}.
 */
public final class GroupConsumer implements AutoCloseable {
    private static final long ALIVE_CHECK_SECONDS = 2;
    private static final long LOOK_MS = 50;
    /** For the last commit and the leave request together. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final ScheduledExecutorService timer;
    private final Closing closing = new Closing();
    private final RoutingCache routes;
    private final long begunNanos = System.nanoTime();
    private final RebalanceListener listener;
    private final GroupMembership membership;
    private final GroupResults results;
    private final GroupOffsets offsets;
    private final AutoCommit autoCommit;
    private final OffsetLookup lookup;
    private final String group;
    private final ConsumerGroupAdmin groups;
    private final GroupReading.Arrivals arrivals = new GroupReading.Arrivals();
    private final PartitionAssignment assignment;
    private final TransactionInputs inputs;
    private final ScheduledFuture<?> aliveCheck;
    private final AtomicBoolean woken = new AtomicBoolean();
    private List<Chunk> toRelease = List.of();

    GroupConsumer(
            GroupConsumerSettings settings,
            RebalanceListener listener,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            SendLedger ledger,
            UnaryCalls calls) {
        this.routes = routes;
        this.timer = timer;
        this.listener = listener;
        results = new GroupResults(ledger);
        lookup = new OffsetLookup(calls);
        group = settings.group();
        groups = new ConsumerGroupAdmin(calls);
        membership = new GroupMembership(settings, connections, calls);
        offsets = new GroupOffsets(settings.group(), membership, calls, results);
        autoCommit = new AutoCommit(settings.commitEvery(), offsets, results);
        assignment = new PartitionAssignment(
                membership,
                offsets,
                lookup,
                new GroupReading.Opener(settings, connections, routes, timer, arrivals),
                listener,
                autoCommit::commit);
        inputs = new TransactionInputs(settings, assignment, offsets);
        membership.start(assignment::ownerships);
        aliveCheck = timer.scheduleWithFixedDelay(
                () -> assignment.readings().forEach(reading -> reading.stream().checkAlive()),
                ALIVE_CHECK_SECONDS,
                ALIVE_CHECK_SECONDS,
                TimeUnit.SECONDS);
    }

    /**
     * Returns records of one partition, in order. Records that earlier polls returned count as processed.
     *
     * @param timeout how long to wait for records
     * @return empty if none came in time, or {@link #wakeup} was called
     * @throws HoldfastException if the group cannot be joined, a partition cannot be read any further, or no node has answered for
     *     some seconds. A later poll tries again. For RECORDS_DELETED, see {@link RebalanceListener#onDeleted}
     */
    public List<ReceivedRecord> poll(Duration timeout) {
        membership.polling();
        try {
            return next(Timeouts.deadline(timeout));
        } finally {
            membership.polled();
        }
    }

    private List<ReceivedRecord> next(long deadline) {
        inputs.polling();
        if (results.failure() != null) {
            rewind(); // a commit has thrown the failure
        }
        assignment.readings().forEach(GroupReading::allProcessed);
        autoCommit.planIfDue(assignment.readings());
        while (true) {
            toRelease.forEach(chunk -> chunk.from().used(chunk));
            toRelease = List.of();
            autoCommit.commitIfStored(assignment::readings);
            assignment.align();
            HoldfastException failedResult = results.failure();
            if (failedResult != null) {
                rewind();
                throw failedResult;
            }
            inputs.rewindIfAborted();
            if (woken.getAndSet(false)) {
                return List.of();
            }
            GroupReading.Arrival next =
                    await(Math.min(deadline - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(LOOK_MS)));
            List<ReceivedRecord> records = next == null ? List.of() : take(next);
            HoldfastException inVain = records.isEmpty() ? routes.noneAnswers(begunNanos) : null;
            if (inVain != null) {
                throw inVain;
            }
            if (!records.isEmpty() || System.nanoTime() - deadline >= 0) {
                return records;
            }
        }
    }

    private void rewind() {
        autoCommit.dropPlan();
        assignment.rewind();
        results.rewound();
    }

    private GroupReading.@Nullable Arrival await(long nanos) {
        try {
            return arrivals.await(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        }
    }

    private List<ReceivedRecord> take(GroupReading.Arrival arrival) {
        GroupReading from = arrival.from();
        Map<TopicPartition, Owned> owned = membership.owned();
        if (assignment.get(from.partition()) != from) {
            return List.of(); // no longer owned by this member, or read from another position since
        }
        if (!from.isOwned(owned)) {
            // The next heartbeat may confirm the partition. Later records must not be returned without these.
            assignment.giveUp(List.of(from));
            return List.of();
        }
        if (assignment.isPaused(from)) {
            from.hold(arrival);
            return List.of();
        }
        Chunk chunk = arrival.chunk();
        if (chunk == null) {
            restart(from, arrival.failure());
            return List.of();
        }
        toRelease = from.withFollowing(chunk);
        inputs.returning();
        results.returning(assignment.readings());
        toRelease.forEach(from::returned);
        return toRelease.size() == 1
                ? chunk.records()
                : toRelease.stream().flatMap(one -> one.records().stream()).toList();
    }

    /** Reports records that were deleted before they were read. Throws any other failure. */
    private void restart(GroupReading from, @Nullable HoldfastException failure) {
        if (failure != null && failure.reason() == ErrorReason.TOPIC_DELETED) {
            return; // the group moves the partition to another member
        }
        String start = failure != null && failure.reason() == ErrorReason.OFFSET_OUT_OF_RANGE
                ? failure.details().get("log_start_offset")
                : null;
        if (start == null || Long.parseLong(start) <= from.position()) {
            assignment.reopen(from, from.position(), from.committed()); // the next poll tries again
            throw failure == null ? HoldfastException.notApplied(ErrorReason.INTERNAL, "a partition ended") : failure;
        }
        passDeleted(from, Long.parseLong(start));
    }

    private void passDeleted(GroupReading from, long start) {
        long next = Math.max(from.position(), from.stream().position());
        boolean isAccepted = false;
        try {
            if (next != GroupReading.EARLIEST && next < start) {
                listener.onDeleted(from.partition(), next, start);
            }
            isAccepted = true;
        } finally {
            if (assignment.get(from.partition()) == from) { // else the listener has sought
                assignment.reopen(from, isAccepted ? start : next, isAccepted ? null : from.committed());
            }
        }
    }

    /** Makes the waiting poll, or else the next one, return without records within 50 ms. Thread-safe. */
    public void wakeup() {
        woken.set(true);
    }

    // ---- partitions

    /** The partitions that this consumer owns and reads. Polls change them. */
    public Set<TopicPartition> assignment() {
        return assignment.readings().stream().map(GroupReading::partition).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * A number that rises with each change of the partition's owner. Pass it to a system that takes results from several owners, so that
     * the system can refuse results of an earlier owner.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own the partition
     */
    public long ownershipEpoch(TopicPartition partition) {
        return owned(partition).epoch();
    }

    private GroupReading owned(TopicPartition partition) {
        GroupReading reading = assignment.get(partition);
        if (reading == null) {
            throw HoldfastException.notApplied(
                    ErrorReason.OWNERSHIP_LOST, "this member does not own partition " + partition);
        }
        return reading;
    }

    /**
     * Polls return no records of these partitions until {@link #resume}. The consumer still owns them, and keeps some of their records in
     * memory. A partition that moves to another member and back is not paused any more.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own one of the partitions
     */
    public void pause(Collection<TopicPartition> partitions) {
        partitions.stream().map(this::owned).toList().forEach(assignment::pause);
    }

    /**
     * Ends {@link #pause}. Has no effect on partitions that are not paused.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own one of the partitions
     */
    public void resume(Collection<TopicPartition> partitions) {
        partitions.stream().map(this::owned).toList().forEach(assignment::resume);
    }

    /**
     * Continues at this position with the next poll that returns records of the partition. The committed offset does not go back: after a
     * rebalance, the next owner continues from there. To move it back, use {@link ConsumerGroupAdmin#seek}.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own the partition
     */
    public void seek(TopicPartition partition, Position to) {
        GroupReading reading = owned(partition);
        long offset = to instanceof Position.Offset at ? at.offset() : lookup.offset(reading.partition(), to);
        assignment.restart(reading, offset, reading.committed());
    }

    /**
     * Offset after the last record that a poll returned, or where the consumer starts.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own the partition
     */
    public long position(TopicPartition partition) {
        GroupReading reading = owned(partition);
        return reading.position() == GroupReading.EARLIEST
                ? lookup.offset(reading.partition(), Position.earliest())
                : reading.position();
    }

    /**
     * The committed offset, which is the next one to process. Null if nothing was committed.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer does not own the partition
     */
    public @Nullable Long committed(TopicPartition partition) {
        return owned(partition).committed();
    }

    /**
     * For each partition of the group, whoever owns it: the number of records after the committed offset.
     *
     * @throws HoldfastException if the group does not exist yet, or a partition has no leader
     */
    public Map<TopicPartition, Long> lag() {
        Map<TopicPartition, Long> lags = new LinkedHashMap<>();
        for (ConsumerGroupDescription.Partition one : groups.describe(group).partitions()) {
            HoldfastException unknown = one.error();
            if (unknown != null) {
                throw unknown;
            }
            lags.put(one.partition(), one.lag());
        }
        return lags;
    }

    // ---- offsets

    /**
     * Commits all records that polls have returned.
     *
     * @throws HoldfastException OWNERSHIP_LOST if this consumer no longer owns one of the partitions. The offsets of the others are
     *     committed, and the outcome is then UNKNOWN
     */
    public void commit() {
        HoldfastException refused = offsets.commit(assignment.readings(), GroupReading::position, results::check);
        if (refused != null) {
            throw refused;
        }
    }

    /** The same as {@link #commit()}, but it waits for at most this time. */
    public void commit(Duration timeout) {
        UnaryCalls.within(Timeouts.limited(timeout), timer, this::commit);
    }

    /**
     * Commits a record and all earlier records of its partition. It is for applications that may not process all records of a poll; they
     * should set {@code commitEvery} to zero.
     *
     * @param last a record that this consumer returned
     * @throws HoldfastException OWNERSHIP_LOST if this consumer no longer owns the partition
     */
    public void commit(ReceivedRecord last) {
        GroupReading reading = owned(new TopicPartition(last.topic(), last.partition(), last.topicId()));
        HoldfastException refused = offsets.commit(reading, last.offset() + 1);
        if (refused != null) {
            throw refused;
        }
    }

    TransactionInputs inputs() {
        return inputs;
    }

    /**
     * Leaves the group. Commits the records of earlier polls, unless {@code commitEvery} is zero, but not those of the last poll: the
     * application may have failed while it processed them. If it has processed them, call {@link #commit()} before. Otherwise the next
     * owner gets them again.
     */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /** The same as {@link #close()}, but it waits for the cluster for this time instead of 10 s. */
    public void close(Duration timeout) {
        end(Timeouts.limited(timeout), () -> {
            boolean wasThrown = results.failure() != null;
            assignment.revokeAll();
            HoldfastException failedResult = results.failure();
            if (failedResult != null && !wasThrown) {
                throw failedResult;
            }
        });
    }

    /**
     * Leaves the group without a commit. The application may still be processing records that polls have returned, so the next owner gets
     * them again. Thread-safe.
     */
    void leave(Duration timeout) {
        end(Timeouts.min(timeout, CLOSE_TIMEOUT), () -> {});
    }

    private void end(Duration timeout, Runnable last) {
        closing.close(() -> UnaryCalls.within(timeout, timer, () -> {
            aliveCheck.cancel(false);
            try {
                last.run();
            } finally {
                assignment.end();
                membership.close();
            }
        }));
    }

    boolean isClosed() {
        return closing.isDone();
    }
}
