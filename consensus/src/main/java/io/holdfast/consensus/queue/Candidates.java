package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The next records of a group in the order of delivery, by offset or by priority, from a snapshot of the group's state. One thread.
 */
final class Candidates {
    /** Most records examined to find one with a higher priority, or while the state has too many ranges. */
    static final int LOOK_AHEAD_RECORDS = 20_000;
    /**
     * Limit for the number of ranges in the state. Above it, new records wait until the oldest ones are settled. Two ranges, those of a
     * waiting record and of the settled ones after it, take about 450 bytes of memory on each replica.
     */
    static final int RUNS_MAX = 200_000;

    private static final int RUNS_MAX_IN_SHORTAGE = 1_000;

    /** Least number of records examined, because some may be expired or removed. */
    static final int EXPIRED_RECORDS = 1000;

    /** By offset if there is a rule; otherwise in the order of delivery. */
    private final List<StatusRange> ranges;
    /** Null to return records by offset. */
    private final PriorityOrder.@Nullable Rule rule;

    /** Null until it is first needed. */
    private @Nullable PriorityOrder order;

    private int nextRange;
    private long nextOffset = -1;
    /** An offset that {@link #next} returns again; -1 if there is none. */
    private long passedOver = -1;

    private Candidates(List<StatusRange> ranges, PriorityOrder.@Nullable Rule rule) {
        this.ranges = ranges;
        this.rule = rule;
    }

    /**
     * Takes a snapshot of a group's state. Call it under the lock that guards the state; the other methods need no lock.
     *
     * @param rule null to return records by offset
     * @param round must be new if there is a rule
     * @param max most records that the requests ask for
     * @param matches of a selective group; must be known up to {@code endOfLog}
     */
    static Candidates look(
            QueueState state,
            PriorityOrder.@Nullable Rule rule,
            RetryRound round,
            int max,
            long clockMs,
            long endOfLog,
            MatchingOffsets matches) {
        int ahead = rule != null ? LOOK_AHEAD_RECORDS : Math.max(max, EXPIRED_RECORDS);
        return new Candidates(ready(state, round, ahead, clockMs, endOfLog, matches), rule);
    }

    /** These records, in this order. */
    static Candidates of(List<StatusRange> ranges) {
        return new Candidates(ranges, null);
    }

    private static List<StatusRange> ready(
            QueueState state, RetryRound round, int max, long clockMs, long endOfLog, MatchingOffsets matches) {
        List<StatusRange> candidates = readyAgain(state, round.from(), Long.MAX_VALUE, max, clockMs);
        addUntouched(state, max, endOfLog, matches, candidates);
        if (round.from() > 0) {
            candidates.addAll(readyAgain(state, 0, round.from(), max, clockMs));
        }
        return candidates;
    }

    /** The first stored ranges in [from, to) that are ready, or whose retry is due. */
    private static List<StatusRange> readyAgain(QueueState state, long from, long to, int max, long clockMs) {
        TreeMap<Long, StatusRange> again = new TreeMap<>();
        long count = 0;
        for (StatusRange run : state.runs().readyFrom(from)) {
            if (count >= max) {
                break;
            }
            again.put(run.from(), run);
            count += run.to() - Math.max(from, run.from());
        }
        for (StatusRange run : state.runs().waited(clockMs, max)) {
            again.put(
                    run.from(),
                    new StatusRange(run.from(), run.to(), run.status().released()));
        }
        List<StatusRange> candidates = new ArrayList<>();
        for (StatusRange run : again.headMap(to).values()) {
            if (run.to() > from) {
                candidates.add(new StatusRange(Math.max(from, run.from()), Math.min(to, run.to()), run.status()));
            }
        }
        return candidates;
    }

    private static void addUntouched(
            QueueState state, long max, long endOfLog, MatchingOffsets matches, List<StatusRange> candidates) {
        if (state.runs().size() >= runsMax(state)) {
            return;
        }
        long left = max;
        for (StatusRange run : matches.narrow(state.untouched(0, endOfLog), max)) {
            if (left <= 0) {
                return;
            }
            candidates.add(new StatusRange(run.from(), Math.min(run.to(), run.from() + left), run.status()));
            left -= run.length();
        }
    }

    /** How many of all candidates have such a status. */
    long count(Predicate<Status> which) {
        return ranges.stream()
                .filter(run -> which.test(run.status()))
                .mapToLong(StatusRange::length)
                .sum();
    }

    /** The next offset; -1 if there is none. */
    long next() {
        if (passedOver >= 0) {
            long offset = passedOver;
            passedOver = -1;
            return offset;
        }
        return rule == null ? nextByOffset() : nextByPriority(rule);
    }

    /** The next offset, from the range at {@link #nextRange}; -1 if there is none. */
    private long nextByOffset() {
        while (nextRange < ranges.size()) {
            StatusRange run = ranges.get(nextRange);
            nextOffset = Math.max(nextOffset, run.from());
            if (nextOffset < run.to()) {
                return nextOffset++;
            }
            nextRange++;
            nextOffset = -1;
        }
        return -1;
    }

    private long nextByPriority(PriorityOrder.Rule by) {
        if (order == null) {
            order = new PriorityOrder(ranges, by);
        }
        return order.next();
    }

    /** Makes {@link #next} return the offset again, because the record was unsuitable for this member but may suit the next one. */
    void passOver(long offset) {
        passedOver = offset;
    }

    /** Status of the record that {@link #next} has returned last. */
    Status statusAt(long offset) {
        if (rule == null) {
            return ranges.get(nextRange).status();
        }
        int from = 0;
        int to = ranges.size() - 1;
        while (from < to) { // finds the last run that begins at or before the offset
            int middle = (from + to + 1) >>> 1;
            if (ranges.get(middle).from() <= offset) {
                from = middle;
            } else {
                to = middle - 1;
            }
        }
        return ranges.get(from).status();
    }

    static int runsMax(QueueState state) {
        return state.isMemoryShort() ? RUNS_MAX_IN_SHORTAGE : RUNS_MAX;
    }
}
