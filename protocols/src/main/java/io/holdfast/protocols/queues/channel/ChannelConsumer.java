package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ConsumerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One consumer of an AMQP or STOMP channel, between its queue and its gateway. It can end the consumer on behalf of the node. Any thread. */
final class ChannelConsumer implements MessageReceiver, QueueConsumer {
    private final SourceQueue source;
    private final HeldMessages held;
    private final HeldMessages.Holder holder;
    private final MessageReceiver gateway;
    private final Consumer<ChannelConsumer> gone;

    /** Completes when the queue has admitted the consumer. */
    private final CompletableFuture<QueueConsumer> inQueue = new CompletableFuture<>();

    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final AtomicBoolean isEnding = new AtomicBoolean();
    private volatile boolean isStandby;

    /** @param gone runs when the queue no longer calls the consumer */
    ChannelConsumer(SourceQueue source, HeldMessages held, MessageReceiver gateway, Consumer<ChannelConsumer> gone) {
        this.source = source;
        this.held = held;
        this.gateway = gateway;
        this.gone = gone;
        holder = held.newHolder(source.timeoutNanos(), () -> end(source.timedOut()));
    }

    /** Shows operators the consumer, once its queue has admitted it. */
    void listIn(ClientConnection client, ConsumerOptions options) {
        int prefetch = options.credits().isEmpty()
                ? Credit.UNLIMITED
                : options.credits().get(0).limit();
        ConsumerStatus.Builder identity = source.consumer(options.name())
                .setExclusive(options.isExclusive() || options.isDominant())
                .setAutoAck(options.credits().isEmpty())
                .setPrefetch(prefetch == Credit.UNLIMITED ? 0 : prefetch);
        options.partition().ifPresent(identity::setPartition);
        Consumer<ConsumerStatus.Builder> state = status -> status.setStandby(isStandby)
                .setOutOfCredit(options.credits().stream().anyMatch(Credit::isUsedUp));
        inQueue.thenRun(() -> cancelled.thenRun(
                client.consumers().add(identity.build(), holder).reporting(state)::cancel));
    }

    List<Need> needs() {
        List<Need> needs = new ArrayList<>(ExchangeAccess.toConsume(source.queue()));
        Binding binding = gateway.subscribedTo();
        if (binding != null) {
            String namespace = source.queue().getDeclaration().getNamespace();
            needs.addAll(ExchangeAccess.toReadSource(
                    binding.toBuilder().setNamespace(namespace).build()));
        }
        return needs;
    }

    CompletableFuture<QueueConsumer> start(CompletableFuture<QueueConsumer> admitted) {
        return admitted.whenComplete((consumer, failure) -> {
                    if (failure == null) {
                        inQueue.complete(consumer);
                    } else {
                        inQueue.completeExceptionally(failure);
                        gone.accept(this);
                    }
                })
                .thenApply(consumer -> this);
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        List<HeldMessage> passed = held.hold(messages, holder, source.hidesUserId());
        return passed.isEmpty() ? CompletableFuture.completedFuture(null) : gateway.receive(passed);
    }

    @Override
    public void activeChanged(boolean isActive) {
        isStandby = !isActive;
        gateway.activeChanged(isActive);
    }

    @Override
    public void ended(Refusal cause) {
        if (isEnding.compareAndSet(false, true)) {
            gone.accept(this);
            cancelled.complete(null);
            gateway.ended(cause);
        }
    }

    @Override
    public CompletableFuture<Void> cancel() {
        stop();
        return cancelled;
    }

    @Override
    public CompletableFuture<Void> drained() {
        return inQueue.thenCompose(QueueConsumer::drained);
    }

    /** The gateway is informed after the queue's last call, so that its calls do not overlap. */
    void end(Refusal cause) {
        if (stop()) {
            cancelled.thenRun(() -> gateway.ended(cause));
        }
    }

    private boolean stop() {
        boolean isFirst = isEnding.compareAndSet(false, true);
        if (isFirst) {
            inQueue.thenCompose(QueueConsumer::cancel).whenComplete((ok, failure) -> {
                gone.accept(this);
                cancelled.complete(null);
            });
        }
        return isFirst;
    }
}
