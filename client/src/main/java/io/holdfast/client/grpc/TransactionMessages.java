package io.holdfast.client.grpc;

import io.holdfast.client.TransactionDescription;
import io.holdfast.client.TransactionStatus;
import io.holdfast.v1.DescribeTransactionResponse;
import io.holdfast.v1.Transaction;
import io.holdfast.v1.TransactionResult;
import io.holdfast.v1.TransactionState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages of the service for transactions. */
public final class TransactionMessages {
    private TransactionMessages() {}

    public static TransactionDescription description(DescribeTransactionResponse response) {
        return new TransactionDescription(
                fromProto(response.getTransaction()),
                response.getPartitionsList().stream()
                        .map(CommonMessages::fromProto)
                        .toList(),
                List.copyOf(response.getConsumerGroupsList()));
    }

    public static TransactionStatus fromProto(Transaction transaction) {
        return new TransactionStatus(
                transaction.getId(),
                transaction.getProducerId(),
                transaction.getEpoch(),
                state(transaction.getState()),
                CommonMessages.fromProto(transaction.getTimeout()),
                transaction.getNumber(),
                transaction.hasBeginTime() ? CommonMessages.fromProto(transaction.getBeginTime()) : null,
                transaction.getParticipants(),
                result(transaction.getLastResult()),
                CommonMessages.fromProto(transaction.getUseTime()),
                transaction.getCoordinatorNode());
    }

    private static TransactionStatus.State state(TransactionState state) {
        return switch (state) {
            case TRANSACTION_STATE_IDLE -> TransactionStatus.State.IDLE;
            case TRANSACTION_STATE_OPEN -> TransactionStatus.State.OPEN;
            case TRANSACTION_STATE_COMMITTING -> TransactionStatus.State.COMMITTING;
            case TRANSACTION_STATE_ABORTING -> TransactionStatus.State.ABORTING;
            case TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED -> TransactionStatus.State.OTHER;
        };
    }

    private static TransactionStatus.@Nullable Result result(TransactionResult result) {
        return switch (result) {
            case TRANSACTION_RESULT_COMMITTED -> TransactionStatus.Result.COMMITTED;
            case TRANSACTION_RESULT_ABORTED -> TransactionStatus.Result.ABORTED;
            case TRANSACTION_RESULT_EXPIRED -> TransactionStatus.Result.EXPIRED;
            case TRANSACTION_RESULT_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }
}
