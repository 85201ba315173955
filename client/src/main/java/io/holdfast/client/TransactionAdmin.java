package io.holdfast.client;

import io.holdfast.client.grpc.TransactionMessages;
import io.holdfast.v1.DescribeTransactionRequest;
import io.holdfast.v1.ExpireTransactionRequest;
import io.holdfast.v1.ListTransactionsRequest;
import io.holdfast.v1.ListTransactionsResponse;
import io.holdfast.v1.TransactionServiceGrpc;
import java.util.List;

/**
 * Lists, describes and aborts the transactions of all producers. Methods block, try other nodes if one does not answer, and throw {@link
 * HoldfastException}. Thread-safe.
 */
public final class TransactionAdmin {
    private final UnaryCalls calls;

    TransactionAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /** All transactional ids that the caller may see, by id. */
    public List<TransactionStatus> list() {
        return list(false);
    }

    /** The ids with a transaction that is open, committing or aborting. */
    public List<TransactionStatus> listActive() {
        return list(true);
    }

    private List<TransactionStatus> list(boolean active) {
        ListTransactionsRequest.Builder request =
                ListTransactionsRequest.newBuilder().setActive(active);
        return calls.pages(
                        TransactionServiceGrpc::newBlockingStub,
                        (service, token) -> service.listTransactions(
                                request.setPageToken(token).build()),
                        ListTransactionsResponse::getNextPageToken)
                .flatMap(page -> page.getTransactionsList().stream())
                .map(TransactionMessages::fromProto)
                .toList();
    }

    /** @throws HoldfastException TRANSACTION_NOT_FOUND if there is no such transactional id */
    public TransactionDescription describe(String id) {
        DescribeTransactionRequest request =
                DescribeTransactionRequest.newBuilder().setId(id).build();
        return TransactionMessages.description(
                calls.repeat(TransactionServiceGrpc::newBlockingStub, service -> service.describeTransaction(request)));
    }

    /**
     * Aborts the open transaction of an id, as its timeout would. Its producer gets TRANSACTION_EXPIRED, and can begin the next one.
     *
     * @return false if no transaction was open. A transaction that is committing is not changed
     */
    public boolean abort(String id) {
        return abort(id, 0);
    }

    /** The same as {@link #abort(String)}, but only for the transaction with this {@link TransactionStatus#number}. */
    public boolean abort(String id, long number) {
        ExpireTransactionRequest request = ExpireTransactionRequest.newBuilder()
                .setId(id)
                .setNumber(number)
                .build();
        return calls.once(TransactionServiceGrpc::newBlockingStub, service -> service.expireTransaction(request))
                .getAborted();
    }
}
