package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;

/**
 * The leases that a group has created in one partition, and how the latest of them ended. It answers settlements whose lease is no longer
 * live. Replicated state, stored with checkpoints. Not thread-safe.
 */
final class LeaseHistory {
    private final EndedLeases ended = new EndedLeases();
    private long lastId;
    /**
     * The last lease that was created before the latest seek or redrive. Records accepted under a lease up to this one may be ready again.
     */
    private long reopenedId;

    /** The id for the next lease. It is used up only by {@link #created}. */
    long nextId() {
        return lastId + 1;
    }

    void created(long leaseId) {
        lastId = leaseId;
    }

    /** Records that a lease on these records ended; unspecified if it ended without a settlement. */
    void ended(StatusRange leased, Outcome outcome) {
        ended.add(leased.from(), leased.to(), leased.status().leaseId(), outcome);
    }

    /** Called when settled records become ready again. */
    void reopened() {
        reopenedId = lastId;
    }

    /** Whether an accept needs no live lease. It must not undo a seek or a redrive that came after its lease. */
    boolean countsLate(QueueSettle settle) {
        return settle.getEvenIfExpired() && settle.getLeaseId() > reopenedId && settle.getLeaseId() <= lastId;
    }

    /**
     * Answers a settlement for the records [from, to), on which its lease is not live. If this lease already settled a record the same way,
     * that counts as success, because the member may not have received the answer.
     */
    void answer(long from, long to, QueueSettle settle, Progress progress, QueueResult.Builder result) {
        for (long offset = from; offset < to; offset++) {
            if (countsLate(settle) && progress.phase(offset) == RunPhase.RUN_PHASE_DONE) {
                continue;
            }
            Outcome before = ended.of(settle.getLeaseId(), offset);
            if (before != settle.getOutcome()) {
                OffsetRange record = OffsetRange.newBuilder()
                        .setFrom(offset)
                        .setTo(offset + 1)
                        .build();
                result.addLost(record);
                if (before == Outcome.OUTCOME_ACCEPT) {
                    result.addDone(record);
                }
                if (before == null && mayHaveSettled(progress.phase(offset), settle)) {
                    result.addUncertain(record);
                }
            }
        }
    }

    /** Whether a lease whose end is no longer known may have settled a record this way. */
    private boolean mayHaveSettled(RunPhase phaseNow, QueueSettle settle) {
        long lease = settle.getLeaseId();
        if (lease <= 0 || lease > lastId) {
            return false; // this lease never existed
        }
        return switch (settle.getOutcome()) {
            case OUTCOME_EXTEND -> false; // the lease has ended, however it was settled
            case OUTCOME_ACCEPT -> phaseNow == RunPhase.RUN_PHASE_DONE || lease <= reopenedId;
            default -> true;
        };
    }

    void addTo(QueueRow.Builder row) {
        row.setLastLeaseId(lastId).setReopenedLeaseId(reopenedId);
        ended.addTo(row);
    }

    void load(QueueRow row) {
        lastId = row.getLastLeaseId();
        reopenedId = row.getReopenedLeaseId();
        ended.load(row);
    }
}
