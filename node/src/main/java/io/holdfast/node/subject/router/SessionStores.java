package io.holdfast.node.subject.router;

import com.google.common.base.Suppliers;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.producer.PublisherOrder;
import io.holdfast.node.log.producer.SessionWrites;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.BoundQueues.Routed;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.PublishResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the messages of one session to their durable destinations: a topic, and the bound queues. It keeps their order while some wait for
 * the node to be sure of its routes. One thread at a time calls {@link #inOrder}; any thread may call the other methods.
 */
final class SessionStores {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final SessionWrites writes;
    private final Supplier<BoundQueues.Sender> sender;
    private volatile boolean hasSender;
    private volatile CompletableFuture<?> lastBegun = DONE;

    SessionStores(Router router, SessionWrites writes) {
        this.writes = writes;
        sender = Suppliers.memoize(() -> router.queues().open());
    }

    /** Whether {@link #inOrder} would take a step at once. */
    boolean isReady(CompletableFuture<?> ready) {
        return lastBegun.isDone() && ready.isDone() && !ready.isCompletedExceptionally();
    }

    /** Takes a step when it is ready, and the earlier ones have begun. The result fails if {@code ready} or the step does. */
    <T> CompletableFuture<T> inOrder(CompletableFuture<?> ready, Supplier<CompletableFuture<T>> step) {
        CompletableFuture<CompletableFuture<T>> begun = lastBegun
                .thenCompose(earlier -> ready)
                .thenApply(ok -> step.get())
                .exceptionally(CompletableFuture::failedFuture);
        lastBegun = begun;
        return begun.thenCompose(result -> result);
    }

    /**
     * Stores a message in a topic and in its queues at the same time.
     *
     * @param stored the record with the headers of its subjects
     * @param inTopic runs when the topic has it, in the order of its partition
     * @throws Refusal if the node stops, or has no memory left
     */
    CompletableFuture<Void> toAll(
            LiveMessage message,
            @Nullable TopicRow topic,
            LogRecord stored,
            @Nullable Routed routed,
            PublisherOrder.@Nullable Ticket ticket,
            Consumer<PublishResult> inTopic) {
        if (topic == null) {
            return routed == null ? DONE : toQueues(routed);
        }
        CompletableFuture<PublishResult> result = new CompletableFuture<>();
        CompletableFuture<Void> done = result.thenAccept(known -> {
            if (known.hasError()) {
                throw Errors.refusal(known.getError());
            }
            inTopic.accept(known);
        });
        writes.add(topic, message.subject(), stored, null, null, result::complete, false, ticket);
        if (routed == null) {
            return done;
        }
        // If both fail, the refusal of the topic counts: a caller may ignore that of a queue that overflows.
        CompletableFuture<Void> queued = toQueues(routed);
        return queued.exceptionally(later -> null).thenCompose(ok -> done).thenCompose(ok -> queued);
    }

    CompletableFuture<Void> toQueues(Routed message) {
        hasSender = true;
        return sender.get().send(message);
    }

    /** Null unless the queues are behind. */
    @Nullable
    CompletableFuture<Void> pause() {
        return hasSender ? sender.get().pause() : null;
    }
}
