package io.holdfast.node.gateway.kafka.group;

import io.holdfast.consensus.FutureFailures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Starts actions with the same name in the order of their calls. The first one runs alone. Those that come meanwhile start together when it has
 * ended, and so on. Any thread.
 *
 * @param <T> result of an action
 */
final class OrderedRounds<T> {
    private final Executor executor;
    /** The actions of the next round, for each name that has a round in progress. Guarded by this object. */
    private final Map<String, List<Action<T>>> waiting = new HashMap<>();

    private record Action<T>(Supplier<CompletableFuture<T>> start, CompletableFuture<T> result) {
        void run() {
            FutureFailures.caught(start)
                    .whenComplete((ok, failure) -> FutureFailures.completeOrFail(result, ok, failure));
        }
    }

    /** @param executor starts the actions */
    OrderedRounds(Executor executor) {
        this.executor = executor;
    }

    /** Completes as the action does. */
    CompletableFuture<T> run(String name, Supplier<CompletableFuture<T>> start) {
        Action<T> action = new Action<>(start, new CompletableFuture<>());
        synchronized (this) {
            List<Action<T>> next = waiting.get(name);
            if (next != null) {
                next.add(action);
                return action.result;
            }
            waiting.put(name, new ArrayList<>());
        }
        begin(name, List.of(action));
        return action.result;
    }

    private void begin(String name, List<Action<T>> round) {
        CompletableFuture.allOf(round.stream().map(Action::result).toArray(CompletableFuture[]::new))
                .whenComplete((ok, failure) -> end(name));
        executor.execute(() -> round.forEach(Action::run));
    }

    private void end(String name) {
        List<Action<T>> next;
        synchronized (this) {
            next = waiting.getOrDefault(name, List.of());
            if (next.isEmpty()) {
                waiting.remove(name);
                return;
            }
            waiting.put(name, new ArrayList<>());
        }
        begin(name, next);
    }
}
