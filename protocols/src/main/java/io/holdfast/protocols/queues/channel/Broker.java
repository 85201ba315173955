package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.Router;
import io.holdfast.protocols.queues.exchange.ExchangeServices;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.protocols.queues.exchange.route.RoutingTable;
import io.holdfast.protocols.queues.temporary.TemporaryQueues;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ErrorReason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens the sessions of the protocols that use exchanges and declared queues. A node has one broker. It stores nothing itself. Any thread.
 */
public final class Broker implements BrokerSession.Opener, AutoCloseable {

    private static final long PERIOD_MS = 5_000;

    private static final long DRAIN_SECONDS_MAX = 5;

    final BrokerContext parts;
    final NodeConsumers consumers;

    private final NodeContext node;
    private final Topology topology;
    private final ExchangeServices exchanges;
    private final RoutingTable routes;

    private final Set<ConnectionSession> sessions = ConcurrentHashMap.newKeySet();
    private final RepeatedTask periods;
    private final Topology.Listener listener = new Topology.Listener() {
        @Override
        public void removed(Namespace namespace) {
            node.executor().execute(() -> sessions.forEach(Broker.this::check));
        }
    };

    /** The features below the broker that hold its declarations and its messages. */
    public record Queues(
            Topology topology,
            ExchangeServices exchanges,
            TemporaryQueues temporaries,
            NodeConsumers consumers,
            DeadLetterPublisher deadLetters) {}

    public Broker(NodeContext node, Queues queues, Router router, LiveBus bus, ApiCalls calls) {
        this.node = node;
        topology = queues.topology;
        exchanges = queues.exchanges;
        consumers = queues.consumers;
        routes = new RoutingTable(name -> queues.topology.view().get(name));
        parts = new BrokerContext(
                node,
                topology,
                router,
                bus,
                queues.temporaries,
                new CopyRouter(node.state(), routes, queues.deadLetters),
                new NodeTransactions(node, calls, Timer.of(node.timer(), node.executor())),
                new BrokerMetrics(node.metrics().registry()));
        queues.deadLetters.start(parts);
        exchanges.serve(new PublishOperation(parts));
        topology.listen(listener);
        periods = new RepeatedTask(this::nextPeriod, PERIOD_MS, node.executor(), node.timer());
    }

    @Override
    public CompletableFuture<BrokerSession> open(
            Supplier<RequestContext> contexts, String namespace, Consumer<Refusal> revoked) {
        return CompletableFuture.completedFuture(contexts)
                .thenCompose(source -> {
                    node.access().checkKnown(source.get().caller());
                    // A node that has just started must not open a namespace that was deleted meanwhile.
                    return parts.router().recentMetadata().ensure();
                })
                .thenCompose(ok -> topology.findNamespace(DeclaredNames.namespace(namespace)))
                .thenApply(found -> {
                    ConnectionSession session = new ConnectionSession(
                            this, found, contexts, exchanges.open(contexts, found.name()), revoked);
                    sessions.add(session);
                    node.access().openCalls().add(session);
                    return session;
                });
    }

    /** For the relay, which sends copies as a publisher does. */
    public BrokerContext parts() {
        return parts;
    }

    void forget(ConnectionSession session) {
        sessions.remove(session);
        node.access().openCalls().remove(session);
    }

    private void nextPeriod() {
        routes.forgetRemoved();
        sessions.forEach(this::check);
    }

    private void check(ConnectionSession session) {
        Namespace now = topology.view().get(session.namespace);
        if (now == null || now.id() != session.namespaceId) {
            session.revoke(Refusal.of(
                    ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND,
                    "the namespace (virtual host) '" + session.namespace + "' was deleted"));
        }
    }

    /** Refuses new commits, and blocks for at most 5 s until the running ones have ended. An open transaction would hold its queues. */
    public void drain() {
        parts.transactions()
                .drain()
                .completeOnTimeout(null, DRAIN_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        periods.close();

        topology.unlisten(listener);
    }
}
