package io.holdfast.consensus.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Forecast;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.StatusMap;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.MemberLeases;
import io.holdfast.v1.PartitionPurge;
import io.holdfast.v1.RecordPhase;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reports to operators on the state of groups and records in a partition. Any thread; reads from disk. */
public final class QueueViews {
    private static final long RATE_SECONDS = 60;

    private final QueuePartition partition;
    private final Dispatcher dispatcher;
    private final SelectiveGroups selective;
    private final RecordCache.View records;
    private final LeaderClock clock;
    private final ReadyWaiters waiters;
    private final SettleRates rates;

    QueueViews(
            QueuePartition partition,
            Dispatcher dispatcher,
            SelectiveGroups selective,
            RecordCache.View records,
            LeaderClock clock,
            ReadyWaiters waiters,
            SettleRates rates) {
        this.partition = partition;
        this.dispatcher = dispatcher;
        this.selective = selective;
        this.records = records;
        this.clock = clock;
        this.waiters = waiters;
        this.rates = rates;
    }

    /** Describes the state of a group. */
    public io.holdfast.v1.QueuePartition describe(long groupId) {
        io.holdfast.v1.QueuePartition.Builder view = backlog(groupId).toBuilder();
        MatchSearch search = search(groupId);
        boolean isWanted = search == null
                || view.getFloor() < view.getNext()
                || search.matches().count(view.getFloor()) > 0;
        RecordCache.Found oldest = isWanted && view.getFloor() < view.getEnd() ? records.at(view.getFloor()) : null;
        if (oldest != null) {
            view.setOldestAge(duration(WallClock.millis() - oldest.appendMs()));
        }
        addRates(groupId, view, search == null ? 1 : search.result().share());
        return view.build();
    }

    /** Like {@link #counts}, but without the records ahead of the group that were compacted, aborted or removed from a stream. */
    public io.holdfast.v1.QueuePartition backlog(long groupId) {
        Counted counted = count(groupId);
        io.holdfast.v1.QueuePartition view = counted.view;
        long removed =
                counted.ahead == 0 ? 0 : Math.max(0, counted.ahead - partition.records(view.getNext(), view.getEnd()));
        return view.toBuilder().setReady(view.getReady() - removed).build();
    }

    private @Nullable MatchSearch search(long groupId) {
        return selective.of(groupId, dispatcher.policy(groupId));
    }

    private MatchingOffsets matches(long groupId) {
        return selective.matches(groupId, dispatcher.policy(groupId));
    }

    /** Like {@link #describe}, but without the values that must be read from disk. */
    public io.holdfast.v1.QueuePartition counts(long groupId) {
        return count(groupId).view;
    }

    /** @param ahead those of the ready offsets that the cursor of the group has not reached */
    private record Counted(io.holdfast.v1.QueuePartition view, long ahead) {}

    private Counted count(long groupId) {
        if (dispatcher.isExcludedFrom(groupId)) {
            long end = partition.stableOffset();
            return new Counted(
                    io.holdfast.v1.QueuePartition.newBuilder()
                            .setFloor(end)
                            .setNext(end)
                            .setEnd(end)
                            .build(),
                    0);
        }
        long now = clock.nowMs();
        long floor = floor(groupId);
        long recordsEnd = partition.recordsEnd(partition.stableOffset()); // aborted records after it are no work
        MatchSearch search = search(groupId);
        MatchSearch.Result searched = search == null ? null : search.result();
        return partition.ask(table -> {
            QueueState state = table.stateOrUnstarted(groupId, floor);
            io.holdfast.v1.QueuePartition.Builder view = describe(table.state(groupId), now, floor);
            long returned = view.getReady();
            if (searched == null) {
                view.setReady(view.getReady() + length(state.untouched(0, recordsEnd)));
            } else {
                addMatches(view, state, searched, recordsEnd);
            }
            return new Counted(view.setEnd(partition.stableOffset()).build(), view.getReady() - returned);
        });
    }

    /** Shows a selective group as if its cursor had passed the records that it is known not to want. */
    private static void addMatches(
            io.holdfast.v1.QueuePartition.Builder view,
            QueueState state,
            MatchSearch.Result searched,
            long recordsEnd) {
        MatchingOffsets matches = searched.matches();
        long known = Math.min(recordsEnd, matches.until(state.next()));
        long end = searched.end(state.next(), recordsEnd);
        long next = matches.first(state.next());
        view.setReady(view.getReady() + length(matches.narrow(state.untouched(0, end))))
                .setReadyIsUpperBound(known < end)
                .setFloor(state.floor() == state.next() ? next : state.floor())
                .setNext(next);
    }

    private static long length(List<StatusRange> ranges) {
        return ranges.stream().mapToLong(StatusRange::length).sum();
    }

    /** @param share of the records that the group wants */
    private void addRates(long groupId, io.holdfast.v1.QueuePartition.Builder view, double share) {
        long minuteAgo = partition.offsetAt(WallClock.millis() - RATE_SECONDS * 1000);
        double settled = rates.perSecond(groupId);
        double produced = share * partition.ask(QueueTable::skipped).used(minuteAgo, view.getEnd()) / RATE_SECONDS;
        view.setSettledPerSecond(settled).setProducedPerSecond(produced);
        long left = view.getReady() + view.getLeased() + view.getWaiting();
        Forecast.drain(left, view.getOldestAge(), produced, settled).ifPresent(view::setDrain);
    }

    /** Reads unsettled records of a group. */
    public PeekedRecords peek(long groupId, PeekTerms terms) {
        MatchSearch search = search(groupId);
        Peek peek = new Peek(terms, records, clock.nowMs(), search != null);
        if (dispatcher.isExcludedFrom(groupId)) {
            return peek.read(List.of());
        }
        long begin = floor(groupId);
        if (search == null) {
            return peek.read(partition.ask(table ->
                    peek.runs(table.state(groupId), begin, partition.stableOffset(), MatchingOffsets.UNKNOWN)));
        }
        long from = Math.max(terms.fromOffset(), progress(groupId, QueueState::next));
        long end = search.result().end(from, partition.stableOffset());
        MatchingOffsets matches = search.from(from, end, terms.recordsMax());
        return peek.read(partition.ask(table -> peek.runs(table.state(groupId), begin, end, matches)));
    }

    /** What a purge would settle. The caller adds the partition number. */
    public PartitionPurge planPurge(long groupId, List<RunPhase> phases) {
        PurgePlanner planner = new PurgePlanner(phases, partition.appliedIndex());
        long begin = floor(groupId);
        MatchSearch search = search(groupId);
        MatchSearch.Result searched = search == null ? MatchSearch.Result.NONE : search.result();
        partition.ask(table -> {
            long next = table.stateOrUnstarted(groupId, begin).next();
            long end = searched.end(next, partition.stableOffset());
            planner.count(table.stateOrUnstarted(groupId, begin), end, searched.matches());
            return null;
        });
        return planner.read(records);
    }

    /**
     * The keys that a new partition must hold back, if it was split off from this one. Includes those that this partition itself must hold
     * back.
     *
     * @param endOffset at which this partition was split
     * @param firstHash lowest {@link io.holdfast.record.KeyHash} of the new partition
     */
    public HeldKeys heldKeys(long groupId, long endOffset, long firstHash) {
        if (dispatcher.isExcludedFrom(groupId)) {
            return HeldKeys.NONE;
        }
        QueuePolicy policy = dispatcher.policy(groupId);
        // The keys of records from the stable offset on cannot be read yet.
        if (policy == null
                || policy.held().all()
                || partition.stableOffset() < Math.min(endOffset, partition.highWatermark())) {
            return HeldKeys.ALL;
        }
        UnsettledKeys unsettled = new UnsettledKeys(policy, endOffset);
        long begin = floor(groupId);
        MatchingOffsets matches = matches(groupId);
        partition.ask(table -> {
            unsettled.look(table.state(groupId), begin, matches);
            return null;
        });
        HeldKeys keys = unsettled.read(records, firstHash);
        HeldKeys indexed = keys.all()
                ? dispatcher.askKeys(groupId, (group, backlog) -> group.keysBefore(endOffset, backlog))
                : null;
        return (indexed == null ? keys : indexed).and(policy.held());
    }

    /** First offset that a group has not settled. */
    public long floor(long groupId) {
        return progress(groupId, QueueState::floor);
    }

    /** @param progress if the group has started */
    private long progress(long groupId, ToLongFunction<QueueState> progress) {
        Long started = partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null ? null : progress.applyAsLong(state);
        });
        if (started != null) {
            return started;
        }
        QueuePolicy policy = dispatcher.policy(groupId);
        return policy == null ? partition.localStart() : policy.start().in(partition);
    }

    /**
     * First offset that at least one of these groups still needs, because it has not settled the record, or not moved it to its dead-letter
     * topic yet. {@code Long.MAX_VALUE} without groups.
     */
    public long needed(Collection<Long> groupIds) {
        return groupIds.stream()
                .mapToLong(groupId -> progress(groupId, QueueState::needed))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Explains the state of a record in a group, the reason, and what will happen next. */
    public ExplainRecordResponse explain(long groupId, long offset) {
        if (dispatcher.isExcludedFrom(groupId)) {
            return ExplainRecordResponse.newBuilder()
                    .setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                    .addExplanation("The group excludes this partition, and delivers none of its records.")
                    .build();
        }
        ExplainRecordResponse held = TransactionHolds.explain(partition, groupId, offset);
        if (held != null) {
            return held;
        }
        boolean isInLog = offset >= partition.localStart() && offset < partition.stableOffset();
        RecordCache.Found found = isInLog ? records.at(offset) : null;
        if (isInLog && found == null && offset >= partition.localStart()) {
            return ExplainRecordResponse.newBuilder()
                    .setPhase(RecordPhase.RECORD_PHASE_GONE)
                    .addExplanation(
                            "A later record with the same key replaced it, and compaction removed it. Or its transaction was aborted.")
                    .build();
        }
        long now = clock.nowMs();
        QueuePolicy policy = dispatcher.policy(groupId);
        MatchSearch search = selective.of(groupId, policy);
        if (policy != null
                && search != null
                && found != null
                && search.from(offset, offset + 1, 1).first(offset) > offset) {
            return Explanation.ofUnwanted(policy);
        }
        MatchingOffsets matches = matches(groupId);
        QueuePolicy ofRecord = policy != null
                        && found != null
                        && policy.held().contains(found.record().key())
                ? policy.holding(HeldKeys.ALL)
                : policy;
        Long before = found == null
                ? null
                : policy != null && policy.isSticky()
                        ? dispatcher.selections.blockerOf(groupId, offset, found.record(), now)
                        : dispatcher.askKeys(groupId, (group, backlog) -> group.blockerOf(offset, backlog));
        ExplainRecordResponse explained = partition.ask(table -> Explanation.of(
                table.state(groupId),
                ofRecord,
                offset,
                before,
                length(matches.narrow(table.stateOrUnstarted(groupId, offset).untouched(0, offset))),
                now,
                partition.firstOffset(),
                partition.localStart(),
                partition.highWatermark(),
                waiters.count()));
        return policy == null || found == null
                ? explained
                : BacklogExplanation.add(explained, policy.backlog(), found, partition.nowMs());
    }

    /**
     * Counts the records before the group's cursor.
     *
     * @param begin offset at which a group that has not started would start
     */
    private static io.holdfast.v1.QueuePartition.Builder describe(
            @Nullable QueueState state, long clockMs, long begin) {
        io.holdfast.v1.QueuePartition.Builder view = io.holdfast.v1.QueuePartition.newBuilder();
        if (state == null) {
            return view.setFloor(begin).setNext(begin);
        }
        StatusMap runs = state.runs();
        long due = 0;
        for (StatusRange run : runs.waited(clockMs, Integer.MAX_VALUE)) {
            due += run.length();
        }
        view.setFloor(state.floor())
                .setNext(state.next())
                .setReady(runs.records(RunPhase.RUN_PHASE_READY) + due)
                .setLeased(runs.records(RunPhase.RUN_PHASE_LEASED))
                .setWaiting(runs.records(RunPhase.RUN_PHASE_WAITING) - due)
                .setParked(runs.records(RunPhase.RUN_PHASE_PARKED))
                .setDeadPending(state.dead().pendingCount())
                .setDead(state.dead().count())
                .setDeadLetterState(state.dead().numbers().toByteString());
        new TreeMap<>(runs.leasedBy())
                .forEach((member, leases) -> view.addMembers(
                        MemberLeases.newBuilder().setMember(member).setLeases(leases)));
        return view;
    }

    private static com.google.protobuf.Duration duration(long ms) {
        return Durations.fromMillis(Math.max(0, ms));
    }
}
