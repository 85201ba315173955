package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.DeclaredView;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.queues.exchange.TopologySession;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The channels and the exclusive queues of one AMQP or STOMP connection. */
final class ConnectionSession implements BrokerSession, OpenCall {
    /** Without a majority, no queue can be deleted. The deletion goes on after this time. */
    private static final long DELETION_SECONDS_MAX = 5;

    final String namespace;
    final long namespaceId;

    private final Broker broker;
    private final Supplier<RequestContext> contexts;
    private final TopologySession topology;
    private final BrokerDeclarations declarations;
    private final Consumer<Refusal> revoked;
    private final Set<SessionChannel> channels = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private @Nullable CompletableFuture<Void> closed;

    ConnectionSession(
            Broker broker,
            Namespace namespace,
            Supplier<RequestContext> contexts,
            TopologySession topology,
            Consumer<Refusal> revoked) {
        this.broker = broker;
        this.namespace = namespace.name();
        this.namespaceId = namespace.id();
        this.contexts = contexts;
        this.topology = topology;
        this.revoked = revoked;
        contexts.get().client().setSession(namespace.name(), channels::size);
        declarations = new SessionDeclarations(topology, broker.parts.bus());
    }

    @Override
    public BrokerDeclarations declarations() {
        return declarations;
    }

    @Override
    public DeclaredView view() {
        return new SessionView(broker.parts.topology(), broker.parts.node().access(), contexts, namespace);
    }

    @Override
    public BrokerChannel newChannel(ConsumerConnection connection) {
        SessionChannel channel = new SessionChannel(
                broker.parts,
                new ChannelPublisher(broker.parts, contexts, namespace, false),
                broker.consumers.newChannel(connection, contexts, topology::findToConsume),
                channels::remove);
        channels.add(channel);
        return channel;
    }

    @Override
    public void checkAgain() {
        try {
            broker.parts.node().access().checkKnown(contexts.get().caller());
        } catch (Refusal unknown) {
            revoke(unknown);
        }
    }

    /** Tells the owner once, unless it has closed the session. */
    void revoke(Refusal cause) {
        if (hasEnded.compareAndSet(false, true)) {
            revoked.accept(cause);
        }
    }

    @Override
    public synchronized CompletableFuture<Void> close() {
        if (closed == null) {
            hasEnded.set(true);
            broker.forget(this);
            CompletableFuture<Void> channelsClosed = CompletableFuture.allOf(
                    channels.stream().map(SessionChannel::close).toArray(CompletableFuture[]::new));
            closed = CompletableFuture.allOf(
                    channelsClosed,
                    topology.close().copy().completeOnTimeout(null, DELETION_SECONDS_MAX, TimeUnit.SECONDS));
        }
        return closed;
    }
}
