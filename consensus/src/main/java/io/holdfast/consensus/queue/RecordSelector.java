package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueAdvance;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.WallClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Selects the next records for the members of one group, from a snapshot of the group's state. Records to be delivered again come before
 * new ones, unless they had their turn in a {@link RetryRound}. Within both, the order is by offset or by priority. In a keyed group, only
 * one record per key is selected. One snapshot serves all requests of an entry: a record selected for one member is not available to the
 * next. One thread.
 */
final class RecordSelector {
    static final int DEAD_PENDING_MAX = 10_000;
    /** Approximate size of a delivery in a response, in addition to key, value and headers. */
    static final int DELIVERY_BYTES = 100;

    /** A member may hold other records for a long time. After this delay, it gets a suspect record although it holds others. */
    private static final long ALONE_PATIENCE_MS = 30_000;

    /** A selected record. */
    record Chosen(long offset, RecordCache.Found found, boolean alone, boolean hasFailed) {}

    private final QueuePolicy policy;
    private final RecordCache.View records;
    private final Map<String, Long> leasedBy;
    private long leased;
    private final Candidates candidates;

    /** {@link HeldKeys#hash Hashes} of keys that have a leased record, or an earlier record that must come first. */
    private final Set<Long> heldKeys;

    /**
     * Leased ranges of a keyed group, until their keys are in {@link #heldKeys}. A record to be delivered again can come before a leased
     * record of its key.
     */
    private List<StatusRange> leases;

    /** Members that hold a record that may crash them. They get no other records. */
    private final Set<String> occupied;

    private final boolean full;
    private final long wallMs = WallClock.millis();
    private final TimeToLive ttl;
    /** Offsets that were passed over because their time to live has expired or the log no longer has them. */
    private final List<Long> expired = new ArrayList<>();

    private final MatchingOffsets matches;

    /** The cursor of a selective group after the operations that {@link #advancePast} has returned. */
    private long cursor;

    /** Takes a snapshot of a group's state. Call it under the lock that guards the state; the methods need no lock. */
    RecordSelector(
            QueueState state,
            QueuePolicy policy,
            RecordCache.View records,
            Candidates candidates,
            MatchingOffsets matches,
            TimeToLive ttl) {
        this.ttl = ttl;
        this.matches = matches;
        cursor = state.next();
        this.policy = policy;
        this.records = records;
        this.candidates = candidates;
        leasedBy = new HashMap<>(state.runs().leasedBy());
        leased = state.runs().records(RunPhase.RUN_PHASE_LEASED);
        heldKeys = new HashSet<>(policy.held().hashes());
        leases = policy.isKeyed() ? state.runs().leased() : List.of();
        occupied = state.runs().alone().keySet().stream()
                .filter(member -> policy.holdsSuspect(state, member))
                .collect(Collectors.toCollection(HashSet::new));
        full = state.dead().pendingCount() > DEAD_PENDING_MAX;
    }

    /**
     * How many of the records that are currently being appended can be leased to a member at once. Zero unless the group accepts all records, in
     * any order. The group must have no other record ready. Call it under the lock that guards the state.
     *
     * @param promised number of records that the same entry already leases to the group's members, possibly including this one. They count
     *     against both limits
     */
    static long allowedEarly(QueueState state, QueuePolicy policy, String member, long promised) {
        if (policy.isKeyed()
                || policy.isSelective()
                || policy.holdsSuspect(state, member)
                || policy.isExclusive()
                || policy.isPrioritized()
                || policy.paused()
                || state.runs().size() >= Candidates.runsMax(state)
                || state.dead().pendingCount() > DEAD_PENDING_MAX) {
            return 0;
        }
        long ofGroup = policy.inFlightMax() - state.runs().records(RunPhase.RUN_PHASE_LEASED);
        long ofMember = policy.memberInFlightMax() - state.runs().leasedBy().getOrDefault(member, 0L);
        return Math.min(ofGroup, ofMember) - promised;
    }

    /**
     * Selects records for a member. The first record may exceed {@code bytesMax}.
     *
     * @param hasMemory whether the member can get a first record of this size now
     */
    List<Chosen> take(String member, int recordsMax, long bytesMax, LongPredicate hasMemory) {
        long allowed = Math.min(
                Math.min(recordsMax, policy.inFlightMax() - leased),
                policy.memberInFlightMax() - leasedBy.getOrDefault(member, 0L));
        List<Chosen> chosen = new ArrayList<>();
        if (policy.paused() || policy.held().all() || full || occupied.contains(member)) {
            return chosen;
        }
        holdLeasedKeys();
        long bytes = 0;
        while (chosen.size() < allowed && bytes < bytesMax && !hasExpiredEnough()) {
            long offset = candidates.next();
            if (offset < 0) {
                break;
            }
            Status status = candidates.statusAt(offset);
            RecordCache.Found found = records.at(offset);
            if (found != null && defer(offset, status, found)) {
                continue;
            }
            long size = found == null ? 0 : DELIVERY_BYTES + RecordCache.size(found.record());
            if (!chosen.isEmpty() && bytes + size > bytesMax) {
                candidates.passOver(offset);
                break;
            }
            boolean over = found == null || ttl.isOver(found);
            if (chosen.isEmpty() && found != null && !over && isReady(status, found) && !hasMemory.test(size)) {
                candidates.passOver(offset);
                break;
            }
            if (over && status.phase() == RunPhase.RUN_PHASE_READY) {
                expired.add(offset);
            } else if (found != null
                    && policy.isSuspect(status)
                    && !NonExpiringLeases.isMember(member)
                    && isReady(status, found)) {
                if (leasedBy.containsKey(member) && chosen.isEmpty() && failedLongAgo(status)) {
                    isFree(status, found);
                    chosen.add(new Chosen(offset, found, false, true));
                    continue;
                }
                if (!chosen.isEmpty() || leasedBy.containsKey(member)) {
                    candidates.passOver(offset); // this member gets it after it has settled its other records
                    break;
                }
                isFree(status, found);
                chosen.add(new Chosen(offset, found, true, true));
                occupied.add(member);
                break;
            } else if (found != null && isFree(status, found)) {
                chosen.add(new Chosen(offset, found, false, status.failed() > 0));
                bytes += size;
            }
        }
        leased += chosen.size();
        if (!chosen.isEmpty()) {
            leasedBy.merge(member, (long) chosen.size(), Long::sum);
        }
        return chosen;
    }

    /** Whether a record must wait until no other one is ready. It holds its key until then. */
    private boolean defer(long offset, Status status, RecordCache.Found found) {
        byte[] key = found.record().key();
        if (key != null && candidates.wasDeferred()) {
            heldKeys.remove(HeldKeys.hash(key));
        }
        return status.failed() > 0
                && isReady(status, found)
                && candidates.defer(offset, status)
                && isFree(status, found);
    }

    /** Each expired record may become a dead letter, and one entry makes only so many. */
    private boolean hasExpiredEnough() {
        return policy.backlog().expiresEagerly() && expired.size() >= DropOperations.AT_ONCE;
    }

    /** Whether a member that got nothing may get the records behind the expired ones, once those are settled. */
    boolean isWorthAnotherLook() {
        return !expired.isEmpty();
    }

    BacklogPolicy backlog() {
        return policy.backlog();
    }

    /** Whether an operation on this record needs no {@link #advancePast} before it. */
    boolean hasReached(long offset) {
        return !policy.isSelective() || offset < cursor;
    }

    /** The operation that moves the cursor past a candidate. It stops earlier if very many matches are before the candidate. */
    QueueAdvance advancePast(long offset) {
        QueueAdvance advance = matches.advance(cursor, offset + 1);
        cursor = MatchingOffsets.end(advance);
        return advance;
    }

    /** Whether a member holds a record that may crash it, so that it gets no others. */
    boolean isOccupied(String member) {
        return occupied.contains(member);
    }

    private void holdLeasedKeys() {
        for (StatusRange run : leases) {
            for (long offset = run.from(); offset < run.to(); offset++) {
                RecordCache.Found found = records.at(offset);
                byte[] key = found == null ? null : found.record().key();
                if (key != null) {
                    heldKeys.add(HeldKeys.hash(key));
                }
            }
        }
        leases = List.of();
    }

    private boolean failedLongAgo(Status status) {
        Status.Failure failure = status.failure();
        return failure != null && wallMs - failure.lastMs() > ALONE_PATIENCE_MS;
    }

    /** Whether the record could be delivered now. Changes nothing. */
    private boolean isReady(Status status, RecordCache.Found found) {
        byte[] key = found.record().key();
        return status.phase() == RunPhase.RUN_PHASE_READY
                && (!policy.isKeyed() || key == null || !heldKeys.contains(HeldKeys.hash(key)));
    }

    /** Whether the record can be delivered now. Marks its key as held, so that later records of the key wait. */
    private boolean isFree(Status status, RecordCache.Found found) {
        boolean ready = status.phase() == RunPhase.RUN_PHASE_READY;
        byte[] key = found.record().key();
        if (!policy.isKeyed() || key == null) {
            return ready;
        }
        return !policy.letsPass(status) && heldKeys.add(HeldKeys.hash(key)) && ready;
    }

    /** Offsets that {@link #take} passed over because their time to live has expired or the log no longer has them. */
    List<Long> expired() {
        return expired;
    }

    static QueueAcquire acquire(String member, long leaseMs, List<Chosen> chosen) {
        return QueueAcquire.newBuilder()
                .setMember(member)
                .setLeaseMs(leaseMs)
                .addAllRanges(ranges(chosen.stream().map(Chosen::offset).toList()))
                .build();
    }

    /** Combines offsets into ranges. */
    static List<OffsetRange> ranges(List<Long> offsets) {
        List<Long> sorted = new ArrayList<>(offsets);
        Collections.sort(sorted);
        List<OffsetRange> ranges = new ArrayList<>();
        long from = -1;
        long to = -1;
        for (long offset : sorted) {
            if (offset != to) {
                if (from >= 0) {
                    ranges.add(OffsetRange.newBuilder().setFrom(from).setTo(to).build());
                }
                from = offset;
            }
            to = offset + 1;
        }
        if (from >= 0) {
            ranges.add(OffsetRange.newBuilder().setFrom(from).setTo(to).build());
        }
        return ranges;
    }
}
