package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.protocols.queues.exchange.TopologySession;
import io.holdfast.record.QueuePurpose;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Adapts a {@link TopologySession} for the AMQP and STOMP gateways. To them, the address of a direct reply is a queue too. */
final class SessionDeclarations implements BrokerDeclarations {
    private final TopologySession session;
    private final LiveBus bus;

    SessionDeclarations(TopologySession session, LiveBus bus) {
        this.session = session;
        this.bus = bus;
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
    public CompletableFuture<Declared> declareQueue(QueueDeclaration declaration, QueuePurpose purpose) {
        return ReplyAddresses.isDirect(declaration.getName())
                ? checkReplies(declaration.getName())
                : session.declareQueue(declaration, purpose).thenApply(SessionDeclarations::declared);
    }

    @Override
    public CompletableFuture<Declared> checkQueue(String name) {
        return ReplyAddresses.isDirect(name)
                ? checkReplies(name)
                : session.checkQueue(name).thenApply(SessionDeclarations::declared);
    }

    /** Tells a server whether its caller still waits. */
    private CompletableFuture<Declared> checkReplies(String address) {
        Subject inbox = ReplyAddresses.inbox(address);
        if (address.equals(BrokerChannel.DIRECT_REPLY) || (inbox != null && bus.hasSubscriber(inbox))) {
            return CompletableFuture.completedFuture(new Declared(
                    address, QueueCounts.newBuilder().setConsumers(1).build()));
        }
        return CompletableFuture.failedFuture(Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND,
                "no consumer waits for replies at '" + address + "'",
                Map.of("queue", address)));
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
    public CompletableFuture<Void> checkMayBind(Binding binding) {
        return session.checkMayBind(binding);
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
