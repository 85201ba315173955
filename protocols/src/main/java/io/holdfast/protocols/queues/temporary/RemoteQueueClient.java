package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.TemporaryCall;
import io.holdfast.internal.v1.TemporaryEvent;
import io.holdfast.internal.v1.UseRequest;
import io.holdfast.internal.v1.UseResponse;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.peer.PeerStream;
import io.holdfast.node.peer.PeerTransport;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.FanoutMemory;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client end of a link to the temporary AMQP and STOMP queues of another node. It sends calls in their order, and passes on answers and
 * deliveries. When the link ends, open calls fail and consumers end; nothing is repeated. Any thread. It calls nobody while it has its lock.
 */
final class RemoteQueueClient extends PeerStream<TemporaryCall> {
    /** Of the calls that have not taken effect yet: publishers pause above the first size, and are refused above the second. */
    static final long BEHIND_BYTES = 4 << 20;

    static final long BUFFER_BYTES = 32 << 20;
    /** About the heap of a call, besides its content. */
    private static final int CALL_BYTES = 300;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final int node;
    private final PeerTransport<UseRequest> transport;
    private final LongSupplier metadataIndex;
    private final MemoryShare memory;
    /** Its lock comes before that of this object. */
    private final SentMessages sent;

    private final ReceivedMessages received = new ReceivedMessages();
    /** Only for writes. */
    private long writtenBytes;

    // Guarded by this object.
    private final Map<Long, CompletableFuture<TemporaryEvent>> unanswered = new LinkedHashMap<>();
    private final Map<Long, QueueSubscription.Sink> consumers = new HashMap<>();
    private long lastId;
    private long sentBytes;
    private long receivedBytes;
    /** The heap of the calls that have not taken effect, and of the messages that consumers hold. */
    private long countedBytes;

    private boolean isOver;
    private volatile @Nullable CompletableFuture<Void> caughtUp;

    RemoteQueueClient(
            int node,
            PeerTransport<UseRequest> transport,
            LongSupplier metadataIndex,
            MemoryShare memory,
            Executor executor) {
        super(transport, executor, SMALL_BATCH_BYTES, TemporaryCall::getSerializedSize);
        this.node = node;
        this.transport = transport;
        this.memory = memory;
        this.metadataIndex = metadataIndex;
        sent = new SentMessages(shared -> tell(TemporaryCall.newBuilder().setShared(shared)));
    }

    synchronized long newId() {
        return ++lastId;
    }

    /** Like {@link #ask}, and also fails if the buffer is full. */
    CompletableFuture<TemporaryEvent> add(TemporaryCall.Builder call, BrokerMessage message, Duration delay) {
        if (isFull()) {
            return CompletableFuture.failedFuture(unavailable());
        }
        SentMessages.Use use = sent.use(message);
        Runnable endUse = use.end();
        call.setAdd(TemporaryCall.Add.newBuilder().setMessage(use.message()).setDelayMs(Math.max(0, delay.toMillis())));
        return ask(call).whenComplete((answer, failure) -> endUse.run());
    }

    private synchronized boolean isFull() {
        return sentBytes - receivedBytes > BUFFER_BYTES;
    }

    /** Fails with the refusal of the other node, or if the link ends. */
    CompletableFuture<TemporaryEvent> ask(TemporaryCall.Builder call) {
        return ask(newId(), call, null);
    }

    /** @param sink gets the deliveries for this id, until {@link #forget} or the end of the link */
    CompletableFuture<TemporaryEvent> ask(long id, TemporaryCall.Builder call, QueueSubscription.@Nullable Sink sink) {
        TemporaryCall built = call.setId(id).build();
        long bytes = bytesOf(built);
        CompletableFuture<TemporaryEvent> answer = new CompletableFuture<>();
        synchronized (this) {
            if (isOver) {
                return CompletableFuture.failedFuture(unavailable());
            }
            unanswered.put(id, answer);
            if (sink != null) {
                consumers.put(id, sink);
            }
            enqueue(built, bytes);
        }
        flushSoon();
        return answer;
    }

    /** A call without an answer. */
    void tell(TemporaryCall.Builder call) {
        TemporaryCall built = call.build();
        synchronized (this) {
            if (isOver) {
                return;
            }
            enqueue(built, bytesOf(built));
        }
        flushSoon();
    }

    private void enqueue(TemporaryCall call, long bytes) {
        enqueue(call);
        sentBytes += bytes;
        count(bytes);
        if (caughtUp == null && sentBytes - receivedBytes > BEHIND_BYTES) {
            caughtUp = new CompletableFuture<>();
        }
    }

    /** @param bytes negative if they are free again */
    private synchronized void count(long bytes) {
        if (isOver) {
            return;
        }
        countedBytes += bytes;
        if (bytes > 0) {
            memory.take(bytes);
        } else {
            memory.release(-bytes);
        }
    }

    private static long bytesOf(TemporaryCall call) {
        return CALL_BYTES + call.getSerializedSize();
    }

    synchronized void forget(long consumer) {
        consumers.remove(consumer);
    }

    /** Null, or a future for which publishers should wait. */
    @Nullable
    CompletableFuture<Void> pause() {
        return caughtUp;
    }

    /** Completes when all calls so far have taken effect. It never fails. */
    CompletableFuture<Void> synced() {
        synchronized (this) {
            if (receivedBytes == sentBytes) {
                return DONE;
            }
        }
        return ask(TemporaryCall.newBuilder().setSync(true)).handle((answer, failure) -> null);
    }

    /** One call at a time. */
    void received(UseResponse response) {
        heard();
        Set<QueueSubscription.Sink> offered = new LinkedHashSet<>();
        for (TemporaryEvent event : response.getEventsList()) {
            if (event.hasShared()) {
                count(received.apply(event.getShared()));
                continue;
            }
            if (!event.hasDelivery() && !event.hasEnded()) {
                answered(event);
                continue;
            }
            QueueSubscription.Sink sink = consumer(event.getId());
            if (sink != null && event.hasDelivery()) {
                sink.offer(event.getDelivery().getRound(), held(event.getDelivery()));
                offered.add(sink);
            } else if (sink != null) {
                sink.ended(Errors.refusal(event.getEnded()));
            }
        }
        offered.forEach(QueueSubscription.Sink::wake);
        acknowledged(response.getReceivedBytes());
    }

    private synchronized QueueSubscription.@Nullable Sink consumer(long id) {
        return consumers.get(id);
    }

    private void answered(TemporaryEvent event) {
        CompletableFuture<TemporaryEvent> answer;
        synchronized (this) {
            answer = unanswered.remove(event.getId());
        }
        if (answer != null && event.hasError()) {
            answer.completeExceptionally(Errors.refusal(event.getError()));
        } else if (answer != null) {
            answer.complete(event);
        }
    }

    private void acknowledged(long bytes) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            count(receivedBytes - bytes);
            receivedBytes = bytes;
            waiting = caughtUp;
            if (waiting == null || (!isOver && sentBytes - bytes > BEHIND_BYTES / 2)) {
                return;
            }
            caughtUp = null;
        }
        waiting.complete(null);
    }

    OfferedMessage held(TemporaryEvent.Hold hold) {
        Held held = new Held(hold);
        count(held.bytes);
        return held;
    }

    /** The open calls and the consumers. */
    synchronized int size() {
        return unanswered.size() + consumers.size();
    }

    @Override
    protected void write(List<TemporaryCall> batch, long bytes) {
        writtenBytes += bytes + (long) CALL_BYTES * batch.size();
        transport.send(UseRequest.newBuilder()
                .addAllCalls(batch)
                .setMetadataIndex(metadataIndex.getAsLong())
                .setSentBytes(writtenBytes)
                .build());
    }

    @Override
    protected void ended() {
        List<CompletableFuture<TemporaryEvent>> failed;
        List<QueueSubscription.Sink> sinks;
        synchronized (this) {
            count(-countedBytes);
            isOver = true;
            failed = new ArrayList<>(unanswered.values());
            sinks = new ArrayList<>(consumers.values());
            unanswered.clear();
            consumers.clear();
        }
        failed.forEach(answer -> answer.completeExceptionally(unavailable().withUnknownOutcome()));
        // For a client, the queue is gone. Its connection and its other consumers are sound.
        Refusal gone = Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND, unavailable().message());
        sinks.forEach(sink -> sink.ended(gone));
        acknowledged(0);
    }

    private Refusal unavailable() {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "declare the queue again in a moment: it is temporary, and its node " + node + " does not answer",
                Duration.ofSeconds(1));
    }

    /** A message that the other node keeps for this link. */
    private final class Held implements OfferedMessage {
        private final long hold;
        private final BrokerMessage message;
        private final int deliveryCount;
        private final long bytes;
        private final AtomicBoolean isSettled = new AtomicBoolean();
        private volatile CompletableFuture<Void> unused = DONE;

        Held(TemporaryEvent.Hold from) {
            hold = from.getHold();
            message = received.read(from.getMessage());
            deliveryCount = from.getDeliveryCount();
            bytes = from.getMessage().getShared() == 0 ? QueuedMessage.bytesOf(message) : QueuedMessage.MESSAGE_BYTES;
        }

        /** The queue learns late that the message is accepted, so its limits also bound what waits on this node. */
        @Override
        public void countUntil(CompletableFuture<Void> sent) {
            if (message.body().size() >= FanoutMemory.SHARED_BYTES_MIN) {
                unused = sent;
            }
        }

        @Override
        public BrokerMessage message() {
            return message;
        }

        @Override
        public int deliveryCount() {
            return deliveryCount;
        }

        @Override
        public void settle(Verdict verdict) {
            if (isSettled.compareAndSet(false, true)) {
                (verdict == Verdict.ACCEPT ? unused : DONE).thenRun(() -> tellQueue(verdict));
            }
        }

        private void tellQueue(Verdict verdict) {
            count(-bytes);
            tell(TemporaryCall.newBuilder()
                    .setSettle(
                            TemporaryCall.Settle.newBuilder().setHold(hold).setVerdict(LinkMessages.write(verdict))));
        }
    }
}
