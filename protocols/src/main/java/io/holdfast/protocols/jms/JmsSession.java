package io.holdfast.protocols.jms;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.message.ContentMemory;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.v1.ErrorReason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one connection of JMS has at the broker. On the event loop. Futures complete on any thread, and fail with a {@link Refusal}. */
public final class JmsSession {

    final CommandConnection connection;
    final GatewayMetrics metrics;
    final BrokerChannel channel;
    final ContentMemory.Share memory;
    final String clientId;
    final Set<JmsConsumer> consumers = new HashSet<>();
    private final BrokerSession broker;
    private final String user;
    private final JmsDeclarations declarations;
    private final Set<CompletableFuture<?>> commits = ConcurrentHashMap.newKeySet();
    private boolean isClosed;

    private JmsSession(CommandConnection connection, JmsContext shared, BrokerSession broker, String clientId) {
        this.connection = connection;
        this.broker = broker;
        this.clientId = clientId;
        user = connection.context().principal().toString();
        metrics = shared.metrics();
        channel = broker.newChannel(connection.consumers());
        memory = shared.memory().newShare(connection.socket()::owner);
        declarations = new JmsDeclarations(broker, channel, shared.gateway().catalog());
        connection.socket().closed().thenRunAsync(this::close, connection.loop());
    }

    /** Completes on the event loop, where {@code revoked} runs too. */
    public static CompletableFuture<JmsSession> open(
            CommandConnection connection,
            JmsContext shared,
            String namespace,
            String clientId,
            Consumer<Refusal> revoked) {
        return shared.broker()
                .open(connection::context, namespace, why -> connection.execute(() -> revoked.accept(why)))
                .thenApplyAsync(broker -> new JmsSession(connection, shared, broker, clientId), connection.loop());
    }

    public JmsDeclarations declarations() {
        return declarations;
    }

    public String clientId() {
        return clientId;
    }

    /**
     * Only while the protocol handles a command. Completes when the message is stored, or is a part of the transaction, of
     * which the call must be a {@link JmsTransaction#step}.
     *
     * @param sendId the same if the client repeats this send after a failover, and never for another send; null if it has none. A transaction
     *     needs none: its messages are not stored before the commit, which no client repeats
     * @return false if an address of RabbitMQ leads to no queue
     */
    public CompletableFuture<Boolean> send(
            JmsDestination to,
            JmsMessage.Builder content,
            @Nullable String sendId,
            @Nullable JmsTransaction transaction) {
        BrokerMessage message = content.build(to, clientId);
        long bytes = content.heapBytes();
        CompletableFuture<Void> ready = declarations.prepare(to);
        Function<Void, CompletableFuture<Boolean>> publish = ok -> publish(to, message, bytes, sendId, transaction);
        CompletableFuture<CompletableFuture<Boolean>> begun =
                ready.isDone() ? ready.thenApply(publish) : ready.thenApplyAsync(publish, connection.loop());
        CompletableFuture<Boolean> stored = begun.thenCompose(Function.identity());

        connection.holdUntil(stored, bytes);
        CompletableFuture<?> pause = begun.isDone() ? channel.pause() : begun;
        if (pause != null) {
            connection.pauseUntil(pause);
        }
        return stored;
    }

    private CompletableFuture<Boolean> publish(
            JmsDestination to,
            BrokerMessage message,
            long bytes,
            @Nullable String sendId,
            @Nullable JmsTransaction transaction) {
        metrics.published(connection, 1);
        if (isClosed) {
            throw Refusal.invalid("connect again: the connection is closed");
        }
        if (transaction != null) {
            transaction.add(message, bytes);
            return CompletableFuture.completedFuture(true);
        }
        return channel.publish(message, sendId == null ? null : user + "\n" + sendId)
                .thenApply(result -> switch (result) {
                    case STORED -> true;
                    case UNROUTED -> {
                        if (to.kind() != JmsDestination.Kind.EXCHANGE && !to.isTopic()) {
                            throw JmsDeclarations.missing(to);
                        }
                        yield to.kind() != JmsDestination.Kind.EXCHANGE;
                    }
                    case REJECTED, NOT_STORED ->
                        throw Refusal.of(
                                        ErrorReason.ERROR_REASON_TOPIC_FULL,
                                        "send the message again later: a queue of '" + to.name()
                                                + "' is full, or has not confirmed it in time")
                                .withUnknownOutcome();
                });
    }

    /** Each commit has a channel of its own, so that the sessions of a connection do not wait for each other. */
    CompletableFuture<List<Published>> commit(List<BrokerMessage> messages, List<HeldMessage> accepted) {
        BrokerChannel own = broker.newChannel(connection.consumers());
        CompletableFuture<Void> pause = own.pause();
        CompletableFuture<List<Published>> committed = pause == null
                ? own.commit(messages, accepted)
                : pause.thenCompose(ok -> own.commit(messages, accepted));
        commits.add(committed);
        return committed.whenComplete((results, failure) -> {
            commits.remove(committed);
            own.close();
        });
    }

    /** Completes when the messages and settlements so far have taken effect. It never fails. */
    public CompletableFuture<Void> synced() {
        return channel.synced();
    }

    /** Returns the unsettled messages to their queues, and frees the client id. It never fails. */
    public CompletableFuture<Void> close() {
        isClosed = true;
        List.copyOf(consumers).forEach(JmsConsumer::close);
        return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new))
                .exceptionally(toldToItsClient -> null)
                .thenComposeAsync(
                        ok -> {
                            memory.releaseAll();
                            return broker.close();
                        },
                        connection.loop());
    }

    /** Whether another node could do what has failed. */
    public static boolean isOfThisNode(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                && refusal.cure() != Cure.NOBODY
                && refusal.reason() != ErrorReason.ERROR_REASON_OVERLOADED;
    }
}
