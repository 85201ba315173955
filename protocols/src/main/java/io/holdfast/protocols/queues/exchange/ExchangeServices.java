package io.holdfast.protocols.queues.exchange;

import io.holdfast.node.message.QueueReader;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.PublishToExchangeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Lets AMQP, STOMP and the API change the {@link Topology}, and deletes queues at the end of their lifetime. Any thread. */
public final class ExchangeServices implements AutoCloseable {
    private final NodeContext node;
    private final Topology topology;
    private final NamespaceChanges namespaces;
    private final ExchangeChanges exchanges;
    private final QueueChanges queues;
    private final QueueLifetimes lifetimes;

    /** @param expire closes a logged queue that was unused for so long, or tells the time that it has left */
    public ExchangeServices(
            NodeContext node,
            Topology topology,
            QueueReader logged,
            QueueReader temporary,
            BiFunction<DeclaredQueue, Duration, CompletableFuture<Duration>> expire) {
        this.node = node;
        this.topology = topology;
        this.namespaces = new NamespaceChanges(node, topology);
        this.exchanges = new ExchangeChanges(node, topology);
        this.queues = new QueueChanges(node, topology, logged, temporary);
        this.lifetimes = new QueueLifetimes(node, topology, expire);
    }

    /**
     * Adds ExchangeService to the API.
     *
     * @param publish checks its permissions itself
     */
    public void serve(Operation<PublishToExchangeRequest, PublishToExchangeResponse> publish) {
        node.api().add(new ExchangeOperations(node, topology, namespaces, exchanges, queues).service(publish));
    }

    /**
     * The session of a connection. Its owner must close it. Any known user may have one: each call checks its own permissions.
     *
     * @param namespace as {@link Topology#findNamespace} has found it
     */
    public TopologySession open(Supplier<RequestContext> contexts, String namespace) {
        return new TopologySession(
                exchanges,
                queues,
                lifetimes,
                contexts,
                namespace,
                topology.hosts().connect());
    }

    @Override
    public void close() {
        lifetimes.close();
    }
}
