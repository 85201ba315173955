package io.holdfast.node.broker;

import io.holdfast.node.exchange.TopologySession;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueStatus;
import java.util.concurrent.CompletableFuture;

/** What gateways see of a {@link TopologySession}. */
final class SessionDeclarations implements Declarations {
    private final TopologySession session;

    SessionDeclarations(TopologySession session) {
        this.session = session;
    }

    @Override
    public CompletableFuture<Void> declareExchange(Exchange exchange) {
        return done(session.declareExchange(exchange));
    }

    @Override
    public CompletableFuture<Void> checkExchange(String name) {
        return done(session.checkExchange(name));
    }

    @Override
    public CompletableFuture<Void> deleteExchange(String name, boolean ifUnused) {
        return done(session.deleteExchange(name, ifUnused));
    }

    @Override
    public CompletableFuture<Declared> declareQueue(QueueDeclaration declaration) {
        return session.declareQueue(declaration).thenApply(SessionDeclarations::declared);
    }

    @Override
    public CompletableFuture<Declared> checkQueue(String name) {
        return session.checkQueue(name).thenApply(SessionDeclarations::declared);
    }

    @Override
    public CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty) {
        return session.deleteQueue(name, ifUnused, ifEmpty);
    }

    @Override
    public CompletableFuture<Long> purgeQueue(String name) {
        return session.purgeQueue(name);
    }

    @Override
    public CompletableFuture<Void> bind(Binding binding) {
        return done(session.bind(binding));
    }

    @Override
    public CompletableFuture<Void> unbind(Binding binding) {
        return done(session.unbind(binding));
    }

    private static Declared declared(QueueStatus status) {
        return new Declared(status.getQueue().getDeclaration().getName(), status.getCounts());
    }

    private static CompletableFuture<Void> done(CompletableFuture<?> work) {
        return CompletableFuture.allOf(work);
    }
}
