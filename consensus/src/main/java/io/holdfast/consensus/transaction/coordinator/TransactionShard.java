package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A replica of a shard of transactional ids, as {@link TransactionCoordinator} sees it. Any thread. */
interface TransactionShard {
    /** Writes operations, in the order of the calls. Completes with the answer to the last one. Fails if this replica does not lead. */
    CompletableFuture<TransactionAnswer> submit(List<TransactionOperation> operations);

    /** Asks the table of this replica, which may be behind the leader's. */
    <T> T ask(TableQuestion<TransactionTable, T> question);

    /** Once this completes, the table has everything that was acknowledged before the call. Its thread may read the disk. */
    CompletableFuture<Void> barrier();

    long nowMs();
}
