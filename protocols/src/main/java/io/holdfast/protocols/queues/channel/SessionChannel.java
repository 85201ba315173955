package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Start;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Combines the publisher and the consumers of an AMQP or STOMP channel. Direct replies and commits need both. */
final class SessionChannel implements BrokerChannel {
    private final BrokerContext parts;
    private final ChannelPublisher publisher;
    private final ChannelConsumers consumers;
    private final Consumer<SessionChannel> onClosed;
    private volatile @Nullable ReplyConsumer replies;
    /** The commits so far, until their messages are settled. It never fails. */
    private volatile CompletableFuture<?> committed = CompletableFuture.completedFuture(null);

    private @Nullable CompletableFuture<Void> closed;

    SessionChannel(
            BrokerContext parts,
            ChannelPublisher publisher,
            ChannelConsumers consumers,
            Consumer<SessionChannel> onClosed) {
        this.parts = parts;
        this.publisher = publisher;
        this.consumers = consumers;
        this.onClosed = onClosed;
    }

    @Override
    public CompletableFuture<Published> publish(BrokerMessage message, @Nullable String sendId) {
        try {
            return publisher
                    .publish(withReplyAddress(message), sendId)
                    .thenApply(PublishOutcome::checkWritable)
                    .thenApply(parts.metrics()::published);
        } catch (Refusal refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private BrokerMessage withReplyAddress(BrokerMessage message) {
        if (!DIRECT_REPLY.equals(message.properties().text(MessageProperty.REPLY_TO))) {
            return message;
        }
        ReplyConsumer consumer = replies;
        if (consumer == null || consumer.isCancelled()) {
            throw Refusal.invalid(
                    "fast reply consumer does not exist: consume from " + DIRECT_REPLY + " on this channel first");
        }
        return message.withProperties(message.properties().with(MessageProperty.REPLY_TO, consumer.address));
    }

    @Override
    public @Nullable CompletableFuture<Void> pause() {
        return publisher.pause();
    }

    @Override
    public CompletableFuture<Void> synced() {
        return CompletableFuture.allOf(publisher.stored(), committed.thenCompose(ok -> consumers.synced()));
    }

    @Override
    public CompletableFuture<QueueConsumer> consume(String queue, ConsumerOptions options, MessageReceiver receiver) {
        if (!queue.equals(DIRECT_REPLY)) {
            return consumers.consume(queue, options, receiver);
        }
        try {
            return consumeReplies(receiver);
        } catch (Refusal refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private CompletableFuture<QueueConsumer> consumeReplies(MessageReceiver receiver) {
        ReplyConsumer earlier = replies;
        if (earlier != null && !earlier.isCancelled()) {
            throw Refusal.invalid("reply consumer already set: a channel has one consumer of " + DIRECT_REPLY);
        }
        ReplyConsumer consumer =
                new ReplyConsumer(parts.bus(), receiver, parts.node().executor());
        replies = consumer;
        CompletableFuture<Void> announced = parts.bus().announced();
        publisher.await(announced);
        return announced.thenApply(ok -> consumer);
    }

    @Override
    public CompletableFuture<Optional<GetResult>> get(String queue) {
        return consumers.get(queue);
    }

    @Override
    public CompletableFuture<Void> accept(String queue, int partition, List<Long> offsets, boolean isCumulative) {
        return consumers.accept(queue, partition, offsets, isCumulative);
    }

    @Override
    public CompletableFuture<?> include(String queue, int partition, Start from) {
        return consumers.include(queue, partition, from);
    }

    @Override
    public CompletableFuture<?> exclude(String queue, int partition, int consumersMax) {
        return consumers.exclude(queue, partition, consumersMax);
    }

    @Override
    public CompletableFuture<?> checkMayConsume(String queue) {
        return consumers.checkMayConsume(queue);
    }

    @Override
    public CompletableFuture<?> checkMayBrowse(String queue) {
        return consumers.checkMayBrowse(queue);
    }

    @Override
    public CompletableFuture<BrowsedPage> browse(RequestContext context, String queue, String token, int messagesMax) {
        return consumers.browse(context, queue, token, messagesMax);
    }

    @Override
    public CompletableFuture<List<Published>> commit(List<BrokerMessage> messages, List<HeldMessage> accepted) {
        List<HeldMessage> held = List.copyOf(accepted);
        CompletableFuture<List<Published>> result = CompletableFuture.completedFuture(messages)
                .thenCompose(all -> publisher.commit(
                        all.stream().map(this::withReplyAddress).toList(), held))
                .whenComplete((outcomes, failure) -> {
                    (failure == null ? parts.metrics().commits : parts.metrics().failedCommits).inc();
                    held.forEach(message -> message.settle(failure == null ? Verdict.ACCEPT : Verdict.RELEASE));
                })
                .thenApply(outcomes -> outcomes.stream()
                        .map(PublishOutcome::checkWritable)
                        .map(parts.metrics()::published)
                        .toList());
        committed = CompletableFuture.allOf(committed, result.exceptionally(failure -> List.of()));
        return result;
    }

    @Override
    public synchronized CompletableFuture<Void> close() {
        if (closed == null) {
            ReplyConsumer consumer = replies;
            // A release must not overtake the commit that accepts the message.
            CompletableFuture<Void> released = committed.thenCompose(ok -> consumers.close());
            closed = CompletableFuture.allOf(
                            consumer == null ? released : consumer.cancel(), released, publisher.stored())
                    .thenRun(() -> onClosed.accept(this));
        }
        return closed;
    }
}
