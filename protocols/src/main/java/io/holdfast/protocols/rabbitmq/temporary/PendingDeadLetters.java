package io.holdfast.protocols.rabbitmq.temporary;

import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the dead letters of one temporary AMQP or STOMP queue to its exchange in their order, or drops them if it has none. They count as
 * memory of the queue until they are stored, and they outlive the queue. Any thread.
 */
final class PendingDeadLetters {
    private static final int IN_FLIGHT_MAX = 256;
    /** The queues of a node share the memory for letters on their way. */
    private static final long IN_FLIGHT_BYTES_MAX = 2 << 20;

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(8);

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
            send(letter);
        }
    }

    private void send(Letter letter) {
        Attempts attempts = new Attempts();
        Timer timer = (task, nanos) -> node.clock().at(node.clock().now() + nanos, task);
        Retry retry = Retry.doubling(PAUSE_MIN, PAUSE_MAX, timer);
        retry.run(() -> route(letter, attempts), failure -> true).thenAccept(result -> {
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
        return node.deadLetters()
                .send(
                        queue.getNamespace(),
                        queue.getName(),
                        letter.exchange,
                        settings.deadLetterRoutingKey(),
                        letter.entry.message,
                        letter.cause,
                        attempts);
    }
}
