package io.holdfast.protocols.queues.temporary;

import io.holdfast.v1.DeclaredQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Gives temporary AMQP and STOMP queues their declarations from the metadata. Any thread. */
interface QueueRows {
    /** Null unless it is a temporary queue of this process. */
    @Nullable
    DeclaredQueue find(String namespace, String name);

    /** The user for whom the memory of a queue counts. Only once for each queue. */
    String takeDeclarer(DeclaredQueue queue);

    /** The metadata index of what {@link #find} sees. */
    long index();

    /** Completes when this node has reached the index, or has waited for it too long. */
    CompletableFuture<Void> reach(long index);

    /** Completes when the declaration is gone, or when that takes too long; the deletion then goes on. It never fails. */
    CompletableFuture<Void> delete(DeclaredQueue queue);
}
