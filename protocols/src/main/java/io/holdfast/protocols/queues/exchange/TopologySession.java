package io.holdfast.protocols.queues.exchange;

import io.holdfast.node.request.RequestContext;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Action;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Declares and deletes exchanges, queues and bindings for one AMQP or STOMP connection. It owns the connection's exclusive queues. Each call
 * checks the permissions, and fails its future instead of throwing. Any thread; no method blocks.
 */
public final class TopologySession {
    private final ExchangeChanges exchanges;
    private final QueueChanges queues;
    private final QueueLifetimes lifetimes;
    private final Supplier<RequestContext> contexts;
    private final String namespace;
    private final long connection;

    TopologySession(
            ExchangeChanges exchanges,
            QueueChanges queues,
            QueueLifetimes lifetimes,
            Supplier<RequestContext> contexts,
            String namespace,
            long connection) {
        this.exchanges = exchanges;
        this.queues = queues;
        this.lifetimes = lifetimes;
        this.contexts = contexts;
        this.namespace = namespace;
        this.connection = connection;
    }

    private <T> CompletableFuture<T> call(Function<RequestContext, CompletableFuture<T>> work) {
        return CompletableFuture.completedFuture(contexts).thenCompose(source -> work.apply(source.get()));
    }

    public CompletableFuture<Exchange> declareExchange(Exchange exchange) {
        return call(context -> exchanges.declare(
                context, exchange.toBuilder().setNamespace(namespace).build(), false));
    }

    public CompletableFuture<Exchange> checkExchange(String name) {
        return call(context -> exchanges.get(context, namespace, name));
    }

    public CompletableFuture<?> deleteExchange(String name, boolean ifUnused) {
        return call(context -> exchanges.delete(context, namespace, name, ifUnused, false));
    }

    public CompletableFuture<QueueStatus> declareQueue(QueueDeclaration declaration, QueuePurpose purpose) {
        DeclareQueueRequest request = DeclareQueueRequest.newBuilder()
                .setDeclaration(declaration.toBuilder().setNamespace(namespace))
                .build();
        return call(context -> queues.declare(context, request, purpose, connection));
    }

    /** Counts as a use of the queue. */
    public CompletableFuture<QueueStatus> checkQueue(String name) {
        return call(context -> queues.check(context, namespace, name, connection));
    }

    /**
     * The queue, or the group {@code topic::group}, if the connection may take its messages. Fails with QUEUE_NOT_FOUND, QUEUE_LOCKED or
     * PERMISSION_DENIED. It is complete at once if the queue is in this node's view.
     */
    public CompletableFuture<DeclaredQueue> findToConsume(String name) {
        return call(context -> queues.find(context, "Receive", Action.ACTION_CONSUME, namespace, name, connection));
    }

    public CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty) {
        return call(context -> queues.delete(
                context, namespace, name, new QueueChanges.Conditions(ifUnused, ifEmpty, false), connection));
    }

    public CompletableFuture<Long> purgeQueue(String name) {
        return call(context -> queues.purge(context, namespace, name, connection));
    }

    public CompletableFuture<?> bind(Binding binding) {
        return call(context -> exchanges.bind(context, here(binding), connection));
    }

    public CompletableFuture<Void> checkMayBind(Binding binding) {
        return call(context -> exchanges.checkMayBind(context, here(binding)));
    }

    public CompletableFuture<?> unbind(Binding binding) {
        return call(context -> exchanges.unbind(context, here(binding), connection));
    }

    private Binding here(Binding binding) {
        return binding.toBuilder().setNamespace(namespace).build();
    }

    /** Completes when the exclusive queues are gone on all reachable nodes; without a majority, that can take any time. It never fails. */
    public CompletableFuture<Void> close() {
        return lifetimes.disconnect(connection);
    }
}
