package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.v1.Outcome;

/**
 * Applies transactions to the leases of a queue group. A transaction freezes the lease of a record that it accepts: the lease stays live,
 * does not expire, and takes no other outcome. A commit accepts the record, and an abort releases it. A seek, purge or trim ends a frozen
 * lease like any other, with the same result as if the transaction had ended first. Stateless; changes the group's state for the apply
 * thread.
 */
final class FrozenLeases {
    private final Progress progress;
    private final LeaseHistory leases;

    FrozenLeases(Progress progress, LeaseHistory leases) {
        this.progress = progress;
        this.leases = leases;
    }

    /**
     * Freezes the leases that are live. All others are lost, also those that have accepted their record: the transaction must not commit
     * its results for a record that was settled without it.
     */
    void freeze(QueueSettle settle, QueueResult.Builder result) {
        Status.Transaction transaction = Status.Transaction.of(settle.getTransaction());
        long done = settle.getRange().getFrom();
        for (StatusRange run : progress.within(done, settle.getRange().getTo())) {
            Status status = run.status();
            if (!status.isLeasedAs(settle.getLeaseId())) {
                continue;
            }
            lost(done, run.from(), result);
            done = run.to();
            if (status.frozenBy() == null) {
                progress.set(run, status.frozen(transaction));
            } else if (!transaction.equals(status.frozenBy())) {
                refuse(run, result);
            }
        }
        lost(done, settle.getRange().getTo(), result);
    }

    private static void lost(long from, long to, QueueResult.Builder result) {
        if (from < to) {
            result.addLost(OffsetRange.newBuilder().setFrom(from).setTo(to));
        }
    }

    /** Refuses a settlement of frozen leases. */
    static void refuse(StatusRange frozen, QueueResult.Builder result) {
        lost(frozen.from(), frozen.to(), result);
        result.addFrozen(OffsetRange.newBuilder().setFrom(frozen.from()).setTo(frozen.to()));
    }

    /** Accepts or releases the records of a transaction. Returns false if there are none. */
    boolean end(TransactionEnd end) {
        Status.Transaction transaction = new Status.Transaction(end.getProducerId(), end.getNumber());
        boolean hasAny = false;
        for (StatusRange run : progress.runs().frozen()) {
            if (transaction.equals(run.status().frozenBy())) {
                leases.ended(run, end.getCommit() ? Outcome.OUTCOME_ACCEPT : Outcome.OUTCOME_RELEASE);
                progress.set(run, end.getCommit() ? Status.DONE : run.status().released());
                hasAny = true;
            }
        }
        progress.raiseFloor();
        return hasAny;
    }
}
