package io.holdfast.protocols.nsq;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.UnsentMessages;
import io.holdfast.node.request.Errors;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The channel that a connection reads, and its messages in flight. On the event loop, except for the methods of {@link MessageReceiver}. */
final class NsqSubscription implements MessageReceiver {
    private static final int ATTEMPTS = 3;
    private static final Set<ErrorReason> ENDED = Set.of(
            ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND,
            ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
            ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND);

    private record InFlight(HeldMessage held, long sinceNanos, long untilNanos) {}

    private final CommandConnection connection;
    private final NsqGateway gateway;
    private final NsqIdentity client;
    private final Consumer<NsqError> fail;
    private final Credit ready = new Credit(0);
    private final Map<String, InFlight> inFlight = new HashMap<>();
    private final CompletableFuture<BrokerSession> session;
    private boolean isClosing;
    private long delivered;
    private long finished;
    private long requeued;

    /** Of the channel; 0 until it exists. Set by the thread that has created it. */
    private volatile long groupId;

    NsqSubscription(CommandConnection connection, NsqGateway gateway, NsqIdentity client, Consumer<NsqError> fail) {
        this.connection = connection;
        this.gateway = gateway;
        this.client = client;
        this.fail = fail;
        session = gateway.broker.open(connection::context, DeclaredNames.ROOT, this::ended);
        gateway.metrics.consumers().inc();
    }

    CompletableFuture<?> start(String topic, String channel) {
        return session.thenComposeAsync(
                opened -> isClosing
                        ? CompletableFuture.completedFuture(null)
                        : consume(opened.newChannel(connection.consumers()), topic, channel, ATTEMPTS),
                connection.loop());
    }

    /** An ephemeral channel and its topic can end between the two steps, with their last reader. */
    private CompletableFuture<QueueConsumer> consume(
            BrokerChannel from, String topic, String channel, int attemptsLeft) {
        return gateway.topics
                .createChannel(connection.context(), topic, channel)
                .thenRun(() -> groupId = gateway.topics.groupId(connection.context(), topic, channel))
                .thenCompose(ok -> from.consume(
                        topic + "::" + channel, new ConsumerOptions(client.name(), false, 0, List.of(ready)), this))
                .exceptionallyCompose(failure -> attemptsLeft > 1
                                && ENDED.contains(Errors.refusal(failure).reason())
                        ? consume(from, topic, channel, attemptsLeft - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    void setReady(int messages) {
        ready.limit(isClosing ? 0 : messages);
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        return CompletableFuture.runAsync(() -> UnsentMessages.send(messages, this::deliver), connection.loop())
                .thenCompose(ok -> connection.output().whenRoom());
    }

    private void deliver(HeldMessage held) {
        if (inFlight.size() >= ready.limit()) {
            held.settle(Verdict.UNSEEN);
            return;
        }
        String id = HexFormat.of().toHexDigits(held.number());
        InFlight earlier = inFlight.put(id, timed(held, System.nanoTime()));
        if (earlier != null) { // a seek has ended its lease
            earlier.held.settle(Verdict.RELEASE);
        }
        NsqFrames.deliver(id, held, connection.output());
        delivered++;
        gateway.metrics.delivered(connection, 1);
    }

    private InFlight timed(HeldMessage held, long sinceNanos) {
        long totalNanos = System.nanoTime() - sinceNanos + TimeUnit.MILLISECONDS.toNanos(client.timeoutMs());
        return new InFlight(
                held,
                sinceNanos,
                sinceNanos + Math.min(totalNanos, TimeUnit.MILLISECONDS.toNanos(NsqIdentity.TIMEOUT_MS_MAX)));
    }

    /** Handles FIN, REQ and TOUCH. An unknown message is the only error that leaves the connection open. */
    void settle(NsqCommand command) {
        String id = command.word(1);
        if (id.length() != NsqFrames.ID_CHARACTERS) {
            throw NsqError.invalid("invalid message ID");
        }
        InFlight message = inFlight.remove(id);
        if (message == null) {
            connection
                    .output()
                    .answer(NsqFrames.error(new NsqError(
                            command.name() + "_FAILED", command.name() + " " + id + " failed ID not in flight")));
            return;
        }
        switch (command.name()) {
            case "FIN" -> {
                message.held.settle(Verdict.ACCEPT);
                finished++;
            }
            case "REQ" -> {
                message.held.retryAfter(Duration.ofMillis(command.number(2, HeldMessage.DELAY_MS_MAX)));
                requeued++;
                gateway.topics.activity().add(NsqActivity.Kind.REQUEUES, groupId, 1);
            }
            default -> inFlight.put(id, timed(message.held, message.sinceNanos));
        }
    }

    void requeueOverdue(long nowNanos) {
        inFlight.values().removeIf(message -> {
            boolean isOverdue = nowNanos - message.untilNanos > 0;
            if (isOverdue) {
                message.held.settle(Verdict.REQUEUE);
                gateway.topics.activity().add(NsqActivity.Kind.TIMEOUTS, groupId, 1);
            }
            return isOverdue;
        });
    }

    @Override
    public void ended(Refusal cause) {
        connection.execute(() -> fail.accept(NsqError.of("SUB", cause)));
    }

    NsqClient.Reading describe() {
        return new NsqClient.Reading(
                groupId,
                isClosing ? NsqClient.State.CLOSING : NsqClient.State.SUBSCRIBED,
                ready.limit(),
                inFlight.size(),
                delivered,
                finished,
                requeued);
    }

    /** The client gets no further message, and can still settle the others. */
    void stop() {
        isClosing = true;
        setReady(0);
    }

    void close() {
        stop();
        gateway.metrics.consumers().dec();
        session.thenAccept(BrokerSession::close);
    }
}
