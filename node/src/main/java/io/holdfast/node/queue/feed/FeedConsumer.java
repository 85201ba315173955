package io.holdfast.node.queue.feed;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.Candidate;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.response.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** One consumer of a feed. It calls its receiver one batch at a time. Only the tasks of the feed use it. */
final class FeedConsumer {
    final Candidate candidate;
    final ConsumerOptions options;
    final QueueName queue;
    final long sinceNanos;
    final ConsumerConnection connection;

    /** Those of its terms, and that of its connection. */
    final List<Credit> credits;

    /** Completes when the leader has admitted the consumer. */
    final CompletableFuture<QueueConsumer> admitted = new CompletableFuture<>();

    private final MessageReceiver receiver;
    private final FeedExecutor serial;
    private final Runnable hasRoomAgain;

    /** By partition: the number of its last return that no message may overtake. See {@link LeaderClient#returns}. */
    private final Map<Integer, Long> lastReturns = new ConcurrentHashMap<>();

    /** Messages that wait until the receiver has room. */
    private List<LeasedMessage> outbox = new ArrayList<>();

    /** How many of the last messages in the outbox still count for their take. */
    private int uncharged;

    /** Completes when the receiver has got the outbox. */
    private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

    private long idleSinceNanos;
    private boolean isReceiving;
    /** What the receiver has heard last. */
    private Optional<Boolean> wasActive = Optional.empty();
    /** No message waits behind a large one, because a stalled client would keep it on the heap. */
    private boolean isReceivingLarge;

    /** @param candidate its id is the version of the first attendance that has the consumer */
    FeedConsumer(
            Candidate candidate,
            ConsumerOptions options,
            QueueName queue,
            MessageReceiver receiver,
            ConsumerConnection connection,
            FeedExecutor serial,
            Runnable hasRoomAgain) {
        this.candidate = candidate;
        this.options = options;
        this.queue = queue;
        this.receiver = receiver;
        this.serial = serial;
        this.hasRoomAgain = hasRoomAgain;
        this.connection = connection;
        credits = Stream.concat(options.credits().stream(), Stream.of(connection.credit()))
                .toList();
        sinceNanos = serial.nanoTime();
        idleSinceNanos = sinceNanos;
    }

    /** Any thread, like {@link #hasReturnedAfter}. */
    void returned(int partition, long number) {
        lastReturns.put(partition, number);
    }

    boolean hasReturnedAfter(int partition, long number) {
        return lastReturns.getOrDefault(partition, 0L) > number;
    }

    boolean hasRoom() {
        return outbox.isEmpty() && !isReceivingLarge;
    }

    /** The time since it has joined, or its client has read all. The maximum while messages wait for the client. */
    long idleNanos(long nowNanos) {
        return isReceiving ? Long.MAX_VALUE : nowNanos - idleSinceNanos;
    }

    void add(LeasedMessage message) {
        outbox.add(message);
        uncharged++;
    }

    /** Sends the messages that were added from a take, as soon as the receiver has room. */
    void send(Reservation ofTake) {
        DeliveredBatch.charge(connection, outbox.subList(outbox.size() - uncharged, outbox.size()), ofTake);
        uncharged = 0;
        flush();
    }

    private void flush() {
        if (isReceiving || outbox.isEmpty()) {
            return;
        }
        List<LeasedMessage> batch = outbox;
        outbox = new ArrayList<>();
        isReceiving = true;
        isReceivingLarge = batch.stream().anyMatch(message -> message.heapBytes > Feed.BYTES_IN_FLIGHT);
        FutureFailures.caught(() -> receiver.receive(List.copyOf(batch)).thenAccept(room -> {}))
                .whenComplete((room, failure) -> serial.execute(() -> {
                    batch.forEach(LeasedMessage::passedOn);
                    boolean wasFull = !hasRoom();
                    isReceiving = false;
                    idleSinceNanos = serial.nanoTime();
                    isReceivingLarge = false;
                    flush();
                    if (wasFull) {
                        hasRoomAgain.run();
                    }
                }));
        sent.complete(null);
    }

    CompletableFuture<Void> whenSent() {
        if (sent.isDone() && !outbox.isEmpty()) {
            sent = new CompletableFuture<>();
        }
        return sent;
    }

    void setActive(boolean isActive) {
        if (admitted.isDone() && !wasActive.equals(Optional.of(isActive))) {
            wasActive = Optional.of(isActive);
            receiver.activeChanged(isActive);
        }
    }

    void move() {
        if (receiver instanceof MovableConsumer movable) {
            movable.move();
        }
    }

    /** Gives back the messages that the receiver has not got. */
    void stop() {
        outbox.forEach(LeasedMessage::giveBack);
        outbox.clear();
        sent.complete(null);
    }

    void ended(Refusal cause) {
        if (!admitted.completeExceptionally(cause)) {
            receiver.ended(cause);
        }
    }
}
