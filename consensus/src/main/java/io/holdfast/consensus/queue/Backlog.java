package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the records of a group that wait for a member or for their retry. Call it under the lock that guards the state. */
final class Backlog {
    private Backlog() {}

    static long count(QueueState state, long endOfLog) {
        long count =
                state.runs().records(RunPhase.RUN_PHASE_READY) + state.runs().records(RunPhase.RUN_PHASE_WAITING);
        for (StatusRange run : state.untouched(0, endOfLog)) {
            count += run.length();
        }
        return count;
    }

    /** All of them, by offset. */
    static List<StatusRange> ranges(QueueState state, long endOfLog) {
        List<StatusRange> ranges = new ArrayList<>(state.runs().ready());
        ranges.addAll(state.runs().waited(Long.MAX_VALUE, Integer.MAX_VALUE));
        ranges.sort(Comparator.comparingLong(StatusRange::from));
        ranges.addAll(state.untouched(0, endOfLog));
        return ranges;
    }

    /** The records in [from, to) that are in the backlog, or can return to it. */
    static List<StatusRange> unsettled(QueueState state, long from, long to) {
        List<StatusRange> ranges = state.runs().within(from, to);
        ranges.removeIf(run -> isFinal(run.status().phase()));
        ranges.addAll(state.untouched(from, to));
        return ranges;
    }

    static boolean includes(RunPhase phase) {
        return phase == RunPhase.RUN_PHASE_READY || phase == RunPhase.RUN_PHASE_WAITING;
    }

    static boolean isFinal(RunPhase phase) {
        return phase == RunPhase.RUN_PHASE_DONE || phase == RunPhase.RUN_PHASE_DEAD;
    }
}
