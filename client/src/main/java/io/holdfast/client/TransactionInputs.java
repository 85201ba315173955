package io.holdfast.client;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link GroupConsumer} in step with the transactions that commit its offsets. After an abort, the consumer goes back to its first
 * uncommitted records. Only for the consumer's thread.
 */
final class TransactionInputs {
    private final boolean commitsByItself;
    private final PartitionAssignment assignment;
    private final GroupOffsets offsets;
    /** The producer that has committed offsets last. Each of its aborts counts, also one before the call of commitOffsets. */
    private @Nullable ProducerTransactions producer;

    private long abortsSeen;
    /** The transaction that has got offsets since the last poll. */
    private @Nullable Transaction holder;
    /** When a poll returned the oldest uncommitted record. */
    private long oldestReturnedNanos;
    /** Whether another poll has followed that one. */
    private boolean carriedOver;

    TransactionInputs(GroupConsumerSettings settings, PartitionAssignment assignment, GroupOffsets offsets) {
        commitsByItself = !settings.commitEvery().isZero();
        this.assignment = assignment;
        this.offsets = offsets;
    }

    /** Called before each poll. */
    void polling() {
        if (holder != null) {
            holder.awaitOutcome();
            holder = null;
        }
        rewindIfAborted();
        carriedOver = true;
    }

    /** Called before a poll counts records as returned. */
    void returning() {
        if (!hasUncommitted()) {
            oldestReturnedNanos = System.nanoTime();
            carriedOver = false;
        }
    }

    /** Also called during a poll, because a listener can abort. */
    void rewindIfAborted() {
        if (producer != null && producer.aborts() != abortsSeen) {
            abortsSeen = producer.aborts();
            assignment.rewind();
        }
    }

    /**
     * Sends the positions of the consumer as part of a transaction.
     *
     * @return what to run when the transaction has committed
     */
    Runnable stage(Transaction transaction, ProducerTransactions of, TransactionSends sends) {
        if (commitsByItself) {
            throw new IllegalArgumentException("set commitEvery of the consumer to zero: otherwise it commits records"
                    + " whose transaction is aborted");
        }
        if (holder != null && holder != transaction) {
            holder.awaitOutcome();
        }
        holder = transaction;
        boolean knowsAllAborts = producer == of && abortsSeen == of.aborts();
        if (producer != of) {
            producer = of;
            abortsSeen = of.aborts();
        }
        List<GroupReading> readings = assignment.readings();
        if (assignment.hasLostRecords()) {
            throw HoldfastException.notApplied(
                    ErrorReason.OWNERSHIP_LOST,
                    "abort the transaction and poll again: the consumer has lost a partition with uncommitted records");
        }
        if (hasRecordsFromBefore(transaction)) {
            throw HoldfastException.notApplied(
                    knowsAllAborts ? ErrorReason.INVALID_REQUEST : ErrorReason.UNAVAILABLE,
                    "abort the transaction and poll again: it would commit records of an earlier poll, whose results it"
                            + " may not have. To cover several polls, begin the transaction before the first one");
        }
        offsets.stage(readings, sends);
        Map<GroupReading, Long> positions =
                readings.stream().collect(Collectors.toMap(reading -> reading, GroupReading::position));
        return () -> positions.forEach(GroupReading::committedByTransaction);
    }

    /**
     * The records of a poll that another poll has followed outside the transaction may have no results in it: the application may have
     * dropped them after an exception, or with a producer that this consumer has never seen.
     */
    private boolean hasRecordsFromBefore(Transaction transaction) {
        return carriedOver && hasUncommitted() && transaction.beganAfter(oldestReturnedNanos);
    }

    private boolean hasUncommitted() {
        return !commitsByItself && assignment.readings().stream().anyMatch(GroupReading::hasUncommitted);
    }
}
