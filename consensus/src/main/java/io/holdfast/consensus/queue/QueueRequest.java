package io.holdfast.consensus.queue;

import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request to a {@link QueueCoordinator} that is not written yet. */
sealed interface QueueRequest extends CommandQueue.Request {
    /** @param early whether to wait for records that are currently being appended if there are no others */
    record Acquire(
            long groupId,
            String member,
            AcquireTerms terms,
            boolean early,
            CompletableFuture<List<LeasedRecord>> result)
            implements QueueRequest {}

    /** Creates its operation when its turn comes. The function returns null if there is nothing to do. */
    record Change(
            Function<QueueTable, @Nullable QueueOperation> operation,
            boolean isPatient,
            CompletableFuture<QueueResult> result)
            implements QueueRequest {}

    /** Ends the standing credit in a group, and releases its uncollected leases. */
    record Revoke(long groupId, CompletableFuture<Void> result) implements QueueRequest {}

    /** Only writes the current time. */
    record Time(CompletableFuture<Void> result) implements QueueRequest {}
}
