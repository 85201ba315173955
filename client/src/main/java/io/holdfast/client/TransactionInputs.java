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
    /** Whether the last poll found uncommitted records of earlier polls. */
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
        carriedOver = !commitsByItself && assignment.readings().stream().anyMatch(GroupReading::hasUncommitted);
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
        attach(of);
        List<GroupReading> readings = assignment.readings();
        if (assignment.hasLostRecords()) {
            throw HoldfastException.notApplied(
                    ErrorReason.OWNERSHIP_LOST,
                    "abort the transaction and poll again: the consumer has lost a partition with uncommitted records");
        }
        offsets.stage(readings, sends);
        Map<GroupReading, Long> positions =
                readings.stream().collect(Collectors.toMap(reading -> reading, GroupReading::position));
        return () -> positions.forEach(GroupReading::committedByTransaction);
    }

    /** Until its first transaction, the consumer does not learn of aborts, so it may have polled past their records. */
    private void attach(ProducerTransactions of) {
        if (producer == of) {
            return;
        }
        producer = of;
        abortsSeen = of.aborts();
        if (abortsSeen > 0 && carriedOver) {
            throw HoldfastException.notApplied(
                    ErrorReason.UNAVAILABLE,
                    "abort the transaction and poll again: the consumer may have passed records of an aborted one");
        }
    }
}
