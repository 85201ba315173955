package io.holdfast.protocols.jms.amqp10;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.AutoAck;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.protocols.jms.JmsConsumer;
import io.holdfast.protocols.jms.JmsDelivery;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsSubscription;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

/** A link on which the node sends the messages of a {@link JmsConsumer}. */
final class ConsumerLink extends ServedLink implements JmsConsumer.Sink {
    private final Sender sender;
    private final OutgoingTransfer transfer;
    private final Source source;
    private final Set<JmsDelivery> held = new LinkedHashSet<>();
    private @Nullable Started started;
    private long flows;

    private record Started(JmsConsumer.Terms terms, JmsConsumer consumer) {}

    ConsumerLink(Amqp10Links context, Sender sender) {
        super(context, sender);
        this.sender = sender;
        UnsettledDeliveries.install(sender);
        transfer = new OutgoingTransfer(context, sender);
        source = sender.getRemoteSource() == null
                ? new Source()
                : sender.getRemoteSource().copy();
    }

    @Override
    CompletableFuture<?> prepare() {
        if (sender.getRemoteSource() == null) {
            return lookUp(SourceTerms.subscription(sender, context.jms.clientId(), true, true));
        }
        CompletableFuture<JmsDestination> found = source.isDynamic()
                ? createDynamic(source.getCapabilities())
                : CompletableFuture.completedFuture(Amqp10Addresses.parse(
                        source.getAddress(), Amqp10Addresses.has(source.getCapabilities(), "topic")));
        return found.thenComposeAsync(
                destination -> {
                    if (source.isDynamic()) {
                        source.setAddress(destination.key());
                    }
                    return newConsumer(SourceTerms.of(sender, source, destination, context.jms.clientId()))
                            .start();
                },
                context.connection::execute);
    }

    /** An attach without a source names a durable subscription, usually to delete it. */
    private CompletableFuture<?> lookUp(JmsSubscription subscription) {
        return context.jms
                .declarations()
                .topicOf(subscription)
                .thenComposeAsync(
                        topic -> {
                            source.setAddress(topic.name())
                                    .setFilter(SourceTerms.filter(
                                            context.jms.declarations().selectorOf(subscription)))
                                    .setDurable(TerminusDurability.UNSETTLED_STATE)
                                    .setExpiryPolicy(TerminusExpiryPolicy.NEVER)
                                    .setCapabilities(Amqp10Addresses.symbols("topic"));
                            return newConsumer(new JmsConsumer.Terms(
                                            topic,
                                            new ConsumerOptions(sender.getName(), false, 0, List.of()),
                                            subscription,
                                            false,
                                            false))
                                    .resume();
                        },
                        context.connection::execute);
    }

    private JmsConsumer newConsumer(JmsConsumer.Terms terms) {
        started = new Started(terms, new JmsConsumer(context.jms, terms, this));
        return started.consumer;
    }

    @Override
    void open() {
        sender.setSource(source)
                .setTarget(sender.getRemoteTarget() instanceof Target target ? target : new Target())
                .setSenderSettleMode(sender.getRemoteSenderSettleMode())
                .creditStateUpdateHandler(same -> flow())
                .deliveryStateUpdatedHandler(this::disposition)
                .open();
    }

    private void flow() {
        if (started == null || hasEnded()) {
            return;
        }
        JmsConsumer consumer = started.consumer;
        long flow = ++flows;
        transfer.proceed();
        consumer.setCredit(sender.getCredit() - (transfer.isBusy() ? 1 : 0));
        if (sender.isDraining() && sender.getCredit() > 0) {
            context.afterwards(consumer.drained(), failure -> {
                if (flow != flows || hasEnded()) {
                    return;
                }
                if (transfer.isBusy()) {
                    flow();
                } else {
                    consumer.setCredit(0);
                    sender.drained();
                }
            });
        }
    }

    @Override
    public CompletableFuture<?> send(JmsDelivery delivery, JmsMessage message) {
        ByteString bytes = DeliveredSections.of(
                message, Objects.requireNonNull(started).terms.destination(), delivery.redeliveries());
        OutgoingDelivery outgoing = transfer.next().setLinkedResource(delivery);
        held.add(delivery);
        boolean isPresettled = sender.getSenderSettleMode() == SenderSettleMode.SETTLED;
        CompletableFuture<Void> sent = transfer.start(isPresettled ? outgoing.settle() : outgoing, bytes);
        delivery.whenEnded(() -> {
            held.remove(delivery);
            // The engine would never forget a delivery that is settled before its last piece.
            sent.thenRun(() -> {
                if (!hasEnded() && !outgoing.isSettled()) {
                    outgoing.settle();
                }
            });
        });
        if (!isPresettled) {
            return sent;
        }
        int size = bytes.size();
        return sent.thenRun(() -> {
            if (!hasEnded()) {
                AutoAck.settle(delivery.handOver(), size, context.connection.output());
            }
        });
    }

    private void disposition(OutgoingDelivery outgoing) {
        JmsDelivery delivery = outgoing.getLinkedResource();
        Object state = outgoing.getRemoteState();
        if (state instanceof TransactionalState transactional && transactional.getOutcome() instanceof Accepted) {
            context.transaction(transactional.getTxnId()).accept(delivery);
            if (outgoing.isRemotelySettled()) {
                delivery.settle(Verdict.REQUEUE);
            }
        } else if (state instanceof TransactionalState transactional && transactional.getOutcome() != null) {
            settle(delivery, transactional.getOutcome());
        } else if (state instanceof Outcome outcome) {
            settle(delivery, outcome);
        } else if (outgoing.isRemotelySettled()) {
            settle(delivery, source.getDefaultOutcome());
        }
    }

    private static void settle(JmsDelivery delivery, @Nullable Outcome outcome) {
        Verdict verdict = verdict(outcome);
        if (verdict == Verdict.REJECT) {
            delivery.reject(
                    outcome instanceof Rejected rejected && rejected.getError() != null
                            ? Objects.toString(rejected.getError().getDescription(), "")
                            : "");
        } else {
            delivery.settle(verdict);
        }
    }

    private static Verdict verdict(@Nullable Outcome outcome) {
        if (outcome instanceof Modified modified) {
            return modified.isUndeliverableHere()
                    ? Verdict.REJECT
                    : modified.isDeliveryFailed() ? Verdict.REQUEUE : Verdict.UNSEEN;
        }
        if (outcome instanceof Accepted) {
            return Verdict.ACCEPT;
        }
        return outcome instanceof Rejected
                ? Verdict.REJECT
                : outcome instanceof Released ? Verdict.UNSEEN : Verdict.REQUEUE;
    }

    @Override
    public void ended(Refusal cause) {
        fail(cause);
    }

    @Override
    CompletableFuture<?> release(Verdict unsettled) {
        CompletableFuture<?> closed = started == null ? DONE : started.consumer.close();
        transfer.abandon();
        List.copyOf(held).forEach(delivery -> delivery.settle(unsettled));
        return closed;
    }

    /** A client may still settle the deliveries of a link that it has not closed. That must fail its transaction. */
    @Override
    void detached() {
        if (sender.isRemotelyClosed() || context.transactions.isEmpty()) {
            UnsettledDeliveries.forget(sender);
        }
    }

    /** A client also closes a link that the node has refused or ended, and does not mean to unsubscribe then. */
    @Override
    CompletableFuture<?> deleteTerminus() {
        JmsSubscription subscription = started == null || !sender.isLocallyOpen() ? null : started.terms.subscription();
        return subscription == null || !subscription.isDurable()
                ? DONE
                : context.jms.declarations().unsubscribe(subscription);
    }
}
