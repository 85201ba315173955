package io.holdfast.node.message;

import io.holdfast.consensus.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The side of a consumer that a gateway provides. Called from any thread, one call at a time; no method may block. */
public interface MessageReceiver {
    /**
     * Takes messages in the order of their queue. The first call can come before the consumer's future has completed.
     *
     * @return completes when the connection has room for more; no further message comes before that. The bodies count as memory
     *     until then, so it must also complete if the consumer or the connection ends
     */
    CompletableFuture<?> receive(List<HeldMessage> messages);

    /** The consumer has ended without its own wish: its queue or its permission is gone, or it has held a message for too long. */
    void ended(Refusal cause);
}
