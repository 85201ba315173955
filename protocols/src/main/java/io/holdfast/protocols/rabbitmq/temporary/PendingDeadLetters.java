package io.holdfast.protocols.rabbitmq.temporary;

import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.v1.QueueDeclaration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the dead letters of one temporary queue to its exchange in their order, or drops them if it has none. They count as memory of the
 * queue until they are stored, and they outlive the queue. Any thread.
 */
final class PendingDeadLetters {
    private static final int IN_FLIGHT_MAX = 256;
    /** The queues of a node share the memory for letters on their way. */
    private static final long IN_FLIGHT_BYTES_MAX = 2 << 20;

    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    private final QueueDeclaration queue;
    private final QueueSettings settings;
    private final QueueMemory.Share memory;
    private final QueueContext node;
    private final Queue<Letter> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final Runnable sendInOrder = SerialExecutor.coalescing(this::sendWaiting);

    private record Letter(QueuedMessage entry, Cause cause, String exchange) {}

    PendingDeadLetters(QueueDeclaration queue, QueueSettings settings, QueueMemory.Share memory, QueueContext node) {
        this.queue = queue;
        this.settings = settings;
        this.memory = memory;
        this.node = node;
    }

    /** Calls nothing outside, so the queue can hold its lock. {@link #send} must follow. */
    void add(QueuedMessage entry, Cause cause) {
        String exchange = settings.deadLetterExchange();
        if (exchange == null) {
            memory.giveBack(entry);
        } else {
            waiting.add(new Letter(entry, cause, exchange));
        }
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
            attempt(letter, new Attempts(), FIRST_RETRY_NANOS);
        }
    }

    private void attempt(Letter letter, Attempts attempts, long retryNanos) {
        route(letter, attempts).whenComplete((result, failure) -> {
            if (failure != null) {
                long nextNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
                node.clock().at(node.clock().now() + retryNanos, () -> attempt(letter, attempts, nextNanos));
                return;
            }
            if (result == Result.UNFIT) {
                node.metrics().lostDeadLetters.inc();
            }
            memory.giveBack(letter.entry);
            inFlight.decrementAndGet();
            inFlightBytes.addAndGet(-letter.entry.bytes);
            send();
        });
    }

    private CompletableFuture<Result> route(Letter letter, Attempts attempts) {
        try {
            return node.deadLetters()
                    .send(
                            queue.getNamespace(),
                            queue.getName(),
                            letter.exchange,
                            settings.deadLetterRoutingKey(),
                            letter.entry.message,
                            letter.cause,
                            attempts);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
