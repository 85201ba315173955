package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.AutoAck;
import io.holdfast.node.gateway.BrowsingConsumer;
import io.holdfast.node.gateway.OutgoingBytes;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.UnsentMessages;
import io.holdfast.protocols.rabbitmq.stomp.SubscribeHeaders.AckMode;
import io.holdfast.v1.Binding;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Sends the messages of one queue as STOMP's MESSAGE frames. On the event loop, except for the methods of {@link MessageReceiver}. */
final class StompSubscription implements MessageReceiver {
    final SubscribeHeaders asked;
    final String queue;

    private final StompContext context;
    private final BiConsumer<StompSubscription, Refusal> onEnded;
    private final UnackedMessages.@Nullable Line line;
    /** Clients expect the RECEIPT for SUBSCRIBE before the first message. */
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();

    private @Nullable QueueConsumer consumer;
    /** The broker waits for it. A closed connection runs no task that could complete it. */
    private volatile CompletableFuture<Void> received = StompReplyQueue.DONE;

    private volatile boolean isStopped;

    /** @param onEnded learns that the broker has ended the subscription */
    StompSubscription(
            StompContext context,
            SubscribeHeaders asked,
            String queue,
            BiConsumer<StompSubscription, Refusal> onEnded) {
        this.context = context;
        this.asked = asked;
        this.queue = queue;
        this.onEnded = onEnded;
        this.line = asked.mode() == AckMode.CUMULATIVE ? new UnackedMessages.Line() : null;
    }

    CompletableFuture<Void> start() {
        return (asked.isBrowser()
                        ? CompletableFuture.completedFuture(browse())
                        : context.channel().consume(queue, asked.options(), this))
                .thenAcceptAsync(
                        started -> {
                            consumer = started;
                            context.replyQueue().then(() -> confirmed.complete(null));
                        },
                        context);
    }

    /** As in ActiveMQ, an empty message follows the last one. */
    private QueueConsumer browse() {
        QueueConsumer browser =
                new BrowsingConsumer(context.connection(), context.channel(), queue, asked.options(), this);
        browser.drained().runAfterBothAsync(confirmed, this::sendEndOfBrowser, context);
        return browser;
    }

    private void sendEndOfBrowser() {
        if (!isStopped) {
            context.connection()
                    .output()
                    .answer(new StompFrameWriter("MESSAGE", context.replyQueue().version())
                            .header("subscription", asked.options().name())
                            .header("destination", asked.destination().text())
                            .header("message-id", "0")
                            .header("browser", "end")
                            .end());
        }
    }

    @Override
    public @Nullable Binding subscribedTo() {
        return asked.destination().exchange().isEmpty()
                ? null
                : asked.destination().binding(queue);
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        received = done;
        if (isStopped) {
            done.complete(null);
        }
        confirmed.thenRunAsync(() -> deliver(messages, done), context);
        return done;
    }

    private void deliver(List<HeldMessage> messages, CompletableFuture<Void> done) {
        if (isStopped) {
            messages.forEach(held -> held.settle(Verdict.RELEASE));
            return;
        }
        OutgoingBytes output = context.connection().output();
        int count = UnsentMessages.send(messages, held -> send(held, output));
        context.metrics().delivered(context.connection(), count);
        output.whenRoom().thenRun(() -> done.complete(null));
    }

    private void send(HeldMessage held, OutgoingBytes output) {
        BrokerMessage message = held.message();
        held.passedOn();
        StompVersion version = context.replyQueue().version();
        boolean needsAck = asked.mode() != AckMode.AUTO;
        String id = needsAck
                ? context.unsettled().add(held, line)
                : context.unsettled().nextId();
        StompFrameWriter frame = new StompFrameWriter("MESSAGE", version);
        String subscription = asked.id();
        if (subscription != null) {
            frame.header("subscription", subscription);
        }
        frame.header("destination", asked.destination().shownFor(message))
                .header("message-id", id)
                .header("redelivered", Boolean.toString(held.deliveryCount() > 1));
        if (needsAck && version == StompVersion.V1_2) {
            frame.header("ack", id);
        }
        MessageHeaders.write(message, frame);
        frame.deliver(message.body(), output);
        if (!needsAck) {
            AutoAck.settle(held, message.body().size(), output);
        }
    }

    @Override
    public void ended(Refusal cause) {
        confirmed.thenRunAsync(() -> onEnded.accept(this, cause), context);
    }

    /** Sends no further message. Those that are on their way go back to the queue. */
    CompletableFuture<Void> cancel() {
        CompletableFuture<Void> cancelled = consumer == null ? StompReplyQueue.DONE : consumer.cancel();
        isStopped = true;
        CompletableFuture<Void> last = received;
        context.connection().output().whenRoom().thenRun(() -> last.complete(null));
        return cancelled;
    }
}
