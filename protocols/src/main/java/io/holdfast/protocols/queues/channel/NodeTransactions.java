package io.holdfast.protocols.queues.channel;

import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.OpenTransactionalIdResponse;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs AMQP and STOMP transactions under transactional ids of this node. Channels come and go too often to have ids of their own, so each
 * transaction borrows one. Any thread.
 */
final class NodeTransactions {
    private static final int IDS_MAX = 256;
    /** If this node is paused or cut off, its open transactions hold their queues for so long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** A coordinator can remove an id that is not used. */
    private static final long REOPEN_AFTER_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final NodeContext node;
    private final ApiCalls calls;
    private final Timer timer;

    // Guarded by this object.
    private final Deque<Id> free = new ArrayDeque<>();
    private final Deque<CompletableFuture<Id>> borrowers = new ArrayDeque<>();
    private int ids;
    private @Nullable CompletableFuture<Void> drained;

    /** Belongs to its borrower. */
    private static final class Id {
        final String name;
        /** Null if the id must be opened, which also ends what is left of its last transaction. */
        @Nullable
        TransactionRef next;

        long usedNanos;

        Id(String name) {
            this.name = name;
        }
    }

    NodeTransactions(NodeContext node, ApiCalls calls, Timer timer) {
        this.node = node;
        this.calls = calls;
        this.timer = timer;
    }

    /** Commits if the writes succeed, and aborts otherwise. The outcome of a refusal says whether it may have committed. */
    CompletableFuture<Void> run(Function<TransactionRef, CompletableFuture<?>> writes) {
        return borrow().thenCompose(id -> opened(id)
                .thenCompose(transaction -> CompletableFuture.completedFuture(transaction)
                        .thenCompose(begun -> writes.apply(begun).thenApply(ok -> begun))
                        .exceptionallyCompose(failure -> abort(id, transaction, failure)))
                .thenCompose(transaction -> commit(id, transaction))
                .whenComplete((ok, failure) -> giveBack(id)));
    }

    private synchronized CompletableFuture<Id> borrow() {
        if (drained != null) {
            return CompletableFuture.failedFuture(Refusal.stopping());
        }
        if (!free.isEmpty()) {
            return CompletableFuture.completedFuture(free.pop());
        }
        if (ids < IDS_MAX) {
            return CompletableFuture.completedFuture(
                    new Id(node.state().processes().ownedName("broker-" + ids++)));
        }
        CompletableFuture<Id> turn = new CompletableFuture<>();
        borrowers.add(turn);
        return turn;
    }

    private synchronized void giveBack(Id id) {
        id.usedNanos = timer.nanoTime();
        CompletableFuture<Id> next = borrowers.poll();
        if (next == null) {
            free.push(id);
            endDrainIfIdle();
        } else {
            next.completeAsync(() -> id, node.executor());
        }
    }

    /** Refuses further transactions. Completes when the earlier ones have ended. */
    synchronized CompletableFuture<Void> drain() {
        CompletableFuture<Void> ended = drained == null ? new CompletableFuture<>() : drained;
        drained = ended;
        endDrainIfIdle();
        return ended;
    }

    private void endDrainIfIdle() {
        if (drained != null && free.size() == ids) {
            drained.complete(null);
        }
    }

    private CompletableFuture<TransactionRef> opened(Id id) {
        TransactionRef known = id.next;
        id.next = null;
        if (known != null && timer.nanoTime() - id.usedNanos < REOPEN_AFTER_NANOS) {
            return CompletableFuture.completedFuture(known);
        }
        long timeoutMs = Math.min(
                TIMEOUT.toMillis(), node.config().transactions().timeoutMax().toMillis());
        return repeated(
                        TransactionServiceGrpc.getOpenTransactionalIdMethod(),
                        OpenTransactionalIdRequest.newBuilder()
                                .setId(id.name)
                                .setTimeout(Durations.fromMillis(timeoutMs))
                                .build())
                .thenApply(OpenTransactionalIdResponse::getTransaction);
    }

    private CompletableFuture<Void> commit(Id id, TransactionRef transaction) {
        return repeated(
                        TransactionServiceGrpc.getCommitTransactionMethod(),
                        CommitTransactionRequest.newBuilder()
                                .setTransaction(transaction)
                                .build())
                .thenAccept(committed -> id.next = committed.getNext())
                .exceptionallyCompose(failure -> {
                    Refusal why = Errors.refusal(failure);
                    if (why.reason() != ErrorReason.ERROR_REASON_INTERNAL) {
                        throw why;
                    }
                    // It may be open, and hold its queues. If it has committed, the coordinator refuses the abort.
                    return tryAbort(id, transaction).thenAccept(isAborted -> {
                        throw isAborted ? rolledBack(why) : why.withUnknownOutcome();
                    });
                });
    }

    /** Fails with the cause. If the abort fails too, the timeout ends the transaction. */
    private CompletableFuture<TransactionRef> abort(Id id, TransactionRef transaction, Throwable cause) {
        return tryAbort(id, transaction).thenApply(isAborted -> {
            throw rolledBack(Errors.refusal(cause));
        });
    }

    private static Refusal rolledBack(Refusal why) {
        return Refusal.of(why.reason(), "the transaction is rolled back: " + why.message(), why.facts());
    }

    private CompletableFuture<Boolean> tryAbort(Id id, TransactionRef transaction) {
        return repeated(
                        TransactionServiceGrpc.getAbortTransactionMethod(),
                        AbortTransactionRequest.newBuilder()
                                .setTransaction(transaction)
                                .build())
                .handle((aborted, failure) -> {
                    id.next = failure == null ? aborted.getNext() : null;
                    return failure == null;
                });
    }

    /** The answer comes on the thread that applies entries, which must do nothing else. */
    private <Q, R> CompletableFuture<R> repeated(MethodDescriptor<Q, R> method, Q request) {
        return Retry.every(RETRY_AFTER, timer)
                .within(TIMEOUT)
                .run(
                        () -> calls.call(node.ownRequest().withDeadline(TIMEOUT.dividedBy(4)), method, request),
                        failure -> Errors.refusal(failure).isTemporary())
                .handleAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                return response;
                            }
                            Refusal why = Errors.refusal(failure);
                            throw why.isTemporary() ? why.withUnknownOutcome() : why;
                        },
                        node.executor());
    }
}
