package io.holdfast.node.queue.push;

import io.holdfast.internal.v1.AcquireRequest;
import io.holdfast.internal.v1.AcquireResponse;
import io.holdfast.internal.v1.AwaitRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.v1.Settlement;
import java.util.concurrent.CompletableFuture;

/** The calls of a {@link Pusher} to its queue group. Any thread; the methods do not throw. */
public interface PushedQueues {
    /** Leases records of partitions that this node leads. */
    CompletableFuture<AcquireResponse> acquire(AcquireRequest request);

    /** Completes when it is worth acquiring again. Cancel the future to stop waiting. */
    CompletableFuture<?> await(AwaitRequest request);

    /** Also reaches a new leader. If the settlement is lost, the lease expires. */
    CompletableFuture<?> settle(GroupRow group, Settlement settlement);
}
