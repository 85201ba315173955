package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Tracks the MQTT messages that this node has in the outbox of one shard. It lets only so many bytes in at a time, so that a fast client
 * waits instead of being refused, and asks the shard about all of them in one call. Any thread may call; the work runs on the thread of its
 * link.
 */
final class OutboxWatch {
    /** How long a message may stay in the outbox before its sender is told that the outcome is unknown. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** As the outbox counts the objects of a message. */
    private static final int OVERHEAD_BYTES = 500;

    private final ShardCalls calls;
    private final long bytesMax;
    private final Executor thread;
    private final Timer timer;
    private final Deque<Turn> turns = new ArrayDeque<>();
    /** By number. */
    private final Map<Long, Awaited> awaited = new LinkedHashMap<>();

    private long bytes;
    private boolean isAskDue;

    private record Turn(long bytes, Supplier<CompletableFuture<Void>> work, CompletableFuture<Void> result) {}

    private static final class Awaited {
        final AwaitedMessage message;
        final long untilNanos;
        final CompletableFuture<Void> result = new CompletableFuture<>();
        boolean isAsked;

        Awaited(AwaitedMessage message, long untilNanos) {
            this.message = message;
            this.untilNanos = untilNanos;
        }
    }

    OutboxWatch(ShardCalls calls, long bytesMax, Executor thread, Timer timer) {
        this.calls = calls;
        this.bytesMax = bytesMax;
        this.thread = thread;
        this.timer = timer;
    }

    /** Starts the work for a message when there is room for it, in the order of the calls. */
    CompletableFuture<Void> admit(int messageBytes, Supplier<CompletableFuture<Void>> work) {
        Turn turn = new Turn(messageBytes + OVERHEAD_BYTES, work, new CompletableFuture<>());
        thread.execute(() -> {
            turns.add(turn);
            startTurns();
        });
        return turn.result;
    }

    private void startTurns() {
        while (!turns.isEmpty() && (bytes == 0 || bytes + turns.element().bytes <= bytesMax)) {
            Turn turn = turns.remove();
            bytes += turn.bytes;
            turn.work
                    .get()
                    .whenCompleteAsync(
                            (ok, failure) -> {
                                bytes -= turn.bytes;
                                if (failure == null) {
                                    turn.result.complete(null);
                                } else {
                                    turn.result.completeExceptionally(FutureFailures.of(failure));
                                }
                                startTurns();
                            },
                            thread);
        }
    }

    /** Completes when a message is published. Fails if it is refused, or stays in the outbox for too long. */
    CompletableFuture<Void> published(AwaitedMessage message) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            Awaited one = awaited.computeIfAbsent(
                                    message.getNumber(),
                                    first -> new Awaited(message, timer.nanoTime() + PATIENCE.toNanos()));
                            askSoon();
                            return one.result;
                        },
                        thread)
                .thenCompose(result -> result);
    }

    /** The answers of one batch come as many tasks, and share a call. */
    private void askSoon() {
        if (!isAskDue) {
            isAskDue = true;
            thread.execute(() -> {
                isAskDue = false;
                ask();
            });
        }
    }

    private void ask() {
        List<Awaited> asked =
                awaited.values().stream().filter(one -> !one.isAsked).toList();
        if (asked.isEmpty()) {
            return;
        }
        asked.forEach(one -> one.isAsked = true);
        calls.await(asked.stream().map(one -> one.message).toList())
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                answered(asked, response.getResultsMap());
                            } else {
                                timer.schedule(
                                        () -> thread.execute(() -> answered(asked, Map.of())),
                                        ShardLink.RETRY_AFTER.toNanos());
                            }
                        },
                        thread);
    }

    private void answered(List<Awaited> asked, Map<Long, ItemError> results) {
        for (Awaited one : asked) {
            one.isAsked = false;
            ItemError error = results.get(one.message.getNumber());
            if (error == null && timer.nanoTime() - one.untilNanos < 0) {
                continue;
            }
            awaited.remove(one.message.getNumber());
            if (error == null) {
                one.result.completeExceptionally(Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "connect and send the message again: its topic has not taken it in "
                                        + PATIENCE.toSeconds() + " s")
                        .withUnknownOutcome());
            } else if (error.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED) {
                one.result.complete(null);
            } else {
                one.result.completeExceptionally(Errors.refusal(error));
            }
        }
        askSoon();
    }
}
