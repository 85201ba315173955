package io.holdfast.node.admin;

import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;

/** What a request must pass before it deletes a topic, in any protocol. Any thread. */
public interface DeletionGate {
    /** Fails with a refusal if other destinations still need records of the topic. */
    CompletableFuture<Void> beforeDeleting(RequestContext context, String topic);
}
