package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.record.DeadLetterReasons;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the dead letters of one temporary AMQP or STOMP queue to its exchange in their order, or drops them if it has none. They count as
 * memory until they are stored, and they outlive the queue. Any thread.
 */
final class PendingDeadLetters {
    private static final int IN_FLIGHT_MAX = 256;
    /** The queues of a node share the memory for letters on their way. */
    private static final long IN_FLIGHT_BYTES_MAX = 2 << 20;

    private final DeadLetterTarget target;
    private final QueueMemory.Share memory;
    private final Queue<Letter> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final AtomicLong evictedBytes = new AtomicLong();
    private final Runnable sendInOrder = SerialExecutor.coalescing(this::sendWaiting);

    private record Letter(QueuedMessage entry, Cause cause, String reason, Runnable whenStored) {}

    PendingDeadLetters(DeadLetterTarget target, QueueMemory.Share memory) {
        this.target = target;
        this.memory = memory;
    }

    void add(QueuedMessage entry, Cause cause) {
        add(entry, cause, "");
    }

    /** Calls nothing outside, so the queue can hold its lock. {@link #send} must follow. */
    void add(QueuedMessage entry, Cause cause, String reason) {
        if (target.takes(entry.message, cause)) {
            waiting.add(new Letter(entry, cause, DeadLetterReasons.shortened(reason), () -> memory.giveBack(entry)));
        } else {
            memory.giveBack(entry);
        }
    }

    /** False while too many evicted messages are not stored yet. */
    boolean takesEvicted() {
        return evictedBytes.get() < IN_FLIGHT_BYTES_MAX;
    }

    /** Like {@link #add}, but the queue gets its room at once. The letter counts only for the node. */
    void addEvicted(QueuedMessage entry) {
        if (target.takes(entry.message, Cause.MAXLEN)) {
            CompletableFuture<Void> stored = new CompletableFuture<>();
            memory.keepUntil(entry, stored);
            evictedBytes.addAndGet(entry.bytes);
            waiting.add(new Letter(entry, Cause.MAXLEN, "", () -> {
                evictedBytes.addAndGet(-entry.bytes);
                stored.complete(null);
            }));
        }
        memory.giveBack(entry);
    }

    void send() {
        if (!waiting.isEmpty()) {
            sendInOrder.run();
        }
    }

    private void sendWaiting() {
        while (inFlight.get() < IN_FLIGHT_MAX && inFlightBytes.get() < IN_FLIGHT_BYTES_MAX && !waiting.isEmpty()) {
            Letter letter = waiting.remove();
            inFlight.incrementAndGet();
            inFlightBytes.addAndGet(letter.entry.bytes);
            send(letter);
        }
    }

    private void send(Letter letter) {
        target.store(letter.entry.message, letter.cause, letter.reason).thenRun(() -> {
            letter.whenStored.run();
            inFlight.decrementAndGet();
            inFlightBytes.addAndGet(-letter.entry.bytes);
            send();
        });
    }
}
