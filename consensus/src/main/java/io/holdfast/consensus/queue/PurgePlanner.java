package io.holdfast.consensus.queue;

import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.queue.state.Purges;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.PartitionPurge;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Determines which records a purge would settle in a partition. One thread; reads from disk. */
final class PurgePlanner {
    private final PartitionPurge.Builder plan = PartitionPurge.newBuilder();
    private final List<RunPhase> phases;
    private long first = -1;
    private long last;
    private long failedUntilMs;
    private long failedUntilIndex;

    /**
     * @param phases waiting or parked, or both; empty for all unsettled records
     * @param appliedIndex of the last Raft entry that the replica has applied
     */
    PurgePlanner(List<RunPhase> phases, long appliedIndex) {
        this.phases = phases;
        failedUntilIndex = Math.max(0, appliedIndex);
    }

    /** Counts the records. Call it under the lock that guards the state; the other methods need no lock. */
    void count(QueueState state, long endOfLog, MatchingOffsets matches) {
        plan.setPurgeId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)).setBeforeOffset(endOfLog);
        QueuePurge all = QueuePurge.newBuilder()
                .addAllPhases(phases)
                .setFailedUntilMs(Long.MAX_VALUE)
                .build();
        for (StatusRange run : state.runs().within(state.floor(), endOfLog)) {
            if (Purges.includes(all, run.status())) {
                count(run);
            }
        }
        if (phases.isEmpty()) {
            matches.narrow(state.untouched(0, endOfLog)).forEach(this::count);
        }
    }

    private void count(StatusRange run) {
        Status status = run.status();
        plan.setRecords(plan.getRecords() + run.length());
        if (status.phase() == RunPhase.RUN_PHASE_LEASED) {
            plan.setLeased(plan.getLeased() + run.length());
        }
        if (status.failure() != null) {
            failedUntilMs = Math.max(failedUntilMs, status.failure().lastMs());
            failedUntilIndex = Math.max(failedUntilIndex, status.failure().lastIndex());
        }
        first = first < 0 ? run.from() : first;
        last = run.to() - 1;
    }

    /** The plan, including the append times of the oldest and the newest record. */
    PartitionPurge read(RecordCache.View records) {
        if (!phases.isEmpty()) {
            plan.setFailedUntil(Timestamps.fromMillis(failedUntilMs)).setFailedUntilIndex(failedUntilIndex);
        }
        if (first >= 0) {
            RecordCache.Found oldest = records.at(first);
            if (oldest == null) {
                oldest = records.at(Math.min(last, records.endOfGap(first)));
            }
            if (oldest != null) {
                plan.setOldest(Timestamps.fromMillis(oldest.appendMs()));
            }
            RecordCache.Found newest = records.at(last);
            if (newest != null) {
                plan.setNewest(Timestamps.fromMillis(newest.appendMs()));
            }
        }
        return plan.build();
    }
}
