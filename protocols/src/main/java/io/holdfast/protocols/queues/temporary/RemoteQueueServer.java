package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TemporaryCall;
import io.holdfast.internal.v1.TemporaryEvent;
import io.holdfast.internal.v1.TemporaryName;
import io.holdfast.internal.v1.UseRequest;
import io.holdfast.internal.v1.UseResponse;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.peer.PeerStream;
import io.holdfast.node.peer.PeerTransport;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.queues.exchange.TopologyLookups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves this node's temporary AMQP and STOMP queues to one other node. It makes the calls of a {@link RemoteQueueClient} in their order.
 * When the link ends, it cancels the consumers of the other node, and releases what they hold. Any thread.
 */
final class RemoteQueueServer extends PeerStream<TemporaryEvent> {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final PeerTransport<UseResponse> transport;
    private final LocalTemporaryQueues queues;
    private final QueueRows rows;
    private final SentMessages sent;
    private final ReceivedMessages received = new ReceivedMessages();
    private final Map<Long, QueueSubscription> consumers = new ConcurrentHashMap<>();
    /** Sorted, so that other consumers get released messages in their order. */
    private final Map<Long, Hold> holds = new ConcurrentSkipListMap<>();

    private final AtomicLong lastHold = new AtomicLong();
    private volatile long receivedBytes;

    private final FutureSequencer requests = new FutureSequencer(Runnable::run);

    private record Hold(HeldMessage message, Runnable endUse) {}

    RemoteQueueServer(
            PeerTransport<UseResponse> transport, LocalTemporaryQueues queues, QueueRows rows, Executor executor) {
        super(transport, executor, SMALL_BATCH_BYTES, TemporaryEvent::getSerializedSize);
        this.transport = transport;
        this.queues = queues;
        this.rows = rows;
        sent = new SentMessages(
                shared -> enqueue(TemporaryEvent.newBuilder().setShared(shared).build()));
    }

    void received(UseRequest request) {
        heard();
        if (request.getCallsCount() > 0) {
            inTurn(() -> {
                boolean waits = !hasEnded() && isBehind(request);
                return (waits ? rows.reach(request.getMetadataIndex()) : DONE).thenRun(() -> make(request));
            });
        }
    }

    private void inTurn(Supplier<CompletableFuture<Void>> work) {
        requests.add(() -> FutureFailures.caught(work).exceptionally(failure -> {
            failed(failure);
            return null;
        }));
    }

    /** Whether the request can name a queue that this node has yet to learn of. */
    private boolean isBehind(UseRequest request) {
        return rows.index() < request.getMetadataIndex()
                && request.getCallsList().stream()
                        .filter(TemporaryCall::hasQueue)
                        .map(TemporaryCall::getQueue)
                        .anyMatch(name -> queues.open(name.getNamespace(), name.getName(), name.getQueueId()) == null);
    }

    private void make(UseRequest request) {
        if (hasEnded() || isBehind(request)) {
            end();
            return;
        }
        request.getCallsList().forEach(this::make);
        receivedBytes = request.getSentBytes();
        flushSoon();
    }

    private void make(TemporaryCall call) {
        switch (call.getKindCase()) {
            case SHARED -> received.apply(call.getShared());
            case ADD -> add(call);
            case SUBSCRIBE -> subscribe(call);
            case ALLOW -> allow(call.getAllow());
            case CANCEL -> cancel(call);
            case SETTLE -> settle(call.getSettle());
            case GET ->
                onQueue(call, QueueAccess::get, (event, got) -> got.ifPresent(held -> event.setGot(hold(held))));
            case PEEK ->
                onQueue(
                        call,
                        queue -> queue.peek(call.getPeek().getFrom()),
                        (event, found) -> found.ifPresent(one -> event.getPeekedBuilder()
                                .setHold(one.position())
                                .setDeliveryCount(one.deliveryCount())
                                .setMessage(LinkMessages.write(one.message()))));
            case COUNT -> onQueue(call, queue -> queue.counts(call.getCount()), TemporaryEvent.Builder::setCounts);
            case PURGE -> onQueue(call, QueueAccess::purge, TemporaryEvent.Builder::setPurged);
            case CLOSE_IF_EMPTY ->
                onQueue(call, queue -> queue.closeIf(false, true), TemporaryEvent.Builder::setClosed);
            case CLOSE_IF_UNUSED ->
                onQueue(call, queue -> queue.closeIf(true, call.getCloseIfUnused()), TemporaryEvent.Builder::setClosed);
            case SYNC -> answer(call, DONE, (event, nothing) -> {});
            default -> refuse(call, Refusal.invalid("upgrade the node of this queue: it does not know the call"));
        }
    }

    private void add(TemporaryCall call) {
        TemporaryCall.Add add = call.getAdd();
        onQueue(
                call,
                queue -> queue.add(received.read(add.getMessage()), Duration.ofMillis(add.getDelayMs())),
                (event, isStored) -> event.setFull(!isStored));
    }

    private void subscribe(TemporaryCall call) {
        TemporaryCall.Subscribe terms = call.getSubscribe();
        long id = call.getId();
        onQueue(
                call,
                queue -> queue.subscribe(
                        new ConsumerOptions(
                                "",
                                terms.getExclusive(),
                                terms.getPriority(),
                                List.of(),
                                MessageSelector.of(terms.getSelector()),
                                terms.getDominant()),
                        terms.getRoom(),
                        new RemoteConsumer(id)),
                (event, subscription) -> consumers.put(id, subscription));
    }

    private void allow(TemporaryCall.Allow allow) {
        QueueSubscription consumer = consumers.get(allow.getConsumer());
        if (consumer != null) {
            consumer.allow(allow.getRound(), allow.getTaken(), allow.getRoom());
        }
    }

    private void cancel(TemporaryCall call) {
        QueueSubscription consumer = consumers.remove(call.getCancel().getConsumer());
        answer(call, consumer == null ? DONE : consumer.cancel(call.getCancel().getTaken()), (event, nothing) -> {});
    }

    private void settle(TemporaryCall.Settle settle) {
        Hold held = holds.remove(settle.getHold());
        if (held != null) {
            held.message.settle(LinkMessages.read(settle.getVerdict()));
            held.endUse.run();
        }
    }

    private <T> void onQueue(
            TemporaryCall call,
            Function<QueueAccess, CompletableFuture<T>> action,
            BiConsumer<TemporaryEvent.Builder, T> describe) {
        TemporaryName name = call.getQueue();
        QueueAccess queue = queues.open(name.getNamespace(), name.getName(), name.getQueueId());
        if (queue == null) {
            refuse(call, TopologyLookups.noQueue(name.getNamespace(), name.getName()));
        } else {
            answer(call, action.apply(queue), describe);
        }
    }

    private <T> void answer(
            TemporaryCall call, CompletableFuture<T> outcome, BiConsumer<TemporaryEvent.Builder, T> describe) {
        long id = call.getId(); // an add can wait, and must not keep its message
        outcome.whenComplete((result, failure) -> {
            TemporaryEvent.Builder event = TemporaryEvent.newBuilder().setId(id);
            if (failure == null) {
                describe.accept(event, result);
            } else {
                event.setError(Errors.item(failure));
            }
            send(event.build());
        });
    }

    private void refuse(TemporaryCall call, Refusal refusal) {
        answer(call, CompletableFuture.failedFuture(refusal), (event, nothing) -> {});
    }

    private TemporaryEvent.Hold.Builder hold(HeldMessage held) {
        long number = lastHold.incrementAndGet();
        SentMessages.Use use = sent.use(held.message());
        holds.put(number, new Hold(held, use.end()));
        return TemporaryEvent.Hold.newBuilder()
                .setHold(number)
                .setMessage(use.message())
                .setDeliveryCount(held.deliveryCount());
    }

    /** The consumers and held messages of the other node. */
    int size() {
        return consumers.size() + holds.size() + received.size();
    }

    @Override
    protected void write(List<TemporaryEvent> batch, long bytes) {
        transport.send(UseResponse.newBuilder()
                .addAllEvents(batch)
                .setReceivedBytes(receivedBytes)
                .build());
    }

    /** Each offer counts as a delivery, since a client can have seen it. */
    @Override
    protected void ended() {
        inTurn(() -> {
            consumers.values().forEach(consumer -> consumer.cancel(Long.MAX_VALUE));
            consumers.clear();
            holds.values().forEach(held -> held.message.settle(Verdict.RELEASE));
            holds.clear();
            return DONE;
        });
    }

    /** A consumer on the other node. */
    private final class RemoteConsumer implements QueueSubscription.Sink {
        private final long id;

        RemoteConsumer(long id) {
            this.id = id;
        }

        @Override
        public void offer(int round, OfferedMessage message) {
            enqueue(TemporaryEvent.newBuilder()
                    .setId(id)
                    .setDelivery(hold(message).setRound(round))
                    .build());
        }

        @Override
        public void wake() {
            flushSoon();
        }

        @Override
        public void ended(Refusal cause) {
            send(TemporaryEvent.newBuilder()
                    .setId(id)
                    .setEnded(Errors.item(cause))
                    .build());
        }
    }
}
