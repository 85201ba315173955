package io.holdfast.client;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.AbortTransactionResponse;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.CommitTransactionResponse;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.OpenTransactionalIdResponse;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A coordinator of transactions that answers each call with the next epoch, unless a test makes it refuse. */
final class ScriptedCoordinator extends TransactionServiceGrpc.TransactionServiceImplBase {
    /** Each call with the epoch that it named, such as {@code commit 1}. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    private final Queue<RuntimeException> refusals = new ConcurrentLinkedQueue<>();

    /** Refuses one more of the next calls. */
    void refuseNext(ErrorReason reason, WriteOutcome outcome) {
        refusals.add(StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.FAILED_PRECONDITION_VALUE)
                .setMessage("refused")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason.name())
                        .putMetadata("outcome", outcome.name())
                        .build()))
                .build()));
    }

    @Override
    public void openTransactionalId(
            OpenTransactionalIdRequest request, StreamObserver<OpenTransactionalIdResponse> to) {
        TransactionRef before = request.getCurrent();
        TransactionRef next = next(before).toBuilder()
                .setId(request.getId())
                .setProducerId(before.getProducerId() + 100)
                .build();
        answer(
                "open",
                before,
                to,
                OpenTransactionalIdResponse.newBuilder().setTransaction(next).build());
    }

    @Override
    public void commitTransaction(CommitTransactionRequest request, StreamObserver<CommitTransactionResponse> to) {
        TransactionRef ref = request.getTransaction();
        answer(
                "commit",
                ref,
                to,
                CommitTransactionResponse.newBuilder().setNext(next(ref)).build());
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> to) {
        TransactionRef ref = request.getTransaction();
        answer(
                "abort",
                ref,
                to,
                AbortTransactionResponse.newBuilder().setNext(next(ref)).build());
    }

    private static TransactionRef next(TransactionRef ref) {
        return ref.toBuilder().setEpoch(ref.getEpoch() + 1).build();
    }

    private <T> void answer(String call, TransactionRef ref, StreamObserver<T> to, T response) {
        calls.add(call + " " + ref.getEpoch());
        RuntimeException refusal = refusals.poll();
        if (refusal != null) {
            to.onError(refusal);
        } else {
            to.onNext(response);
            to.onCompleted();
        }
    }
}
