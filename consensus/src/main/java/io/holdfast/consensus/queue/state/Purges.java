package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.FinishedPurge;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.RunPhase;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest purges of a group in one partition. If an operator did not receive the answer to a purge and sends it again, the purge returns
 * the same answer and does not affect later records. Replicated state, stored with checkpoints. Its size is limited: the oldest purges are
 * removed first. Not thread-safe.
 */
public final class Purges {
    public static final int REMEMBERED_MAX = 16;

    /** Number of records that each purge settled, by purge id, oldest first. */
    private final Map<Long, Long> records = new LinkedHashMap<>();

    /** Whether a purge settles records with this status. The caller checks the offset. */
    public static boolean includes(QueuePurge purge, Status status) {
        RunPhase phase = status.phase();
        if (phase == RunPhase.RUN_PHASE_DONE || phase == RunPhase.RUN_PHASE_DEAD) {
            return false;
        }
        if (phase == RunPhase.RUN_PHASE_LEASED && purge.getSparesLeased()) {
            return false;
        }
        Status.Failure failure = status.failure();
        return purge.getPhasesCount() == 0
                || (purge.getPhasesList().contains(phase) && failure != null && isPlanned(purge, failure));
    }

    /** Whether the record had failed for the last time when the purge was planned. Clocks of nodes differ, so the time does not tell. */
    private static boolean isPlanned(QueuePurge purge, Status.Failure failure) {
        return purge.hasFailedUntilIndex()
                ? failure.lastIndex() <= purge.getFailedUntilIndex()
                : failure.lastMs() <= purge.getFailedUntilMs();
    }

    /** Number of records that a purge settled; null if it did not run or is no longer known. */
    @Nullable
    Long of(long purgeId) {
        return records.get(purgeId);
    }

    void add(long purgeId, long count) {
        if (records.size() == REMEMBERED_MAX) {
            records.remove(records.keySet().iterator().next());
        }
        records.put(purgeId, count);
    }

    void addTo(QueueRow.Builder row) {
        records.forEach((id, count) ->
                row.addPurges(FinishedPurge.newBuilder().setPurgeId(id).setRecords(count)));
    }

    void load(QueueRow row) {
        row.getPurgesList().forEach(purge -> add(purge.getPurgeId(), purge.getRecords()));
    }
}
