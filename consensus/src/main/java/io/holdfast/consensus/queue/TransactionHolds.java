package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.consensus.transaction.OpenTransaction;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.RecordPhase;
import io.holdfast.v1.TransactionHold;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains to operators which open transaction holds a record back from a group. */
public final class TransactionHolds {
    private TransactionHolds() {}

    /** Null if no transaction holds the record back. */
    static @Nullable ExplainRecordResponse explain(QueuePartition partition, long groupId, long offset) {
        List<OpenTransaction> open = partition.askTransactions(OpenTransactions::list);
        if (open.isEmpty() || offset >= partition.highWatermark()) {
            return null;
        }
        TransactionStamp writer = partition.askTransactions(all -> all.writerOf(offset));
        if (writer != null) {
            return hold(RecordPhase.RECORD_PHASE_NOT_WRITTEN, TransactionHold.TRANSACTION_HOLD_UNCOMMITTED, writer)
                    .addExplanation("Transaction '" + writer.getId() + "' wrote the record, and is still open.")
                    .addExplanation("The group gets the record if the transaction commits.")
                    .build();
        }
        Status status = partition.ask(table -> status(table.state(groupId), offset));
        for (OpenTransaction transaction : open) {
            if (Status.Transaction.of(transaction.stamp()).equals(status.frozenBy())) {
                return settling(status, transaction.stamp());
            }
        }
        TransactionStamp oldest = open.get(0).stamp();
        Long first = open.get(0).firstOffset();
        return first == null || offset < first || status.phase() != RunPhase.RUN_PHASE_READY
                ? null
                : hold(RecordPhase.RECORD_PHASE_READY, TransactionHold.TRANSACTION_HOLD_BEHIND, oldest)
                        .addExplanation(
                                "Transaction '" + oldest.getId() + "' wrote record " + first + ", and is still open.")
                        .addExplanation(
                                "The group gets no later record until the transaction commits, aborts or times out.")
                        .build();
    }

    /** The same explanation for a caller who may not see the transactional id. */
    public static ExplainRecordResponse withoutId(ExplainRecordResponse answer) {
        String quoted = " '" + answer.getTransactionalId() + "'";
        ExplainRecordResponse.Builder hidden =
                answer.toBuilder().clearTransactionalId().clearExplanation();
        for (String line : answer.getExplanationList()) {
            hidden.addExplanation(line.replace("Transaction" + quoted, "A transaction")
                    .replace("in transaction" + quoted, "in a transaction"));
        }
        return hidden.build();
    }

    private static Status status(@Nullable QueueState state, long offset) {
        StatusRange run = state == null ? null : state.runs().at(offset);
        if (run != null) {
            return run.status();
        }
        return state != null && state.phase(offset) == RunPhase.RUN_PHASE_DONE ? Status.DONE : Status.UNTOUCHED;
    }

    private static ExplainRecordResponse settling(Status status, TransactionStamp stamp) {
        Status.Failure failure = status.failure();
        return hold(RecordPhase.RECORD_PHASE_LEASED, TransactionHold.TRANSACTION_HOLD_SETTLING, stamp)
                .setDeliveryCount(status.delivered())
                .setFailureCount(status.failed())
                .setMember(status.member())
                .setLastFailure(failure == null ? "" : failure.reason())
                .addExplanation("Member '" + status.member() + "' has accepted it in transaction '" + stamp.getId()
                        + "', which is still open. Its lease does not expire.")
                .addExplanation(
                        "It is settled if the transaction commits. Otherwise it is delivered again, without a failure.")
                .build();
    }

    private static ExplainRecordResponse.Builder hold(RecordPhase phase, TransactionHold why, TransactionStamp stamp) {
        return ExplainRecordResponse.newBuilder()
                .setPhase(phase)
                .setTransactionHold(why)
                .setTransactionalId(stamp.getId());
    }
}
