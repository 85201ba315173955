package io.holdfast.node.admin;

import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeclaredQueue;
import java.util.concurrent.CompletableFuture;

/** What must be passed before a topic is deleted, in any protocol. Any thread. */
public interface DeletionGate {
    /** Fails with a refusal if other destinations still need records of the topic. */
    CompletableFuture<Void> beforeDeleting(RequestContext context, String topic);

    /** The same for a declared queue, whose own topic is deleted with it. */
    default CompletableFuture<Void> beforeDeleting(RequestContext context, DeclaredQueue queue) {
        return queue.getLogged().getOwnsTopic()
                ? beforeDeleting(context, queue.getLogged().getTopic())
                : CompletableFuture.completedFuture(null);
    }
}
