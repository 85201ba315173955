package io.holdfast.consensus.queue;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import java.util.ArrayList;
import java.util.List;

/**
 * The unsettled records of a started group, for one decision. Each question takes the state lock briefly, so the caller can read from disk
 * between two of them. A record whose retry is due has the phase ready. One thread.
 */
final class GroupBacklog {
    private final QueuePartition partition;
    private final QueueState state;
    private final QueuePolicy policy;
    private final MatchingOffsets matches;
    private final long clockMs;
    private final long end;
    private final Object epoch;

    /** The range of the last question, because the next one is often about it too. */
    private StatusRange last = new StatusRange(-1, 0, Status.DONE);

    /** Call it under the lock that guards the state. */
    GroupBacklog(
            QueuePartition partition,
            QueueState state,
            QueuePolicy policy,
            MatchingOffsets matches,
            long clockMs,
            long endOfLog) {
        this.partition = partition;
        this.state = state;
        this.policy = policy;
        this.matches = matches;
        this.clockMs = clockMs;
        end = policy.isSelective() ? Math.min(endOfLog, matches.until(state.next())) : endOfLog;
        epoch = state.epoch();
    }

    QueuePolicy policy() {
        return policy;
    }

    /** The end of the log, or of the search of a selective group. */
    long end() {
        return end;
    }

    /** {@link QueueState#epoch} at the start of the decision. */
    Object epoch() {
        return epoch;
    }

    long floor() {
        return partition.ask(table -> state.floor());
    }

    List<StatusRange> leased() {
        return partition.ask(table -> state.runs().leased());
    }

    /** Records from this offset on must wait. It is below {@link #end} while the state has too many ranges. */
    long deliverableEnd() {
        return partition.ask(table -> {
            if (state.runs().size() < Candidates.runsMax(state)) {
                return end;
            }
            List<StatusRange> oldest = find(0, state.next(), Candidates.LOOK_AHEAD_RECORDS);
            return oldest.isEmpty()
                    ? 0
                    : Math.min(end, oldest.get(oldest.size() - 1).to());
        });
    }

    /** Whether the search of a selective group continues only if the cursor moves, and the state has room for that. */
    boolean searchAwaitsCursor() {
        return partition.ask(table -> matches.count(state.next()) >= Candidates.LOOK_AHEAD_RECORDS
                && state.runs().size() < Candidates.runsMax(state) / 2);
    }

    /** The first unsettled records in [from, until), at most {@code max}. */
    List<StatusRange> unsettled(long from, long until, int max) {
        return partition.ask(table -> find(from, until, max));
    }

    private List<StatusRange> find(long from, long until, int max) {
        List<StatusRange> found = new ArrayList<>();
        long left = max;
        for (StatusRange range :
                Iterables.concat(state.runs().from(from), matches.narrow(state.untouched(from, until), max))) {
            long start = Math.max(from, range.from());
            long length = Math.min(left, Math.min(until, range.to()) - start);
            if (length <= 0) {
                break;
            }
            if (!isSettled(range.status())) {
                found.add(new StatusRange(start, start + length, now(range.status())));
                left -= length;
            }
        }
        return found;
    }

    Status status(long offset) {
        if (offset < last.from() || offset >= last.to()) {
            last = partition.ask(table -> {
                StatusRange range = state.runs().at(offset);
                if (range != null) {
                    return new StatusRange(range.from(), range.to(), now(range.status()));
                }
                boolean isDone = state.phase(offset) == RunPhase.RUN_PHASE_DONE;
                return new StatusRange(offset, offset + 1, isDone ? Status.DONE : Status.UNTOUCHED);
            });
        }
        return last.status();
    }

    private Status now(Status status) {
        return QueueState.isReady(status, clockMs) ? status.released() : status;
    }

    boolean isSettled(long offset) {
        return isSettled(status(offset));
    }

    private static boolean isSettled(Status status) {
        return status.phase() == RunPhase.RUN_PHASE_DONE || status.phase() == RunPhase.RUN_PHASE_DEAD;
    }
}
