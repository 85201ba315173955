package io.holdfast.consensus.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Callers that wait until MQTT messages have left the outbox. The table says what became of each, so any leader can answer. Any thread. */
final class OutboxWaits {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SessionShard shard;
    private final Timer timer;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
    /** The table has only the fact of a refusal. */
    private final Cache<Long, Refusal> reasons =
            CacheBuilder.newBuilder().maximumSize(4096).build();

    private record Wait(
            List<AwaitedMessage> messages, long untilNanos, CompletableFuture<Map<Long, Optional<Refusal>>> result) {}

    OutboxWaits(SessionShard shard, Timer timer) {
        this.shard = shard;
        this.timer = timer;
    }

    /** See {@link SessionCoordinator#await}. */
    CompletableFuture<Map<Long, Optional<Refusal>>> await(List<AwaitedMessage> messages) {
        Wait wait = new Wait(messages, timer.nanoTime() + WAIT_NANOS, new CompletableFuture<>());
        waits.add(wait);
        if (answer(wait)) {
            waits.remove(wait);
        } else {
            timer.schedule(
                    () -> {
                        if (waits.remove(wait)) {
                            answer(wait);
                        }
                    },
                    WAIT_NANOS);
        }
        return wait.result;
    }

    /** Call before the refusal is written. A will stays in the outbox, and its callers get the refusal until it has left. */
    void refusing(long message, Refusal why) {
        reasons.put(message, why);
    }

    /** Call when messages may have left the outbox. */
    void check() {
        for (Wait wait : new ArrayList<>(waits)) {
            if (answer(wait)) {
                waits.remove(wait);
            }
        }
    }

    private boolean answer(Wait wait) {
        try {
            Map<Long, Optional<Refusal>> results = shard.ask(table -> results(table, wait.messages));
            if (!results.isEmpty() || timer.nanoTime() - wait.untilNanos >= 0) {
                wait.result.complete(results);
            }
        } catch (Refusal closed) {
            wait.result.completeExceptionally(closed);
        }
        return wait.result.isDone();
    }

    private Map<Long, Optional<Refusal>> results(SessionTable table, List<AwaitedMessage> messages) {
        Map<Long, Optional<Refusal>> results = new HashMap<>();
        Map<String, Optional<SessionRow>> rows = new HashMap<>();
        for (AwaitedMessage message : messages) {
            if (message.getPacketId() == 0 && table.outbox.has(message.getNumber())) {
                Optional.ofNullable(reasons.getIfPresent(table.outbox.firstWillLike(message.getNumber())))
                        .ifPresent(why -> results.put(message.getNumber(), Optional.of(why)));
            }
            // A former leader may not know the message yet.
            if (message.getNumber() > table.lastNumber() || table.outbox.has(message.getNumber())) {
                continue;
            }
            boolean isPublished = message.getPacketId() == 0
                    || rows.computeIfAbsent(message.getClientId(), id -> Optional.ofNullable(table.rows.get(id)))
                            .filter(row -> SessionRules.hasReceived(row, message.getPacketId(), message.getNumber()))
                            .isPresent();
            results.put(message.getNumber(), isPublished ? Optional.empty() : Optional.of(reason(message)));
        }
        return results;
    }

    private Refusal reason(AwaitedMessage message) {
        Refusal known = reasons.getIfPresent(message.getNumber());
        return known != null
                ? known
                : Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "connect and send the message again: its topic has refused it, or its session has ended")
                        .withUnknownOutcome();
    }
}
