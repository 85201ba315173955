package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A replica of a shard of transactional ids, as {@link TransactionCoordinator} sees it. Any thread. */
interface TransactionShard {
    /** Writes operations, in the order of the calls. Completes with the answer to the last one. Fails if this replica does not lead. */
    CompletableFuture<TransactionAnswer> submit(List<TransactionOperation> operations);

    /** Asks the table of this replica, which may be behind the leader's. */
    <T> T ask(Function<TransactionTable, T> question);

    /** Once this completes, the table has everything that was acknowledged before the call. */
    CompletableFuture<Void> barrier();

    long nowMs();
}
