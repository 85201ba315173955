package io.holdfast.consensus.queue.state;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.internal.v1.TransactionStamp;
import org.jspecify.annotations.Nullable;

/**
 * The state of a record in a queue group. Adjacent records with equal statuses are stored as one {@link StatusRange}. Immutable.
 *
 * @param leaseId of the live lease; 0 if there is none
 * @param member the current or last holder of the lease; empty if the record was never leased
 * @param dueMs queue clock: the end of the lease, or the time of the retry
 * @param delivered number of deliveries
 * @param failed number of retries and expired leases
 * @param failure the first and last failure; null if there are none
 * @param alone whether the record was leased to a member that held no other record here, and that has received no other since
 * @param leasedMs queue clock: start of the live lease; {@link #NO_TIME} if there is none or the time is unknown
 * @param frozenBy the open transaction that has accepted the record; null if there is none
 */
public record Status(
        RunPhase phase,
        long leaseId,
        String member,
        long dueMs,
        int delivered,
        int failed,
        @Nullable Failure failure,
        boolean alone,
        long leasedMs,
        @Nullable Transaction frozenBy) {
    public static final long NO_TIME = -1;

    /**
     * @param firstMs append-time clock, like {@code lastMs}
     * @param lastIndex Raft index of the entry with the last failure; 0 if it is from an old checkpoint
     */
    public record Failure(long firstMs, long lastMs, long lastIndex, String reason) {}

    /** Identifies a transaction. */
    public record Transaction(long producerId, long number) {
        public static Transaction of(TransactionStamp stamp) {
            return new Transaction(stamp.getProducerId(), stamp.getNumber());
        }
    }

    public static final Status UNTOUCHED =
            new Status(RunPhase.RUN_PHASE_READY, 0, "", 0, 0, 0, null, false, NO_TIME, null);
    public static final Status DONE = new Status(RunPhase.RUN_PHASE_DONE, 0, "", 0, 0, 0, null, false, NO_TIME, null);
    static final Status DEAD = new Status(RunPhase.RUN_PHASE_DEAD, 0, "", 0, 0, 0, null, false, NO_TIME, null);

    Status leased(long lease, String to, long nowMs, long untilMs) {
        return new Status(
                RunPhase.RUN_PHASE_LEASED, lease, to, untilMs, delivered + 1, failed, failure, false, nowMs, null);
    }

    /** @param isAlone whether the member has received no other record */
    Status byItself(boolean isAlone) {
        return new Status(phase, leaseId, member, dueMs, delivered, failed, failure, isAlone, leasedMs, frozenBy);
    }

    /** @param sinceMs start of the lease */
    Status extended(long sinceMs, long untilMs) {
        return new Status(phase, leaseId, member, untilMs, delivered, failed, failure, alone, sinceMs, null);
    }

    /** Still leased, until the transaction ends. */
    Status frozen(Transaction by) {
        return new Status(phase, leaseId, member, 0, delivered, failed, failure, alone, leasedMs, by);
    }

    /** Queue clock: when the live lease expires. */
    long leaseEndMs() {
        return frozenBy == null ? dueMs : Long.MAX_VALUE;
    }

    boolean isLeasedAs(long lease) {
        return phase == RunPhase.RUN_PHASE_LEASED && leaseId == lease;
    }

    /** Whether the record waits for its next delivery, and its last failure was an expired lease. */
    boolean waitsAfterExpiry() {
        return (phase == RunPhase.RUN_PHASE_READY || phase == RunPhase.RUN_PHASE_WAITING)
                && failure != null
                && failure.reason.equals(QueueState.LEASE_RAN_OUT);
    }

    /** Ready again, without a new failure. */
    public Status released() {
        return new Status(RunPhase.RUN_PHASE_READY, 0, member, 0, delivered, failed, failure, false, NO_TIME, null);
    }

    /** Ready again, as if the last delivery had not happened. */
    Status unseen() {
        return new Status(RunPhase.RUN_PHASE_READY, 0, member, 0, delivered - 1, failed, failure, false, NO_TIME, null);
    }

    /** Ready again, with the number of failures reset to 0. */
    Status forgiven() {
        return new Status(RunPhase.RUN_PHASE_READY, 0, member, 0, delivered, 0, failure, false, NO_TIME, null);
    }

    /** Adds a failure. The record is then ready, or waits until {@code dueAtMs}. */
    Status failed(RunPhase next, long dueAtMs, AppliedEntry entry, String reason) {
        long first = failure == null ? entry.nowMs() : failure.firstMs;
        return new Status(
                next,
                0,
                member,
                dueAtMs,
                delivered,
                failed + 1,
                new Failure(first, entry.nowMs(), entry.index(), reason),
                false,
                NO_TIME,
                null);
    }
}
