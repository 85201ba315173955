package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.EndedLease;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.v1.Outcome;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How the latest leases of a group in one partition ended. If a member did not receive the answer to a settlement and sends it again, it
 * gets the same answer. Replicated state, stored with checkpoints. Its size is limited: the oldest leases are removed first. Not
 * thread-safe.
 *
 * <p>The data is in a ring buffer of arrays that grow on demand, because a node has one instance for each group in each partition.
 */
public final class EndedLeases {
    /** Most ranges of offsets that are kept; most leases end in few ranges. */
    public static final int ENDED_MAX = 512;

    private static final int FIRST_CAPACITY = 8;
    /** How many of the latest ranges are searched for one that the new range continues. */
    private static final int OPEN_RUNS = 16;

    private long[] leaseIds = new long[0];
    private long[] froms = new long[0];
    private long[] tos = new long[0];
    /** Numbers of {@link Outcome}. */
    private byte[] outcomes = new byte[0];
    /** Number of ranges ever added. Range {@code n} is at index {@code n} modulo the capacity. */
    private long added;

    /** @param outcome unspecified if the lease ended without a settlement */
    void add(long from, long to, long leaseId, Outcome outcome) {
        for (long n = added - 1; n >= Math.max(oldest(), added - OPEN_RUNS); n--) {
            int at = at(n);
            if (leaseIds[at] == leaseId && tos[at] == from && outcomes[at] == outcome.getNumber()) {
                tos[at] = to;
                return;
            }
        }
        if (added == leaseIds.length && added < ENDED_MAX) {
            grow();
        }
        int at = at(added++);
        leaseIds[at] = leaseId;
        froms[at] = from;
        tos[at] = to;
        outcomes[at] = (byte) outcome.getNumber();
    }

    private void grow() {
        int capacity = Math.min(ENDED_MAX, Math.max(FIRST_CAPACITY, 2 * leaseIds.length));
        leaseIds = Arrays.copyOf(leaseIds, capacity);
        froms = Arrays.copyOf(froms, capacity);
        tos = Arrays.copyOf(tos, capacity);
        outcomes = Arrays.copyOf(outcomes, capacity);
    }

    private long oldest() {
        return Math.max(0, added - leaseIds.length);
    }

    private int at(long number) {
        return (int) (number % leaseIds.length);
    }

    /** How this lease on a record ended; null if that is no longer known. */
    @Nullable
    Outcome of(long leaseId, long offset) {
        for (long n = added - 1; n >= oldest(); n--) {
            int at = at(n);
            if (leaseIds[at] == leaseId && froms[at] <= offset && offset < tos[at]) {
                return Outcome.forNumber(outcomes[at]);
            }
        }
        return null;
    }

    void addTo(QueueRow.Builder row) {
        for (long n = oldest(); n < added; n++) {
            int at = at(n);
            row.addEnded(EndedLease.newBuilder()
                    .setRange(OffsetRange.newBuilder().setFrom(froms[at]).setTo(tos[at]))
                    .setLeaseId(leaseIds[at])
                    .setOutcomeValue(outcomes[at]));
        }
    }

    void load(QueueRow row) {
        for (EndedLease ended : row.getEndedList()) {
            add(ended.getRange().getFrom(), ended.getRange().getTo(), ended.getLeaseId(), ended.getOutcome());
        }
    }
}
