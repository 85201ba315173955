package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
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
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next records for the members of one group, from a snapshot of the group's state. Records to be delivered again come before
 * new ones, unless they had their turn in a {@link RetryRound}. Within both, the order is by offset or by priority. A keyed group
 * chooses among the heads of its keys. One snapshot serves all requests of an entry: a record selected for one member is not available to the
 * next. One thread.
 */
final class RecordSelector {
    static final int DEAD_PENDING_MAX = 10_000;
    /** Approximate size of a delivery in a response, in addition to key, value and headers. */
    static final int DELIVERY_BYTES = 100;

    /** A member may hold other records for a long time. After this delay, it gets a suspect record although it holds others. */
    private static final long ALONE_PATIENCE_MS = 30_000;

    /** A selected record. */
    record Chosen(long offset, RecordCache.Found found, boolean alone, boolean hasFailed, boolean follows) {}

    private final QueuePolicy policy;
    private final RecordCache.View records;
    private final Map<String, Long> leasedBy;
    private long leased;

    /** How many more records may get their first delivery. */
    private long firstRoom;

    private final Candidates ofAll;

    /**
     * The member for which each offset was selected so far; empty for an expired record. Members with a selector have candidates of their
     * own, so several can meet the same record.
     */
    private final Map<Long, String> takenBy = new HashMap<>();

    private final KeyedGroup.Heads heads;
    private boolean hasRunOut;

    /** Members that hold a record that may crash them. They get no other records. */
    private final Set<String> occupied;

    private final boolean full;
    private final long wallMs = WallClock.millis();
    private final TimeToLive ttl;
    private final long clockMs;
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
            KeyedGroup.Heads heads,
            MatchingOffsets matches,
            TimeToLive ttl,
            long clockMs) {
        this.clockMs = clockMs;
        this.ttl = ttl;
        this.matches = matches;
        cursor = state.next();
        this.policy = policy;
        this.records = records;
        this.ofAll = candidates;
        leasedBy = new HashMap<>(state.runs().leasedBy());
        leased = state.runs().records(RunPhase.RUN_PHASE_LEASED);
        this.heads = heads;
        firstRoom = policy.consumer() == null ? Long.MAX_VALUE : policy.inFlightMax() - StreamProgress.unsettled(state);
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
     * @param own the candidates of this member; null if it takes any record
     * @param hasMemory whether the member can get a first record of this size now
     */
    List<Chosen> take(String member, AcquireTerms terms, @Nullable Candidates own, LongPredicate hasMemory) {
        Candidates candidates = own == null ? ofAll : own;
        long room = room(member);
        long allowed = Math.min(terms.recordsMax(), room);
        long bytesMax = terms.bytesMax();
        List<Chosen> chosen = new ArrayList<>();
        if (policy.paused() || policy.held().all() || full || occupied.contains(member)) {
            return chosen;
        }
        List<Long> runHeads = new ArrayList<>();
        long bytes = 0;
        while (chosen.size() < allowed && bytes < bytesMax && !hasExpiredEnough()) {
            long offset = candidates.next();
            if (offset < 0) {
                hasRunOut = true;
                break;
            }
            Status status = candidates.statusAt(offset);
            if ((status.failed() == 0 && firstRoom <= 0) || takenBy.containsKey(offset)) {
                continue;
            }
            RecordCache.Found found = records.at(offset);
            long size = found == null ? 0 : size(found);
            if (!chosen.isEmpty() && bytes + size > bytesMax) {
                candidates.passOver(offset);
                break;
            }
            if (status.phase() != RunPhase.RUN_PHASE_READY) {
                continue;
            }
            if (found == null || ttl.isOver(found)) {
                expire(offset);
            } else if (chosen.isEmpty() && !hasMemory.test(size)) {
                candidates.passOver(offset);
                break;
            } else if (policy.isSuspect(status) && !NonExpiringLeases.isMember(member)) {
                if (leasedBy.containsKey(member) && chosen.isEmpty() && failedLongAgo(status)) {
                    chosen.add(new Chosen(offset, found, false, true, false));
                    continue;
                }
                if (!chosen.isEmpty() || leasedBy.containsKey(member)) {
                    candidates.passOver(offset); // this member gets it after it has settled its other records
                    break;
                }
                chosen.add(new Chosen(offset, found, true, true, false));
                occupied.add(member);
                break;
            } else {
                chosen.add(new Chosen(offset, found, false, status.failed() > 0, false));
                runHeads.add(offset);
                firstRoom -= status.failed() == 0 ? 1 : 0;
                bytes += size;
            }
        }
        if (policy.isKeyed()) { // half of the room stays free for keys that come later
            long max = Math.min(terms.followingMax(), Math.min(allowed - chosen.size(), room / 2));
            chosen.addAll(following(runHeads, Math.min(max, KeyRuns.FOLLOWING_MAX), (bytesMax - bytes) / 2));
        }
        leased += chosen.size();
        chosen.forEach(one -> takenBy.put(one.offset(), member));
        if (!chosen.isEmpty()) {
            leasedBy.merge(member, (long) chosen.size(), Long::sum);
        }
        return chosen;
    }

    private long room(String member) {
        return Math.min(policy.inFlightMax() - leased, policy.memberInFlightMax() - leasedBy.getOrDefault(member, 0L));
    }

    /** Whether a member can get no new record until others are settled. */
    boolean lacksRoom(String member) {
        return Math.min(room(member), firstRoom) <= 0;
    }

    /** About how many more records the members can get together. */
    long ready() {
        long again = ofAll.count(status -> status.failed() > 0);
        long left = ofAll.count(status -> true) - takenBy.size();
        return policy.paused() ? 0 : Math.max(0, again + Math.min(left - again, Math.max(0, firstRoom)));
    }

    private static long size(RecordCache.Found found) {
        return DELIVERY_BYTES + RecordCache.size(found.record());
    }

    /** Passes over a record, and over the expired ones that follow it in its key. */
    private void expire(long offset) {
        expired.add(offset);
        takenBy.put(offset, "");
        Iterator<StatusRange> following = heads.following().apply(offset);
        while (following.hasNext() && !hasExpiredEnough() && expired.size() < Candidates.EXPIRED_RECORDS) {
            long next = following.next().from();
            RecordCache.Found found = records.at(next);
            if (found != null && !ttl.isOver(found)) {
                return;
            }
            expired.add(next);
        }
    }

    /** Continues the runs of these heads, in turn. */
    private List<Chosen> following(List<Long> runHeads, long max, long bytesMax) {
        List<Chosen> chosen = new ArrayList<>();
        List<Iterator<StatusRange>> runs = max <= 0
                ? List.of()
                : runHeads.stream().map(heads.following()::apply).toList();
        long bytes = 0;
        for (int place = 1; !runs.isEmpty(); place++) {
            List<Iterator<StatusRange>> longer = new ArrayList<>();
            for (Iterator<StatusRange> run : runs) {
                Chosen next = chosen.size() < max && run.hasNext() ? follower(run.next(), place) : null;
                if (next != null && bytes + size(next.found()) <= bytesMax) {
                    bytes += size(next.found());
                    chosen.add(next);
                    longer.add(run);
                }
            }
            runs = longer;
        }
        return chosen;
    }

    /**
     * Null if the run ends before this record. Each delivery of a record halves the run that it can join, so the failures of others return it
     * nine times at most.
     */
    private @Nullable Chosen follower(StatusRange record, int place) {
        Status status = record.status();
        if (place > KeyRuns.FOLLOWING_MAX >> Math.min(status.delivered(), Integer.SIZE - 1)
                || policy.isSuspect(status)) {
            return null;
        }
        RecordCache.Found found = records.at(record.from());
        return found == null || ttl.isOver(found)
                ? null
                : new Chosen(record.from(), found, false, status.failed() > 0, true);
    }

    /** Why there may be records although a member has got none; null if there are none. */
    @Nullable
    Refusal unfinishedSearch() {
        return hasRunOut ? heads.unfinished() : null;
    }

    /** The offset to which the cursor must move, so that the search for free keys continues; 0 if it need not move. */
    long cursorForSearch() {
        return hasRunOut ? heads.cursor() : 0;
    }

    /** Each expired record may become a dead letter, and one entry makes only so many. */
    private boolean hasExpiredEnough() {
        return policy.backlog().expiresEagerly() && expired.size() >= DropOperations.AT_ONCE;
    }

    /** Whether a member that got nothing may get the records behind the expired ones, once those are settled. */
    boolean isWorthAnotherLook() {
        return !expired.isEmpty();
    }

    /** @param until the end of the records that the group may get */
    SelectionIndex.Question question(String member, int max, long until) {
        return new SelectionIndex.Question(
                member,
                max,
                clockMs,
                policy.isSelective() ? Math.min(until, matches.until(cursor)) : until,
                matches,
                takenBy);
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

    private boolean failedLongAgo(Status status) {
        Status.Failure failure = status.failure();
        return failure != null && wallMs - failure.lastMs() > ALONE_PATIENCE_MS;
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
