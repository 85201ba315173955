package io.holdfast.protocols.jms;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.message.ActiveMqQueues;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.DeclaredView;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.protocols.jms.JmsDestination.Kind;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.QueuePurpose;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Declares the queues and bindings that the destinations and subscriptions of one connection stand for. Any thread. */
public final class JmsDeclarations {

    private static final String CLIENT_PREFIX = "jms-client:";

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final BrokerDeclarations broker;
    private final BrokerChannel channel;
    private final DeclaredView view;
    private final Catalog catalog;

    JmsDeclarations(BrokerSession session, BrokerChannel channel, Catalog catalog) {
        this.channel = channel;
        broker = session.declarations();
        view = session.view();
        this.catalog = catalog;
    }

    /** Fails with QUEUE_LOCKED while another connection has the id. One that a library has generated is unique already. */
    public CompletableFuture<Void> claimClientId(String id) {
        return id.isEmpty() || id.startsWith("ID:")
                ? DONE
                : declare(exclusive(DeclaredNames.fitting(CLIENT_PREFIX + id)), QueuePurpose.QUEUE);
    }

    private static QueueDeclaration.Builder exclusive(String name) {
        return QueueDeclaration.newBuilder().setName(name).setExclusive(true);
    }

    private CompletableFuture<Void> declare(QueueDeclaration.Builder queue, QueuePurpose purpose) {
        return CompletableFuture.allOf(broker.declareQueue(queue.build(), purpose));
    }

    public CompletableFuture<Void> create(JmsDestination destination) {
        return switch (destination.kind()) {
            case TEMPORARY_QUEUE ->
                CompletableFuture.allOf(
                        ActiveMqQueues.declareTemporaryQueue(broker, view, exclusive(destination.key())));
            case TEMPORARY_TOPIC -> declare(exclusive(destination.key()), QueuePurpose.TEMPORARY_TOPIC);
            default -> prepare(destination);
        };
    }

    public CompletableFuture<?> delete(JmsDestination destination) {
        return destination.kind() == Kind.TOPIC
                ? DONE
                : broker.deleteQueue(destination.key(), !destination.isTemporary(), false);
    }

    /** Declares a queue at its first use. It is complete at once if this node knows the destination. */
    public CompletableFuture<Void> prepare(JmsDestination destination) {
        destination.check();
        String queue = destination.key();
        if (destination.kind() == Kind.TOPIC
                || destination.kind() == Kind.EXCHANGE
                || view.hasQueue(queue)
                || isReplyAddress(queue)) {
            return DONE;
        }
        if (!destination.isTemporary()) {
            return ActiveMqQueues.declareDurable(broker, view, queue, QueuePurpose.QUEUE);
        }
        return catalog.refreshed().thenRun(() -> {
            if (!view.hasQueue(queue)) {
                throw missing(destination);
            }
        });
    }

    private static boolean isReplyAddress(String queue) {
        return queue.startsWith("amq.") || queue.startsWith(Subject.INBOX + ".");
    }

    /** Fails if an address of RabbitMQ names a queue or an exchange that does not exist. */
    public CompletableFuture<?> checkExists(JmsDestination destination) {
        if (destination.kind() != Kind.EXCHANGE) {
            return prepare(destination);
        }
        return destination.isTopic()
                ? broker.checkExchange(destination.exchange())
                : view.hasQueue(destination.key()) ? DONE : broker.checkQueue(destination.key());
    }

    static Refusal missing(JmsDestination destination) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND,
                "use another destination: '" + destination.name() + "' does not exist, or was deleted");
    }

    /** Returns the queue that a consumer reads. The selector of a topic becomes part of its binding. */
    CompletableFuture<String> queueOf(
            JmsDestination destination, MessageSelector selector, @Nullable JmsSubscription subscription) {
        if (!destination.isTopic()) {
            JmsDestination virtual = destination.virtualTopic();
            return prepare(destination)
                    .thenCompose(ok -> virtual == null
                            ? DONE
                            : channel.checkMayConsume(destination.key())
                                    .thenCompose(allowed -> broker.bind(virtual.binding(destination.key()))))
                    .thenApply(ok -> destination.key());
        }
        destination.check();
        // Only its creator may read a temporary topic, as only that connection may use its queue.
        CompletableFuture<?> allowed = destination.isTemporary() ? broker.checkQueue(destination.key()) : DONE;
        if (subscription != null) {
            return allowed.thenCompose(
                            ok -> subscribe(subscription, selector.addTo(destination.binding(subscription.queue()))))
                    .thenApply(ok -> subscription.queue());
        }
        QueueDeclaration.Builder own = exclusive("").setAutoDelete(true);
        return allowed.thenCompose(ok -> destination.kind() == Kind.EXCHANGE
                        ? broker.declareQueue(own.build())
                        : ActiveMqQueues.declareSubscriber(broker, view, own, QueuePurpose.QUEUE))
                .thenCompose(queue -> broker.bind(selector.addTo(destination.binding(queue.name())))
                        .exceptionallyCompose(failure ->
                                abandon(queue.name()).thenCompose(deleted -> CompletableFuture.failedFuture(failure)))
                        .thenApply(ok -> queue.name()));
    }

    /** Deletes a queue of {@link #queueOf} whose subscriber has not started, as only the end of a consumer would. It never fails. */
    CompletableFuture<?> abandon(String queue) {
        return broker.deleteQueue(queue, true, false).exceptionally(refused -> 0L);
    }

    /**
     * As JMS demands, another topic or selector replaces the subscription, and its messages. Before that, the first three steps show that the
     * user may make the new one.
     */
    private CompletableFuture<Void> subscribe(JmsSubscription subscription, Binding wanted) {
        String queue = subscription.queue();
        return broker.checkMayBind(wanted)
                .thenCompose(ok -> declareQueueOf(subscription))
                .thenCompose(ok -> checkMayConsume(subscription))
                .thenCompose(ok -> catalog.refreshed())
                .thenCompose(ok -> {
                    List<Binding> known = view.bindingsTo(queue);
                    boolean isSame = known.isEmpty()
                            || known.stream()
                                    .anyMatch(one -> one.toBuilder()
                                            .clearNamespace()
                                            .build()
                                            .equals(wanted));
                    return isSame
                            ? DONE
                            : broker.deleteQueue(queue, true, false)
                                    .thenCompose(deleted -> declareQueueOf(subscription));
                })
                .thenCompose(ok -> broker.bind(wanted));
    }

    /** A durable queue would stay bound and fill. Any other is abandoned when its consumer is refused. */
    private CompletableFuture<?> checkMayConsume(JmsSubscription subscription) {
        return subscription.isDurable() ? channel.checkMayConsume(subscription.queue()) : DONE;
    }

    private CompletableFuture<Void> declareQueueOf(JmsSubscription subscription) {
        return subscription.isDurable()
                ? ActiveMqQueues.declareDurable(broker, view, subscription.queue(), QueuePurpose.SUBSCRIPTION)
                : CompletableFuture.allOf(ActiveMqQueues.declareSubscriber(
                        broker,
                        view,
                        QueueDeclaration.newBuilder()
                                .setName(subscription.queue())
                                .setAutoDelete(true),
                        QueuePurpose.SUBSCRIPTION));
    }

    /** The topic of a durable subscription. Fails with QUEUE_NOT_FOUND. */
    public CompletableFuture<JmsDestination> topicOf(JmsSubscription subscription) {
        return broker.checkQueue(subscription.queue())
                .thenApply(queue -> Kind.TOPIC.named(view.bindingsTo(queue.name()).stream()
                        .map(Binding::getKey)
                        .findFirst()
                        .orElse(subscription.name())));
    }

    /** Call it after {@link #topicOf}, which checks the permission. */
    public MessageSelector selectorOf(JmsSubscription subscription) {
        return view.bindingsTo(subscription.queue()).stream()
                .map(MessageSelector::ofBinding)
                .findFirst()
                .orElse(MessageSelector.ALL);
    }

    /** Fails with QUEUE_NOT_FOUND or IN_USE. */
    public CompletableFuture<?> unsubscribe(JmsSubscription subscription) {
        return broker.checkQueue(subscription.queue())
                .thenCompose(queue -> broker.deleteQueue(queue.name(), true, false));
    }

    /** See {@link DeclaredView#watch}. */
    public Runnable watchTemporary(BiConsumer<JmsDestination, Boolean> changed) {
        return view.watch(
                JmsDestination.TEMPORARY_PREFIX,
                (queue, exists) -> changed.accept(JmsDestination.ofAddress(queue), exists));
    }
}
