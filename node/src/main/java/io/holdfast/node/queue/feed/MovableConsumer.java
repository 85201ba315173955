package io.holdfast.node.queue.feed;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.PartitionTerms;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.QueueOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A consumer of a logged queue. It shares a feed with the other consumers of its node, until the leader finds sticky keys. It then moves to
 * a feed of its own, because the leader gives keys to members. Any thread.
 */
final class MovableConsumer implements QueueConsumer, MessageReceiver {
    /** Starts the consumer in a shared feed, or in a new one. */
    interface Feeds {
        CompletableFuture<QueueConsumer> consume(boolean isSticky, ConsumerOptions options, MessageReceiver receiver);
    }

    private final Feeds feeds;
    private final ConsumerOptions options;
    private final MessageReceiver receiver;
    private CompletableFuture<QueueConsumer> current = new CompletableFuture<>();
    private boolean staysInFeed;

    MovableConsumer(Feeds feeds, ConsumerOptions options, MessageReceiver receiver) {
        this.feeds = feeds;
        this.options = options;
        this.receiver = receiver;
    }

    synchronized CompletableFuture<QueueConsumer> start() {
        PartitionTerms bound = options.bound();
        current = feeds.consume(bound != null && bound.order() == QueueOrder.QUEUE_ORDER_STICKY, options, this);
        return current.thenApply(admitted -> this);
    }

    /** It joins before it leaves, so the queue always has a consumer. It takes nothing until the shared feed has given its records back. */
    synchronized void move() {
        if (staysInFeed) {
            return;
        }
        staysInFeed = true;
        Credit gate = new Credit(0);
        ConsumerOptions gated = new ConsumerOptions(
                options.name(),
                false,
                options.priority(),
                Stream.concat(options.credits().stream(), Stream.of(gate)).toList(),
                options.selector(),
                false,
                options.bound());
        current = current.thenCompose(shared -> FutureFailures.caught(() -> feeds.consume(true, gated, receiver))
                .handle((own, failure) -> shared.cancel().thenApply(left -> {
                    if (failure != null) {
                        receiver.ended(Errors.refusal(failure));
                        return shared;
                    }
                    gate.limit(Credit.UNLIMITED);
                    return own;
                }))
                .thenCompose(Function.identity()));
    }

    private synchronized CompletableFuture<QueueConsumer> current() {
        return current;
    }

    @Override
    public synchronized CompletableFuture<Void> cancel() {
        staysInFeed = true;
        return current.thenCompose(QueueConsumer::cancel);
    }

    @Override
    public CompletableFuture<Void> drained() {
        CompletableFuture<QueueConsumer> asked = current();
        return asked.thenCompose(QueueConsumer::drained)
                .thenCompose(ok -> asked.equals(current()) ? CompletableFuture.completedFuture(null) : drained());
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        return receiver.receive(messages);
    }

    @Override
    public void activeChanged(boolean isActive) {
        receiver.activeChanged(isActive);
    }

    @Override
    public void ended(Refusal cause) {
        receiver.ended(cause);
    }
}
