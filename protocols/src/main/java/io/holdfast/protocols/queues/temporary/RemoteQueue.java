package io.holdfast.protocols.queues.temporary;

import io.holdfast.internal.v1.TemporaryCall;
import io.holdfast.internal.v1.TemporaryEvent;
import io.holdfast.internal.v1.TemporaryName;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueCounts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A temporary AMQP or STOMP queue of another node, through the link to that node. */
final class RemoteQueue implements QueueAccess {
    private final RemoteQueueClient link;
    private final TemporaryName name;

    RemoteQueue(RemoteQueueClient link, DeclaredQueue queue) {
        this.link = link;
        name = TemporaryName.newBuilder()
                .setNamespace(queue.getDeclaration().getNamespace())
                .setName(queue.getDeclaration().getName())
                .setQueueId(queue.getQueueId())
                .build();
    }

    private TemporaryCall.Builder call() {
        return TemporaryCall.newBuilder().setQueue(name);
    }

    @Override
    public CompletableFuture<Boolean> add(BrokerMessage message, Duration delay) {
        return link.add(call(), message, delay).thenApply(answer -> !answer.getFull());
    }

    @Override
    public CompletableFuture<QueueSubscription> subscribe(
            ConsumerOptions options, int room, QueueSubscription.Sink sink) {
        long id = link.newId();
        TemporaryCall.Subscribe.Builder terms = TemporaryCall.Subscribe.newBuilder()
                .setExclusive(options.isExclusive())
                .setDominant(options.isDominant())
                .setPriority(options.priority())
                .setSelector(options.selector().text())
                .setRoom(room);
        return link.ask(id, call().setSubscribe(terms), sink)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        link.forget(id);
                    }
                })
                .thenApply(answer -> new Consumer(id));
    }

    @Override
    public CompletableFuture<Optional<HeldMessage>> get() {
        return link.ask(call().setGet(true))
                .thenApply(answer -> answer.hasGot() ? Optional.of(link.held(answer.getGot())) : Optional.empty());
    }

    @Override
    public CompletableFuture<QueueCounts> counts(boolean isUse) {
        return link.ask(call().setCount(isUse)).thenApply(TemporaryEvent::getCounts);
    }

    @Override
    public CompletableFuture<Boolean> closeIf(boolean isUnused, boolean isEmpty) {
        return link.ask(isUnused ? call().setCloseIfUnused(isEmpty) : call().setCloseIfEmpty(true))
                .thenApply(TemporaryEvent::getClosed);
    }

    @Override
    public CompletableFuture<Optional<Browsed>> peek(long from) {
        return link.ask(call().setPeek(TemporaryCall.Peek.newBuilder().setFrom(from)))
                .thenApply(answer -> answer.hasPeeked()
                        ? Optional.of(new Browsed(
                                answer.getPeeked().getHold(),
                                LinkMessages.read(answer.getPeeked().getMessage()),
                                Math.max(1, answer.getPeeked().getDeliveryCount())))
                        : Optional.empty());
    }

    @Override
    public CompletableFuture<Long> purge() {
        return link.ask(call().setPurge(true)).thenApply(TemporaryEvent::getPurged);
    }

    private final class Consumer implements QueueSubscription {
        private final long id;

        Consumer(long id) {
            this.id = id;
        }

        @Override
        public void allow(int round, long taken, int room) {
            link.tell(TemporaryCall.newBuilder()
                    .setAllow(TemporaryCall.Allow.newBuilder()
                            .setConsumer(id)
                            .setRound(round)
                            .setTaken(taken)
                            .setRoom(room)));
        }

        @Override
        public CompletableFuture<Void> served() {
            return link.synced();
        }

        @Override
        public CompletableFuture<Void> cancel(long taken) {
            TemporaryCall.Cancel.Builder cancel =
                    TemporaryCall.Cancel.newBuilder().setConsumer(id).setTaken(taken);
            return link.ask(TemporaryCall.newBuilder().setCancel(cancel))
                    .handle((answer, failure) -> answer)
                    .thenRun(() -> link.forget(id));
        }
    }
}
