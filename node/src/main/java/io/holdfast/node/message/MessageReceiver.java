package io.holdfast.node.message;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Binding;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The callbacks through which a gateway gets the messages of a consumer. Called from any thread, one call at a time; no method may block. */
public interface MessageReceiver {
    /**
     * Takes messages in the order of their queue. The first call can come before the consumer's future has completed.
     *
     * @return completes when the connection has room for more; no further message comes before that. The bodies count as memory
     *     until then, so it must also complete if the consumer or the connection ends
     */
    CompletableFuture<?> receive(List<HeldMessage> messages);

    /** The binding that the client has subscribed to, if the queue only serves that. The consumer ends when its user may no longer read it. */
    default @Nullable Binding subscribedTo() {
        return null;
    }

    /**
     * Tells a consumer with {@link PartitionTerms} in an exclusive group whether it is the active one: after its admission, and at each change.
     * The next consumer gets nothing until this one has settled or released its messages.
     */
    default void activeChanged(boolean isActive) {}

    /** The consumer has ended without its own wish: its queue or its permission is gone, or it has held a message for too long. */
    void ended(Refusal cause);
}
