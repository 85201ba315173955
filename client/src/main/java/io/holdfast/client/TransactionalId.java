package io.holdfast.client;

import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import io.holdfast.v1.TransactionServiceGrpc.TransactionServiceBlockingStub;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A producer's side of the protocol with the coordinator of its transactional id. It knows the epoch for the next transaction, or the call
 * that yields one. Methods block. Guarded by the lock of {@link ProducerTransactions}.
 */
final class TransactionalId {
    private final TransactionSettings settings;
    private final UnaryCalls calls;
    /** Null until the id is opened. */
    private @Nullable TransactionRef ref;

    private Step due = Step.OPEN;
    private @Nullable HoldfastException fenced;

    /** The call that must succeed before the next transaction begins. */
    private enum Step {
        NONE,
        ABORT,
        OPEN
    }

    TransactionalId(TransactionSettings settings, UnaryCalls calls) {
        this.settings = settings;
        this.calls = calls;
    }

    /**
     * The identity of the next transaction.
     *
     * @throws HoldfastException if the producer is fenced, or the coordinator cannot be reached
     */
    TransactionRef next() {
        if (due == Step.ABORT) {
            abort();
        }
        if (due == Step.OPEN && fenced == null) {
            open();
        }
        checkNotFenced();
        return current();
    }

    private void open() {
        OpenTransactionalIdRequest.Builder request = OpenTransactionalIdRequest.newBuilder()
                .setId(settings.id())
                .setTimeout(CommonMessages.toProto(settings.timeout()));
        if (ref != null) {
            request.setCurrent(ref); // so that this producer does not fence its successor
        }
        HoldfastException refusal =
                ask(service -> service.openTransactionalId(request.build()).getTransaction());
        if (refusal != null) {
            throw refusal;
        }
    }

    /**
     * Commits the current transaction.
     *
     * @return the coordinator's refusal, which is final, and whose outcome is that of the transaction; null if there is none
     * @throws HoldfastException if there is no final answer
     */
    @Nullable
    HoldfastException commit() {
        CommitTransactionRequest request =
                CommitTransactionRequest.newBuilder().setTransaction(current()).build();
        return ask(service -> service.commitTransaction(request).getNext());
    }

    /**
     * Aborts the current transaction. If this fails, {@link #next} tries again.
     *
     * @throws HoldfastException if the producer is fenced, or the coordinator cannot be reached
     */
    void abort() {
        checkNotFenced();
        due = Step.ABORT;
        AbortTransactionRequest request =
                AbortTransactionRequest.newBuilder().setTransaction(current()).build();
        if (ask(service -> service.abortTransaction(request).getNext()) != null) {
            due = Step.OPEN;
        }
        checkNotFenced();
    }

    /** Whether the coordinator may still wait for the end of an aborted transaction. */
    boolean isAbortDue() {
        return due == Step.ABORT;
    }

    /** Repeats a call until the coordinator answers. Its refusal also covers earlier attempts, so it keeps its outcome. */
    private @Nullable HoldfastException ask(Function<TransactionServiceBlockingStub, TransactionRef> call) {
        return calls.repeat(TransactionServiceGrpc::newBlockingStub, service -> attempt(service, call))
                .orElse(null);
    }

    private Optional<HoldfastException> attempt(
            TransactionServiceBlockingStub service, Function<TransactionServiceBlockingStub, TransactionRef> call) {
        try {
            ref = call.apply(service);
            due = Step.NONE;
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            HoldfastException refusal = GrpcErrors.of(e);
            switch (refusal.reason()) {
                case PRODUCER_FENCED -> fenced = refusal;
                case TRANSACTION_EXPIRED -> due = Step.ABORT;
                case TRANSACTION_NOT_FOUND, TRANSACTION_NOT_OPEN -> due = Step.OPEN;
                default -> throw e;
            }
            return Optional.of(refusal);
        }
    }

    private void checkNotFenced() {
        if (fenced != null) {
            throw HoldfastException.notApplied(ErrorReason.PRODUCER_FENCED, fenced.getMessage());
        }
    }

    private TransactionRef current() {
        if (ref == null) {
            throw new IllegalStateException("the transactional id is not open");
        }
        return ref;
    }
}
