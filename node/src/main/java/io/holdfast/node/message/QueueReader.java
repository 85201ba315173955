package io.holdfast.node.message;

import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueCounts;
import java.util.concurrent.CompletableFuture;

/**
 * Counts and removes the messages of one kind of declared queue, on whichever node they are. The caller has checked the permission and the owner of an
 * exclusive queue. Futures fail with a {@code Refusal}. Any thread; no method blocks.
 */
public interface QueueReader {

    /** @param isUse whether the call counts as a use of the queue, which delays its expiry */
    CompletableFuture<QueueCounts> counts(RequestContext context, DeclaredQueue queue, boolean isUse);

    /**
     * Prepares the deletion of a queue that meets one or both of these conditions: it takes no further messages or consumers. Otherwise it
     * completes with false, and changes nothing.
     *
     * @param isUnused it has no consumers
     * @param isEmpty it has no ready messages
     */
    CompletableFuture<Boolean> closeIf(RequestContext context, DeclaredQueue queue, boolean isUnused, boolean isEmpty);

    /** Removes the messages that no consumer holds, and returns their number. */
    CompletableFuture<Long> purge(RequestContext context, DeclaredQueue queue);
}
