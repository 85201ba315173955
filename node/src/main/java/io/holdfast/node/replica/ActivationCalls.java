package io.holdfast.node.replica;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ActivatedGroup;
import io.holdfast.node.peer.GrpcFutures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks one other node to open replicas. While the limit of calls is in flight, the groups of all callers collect for the next call. Any
 * thread.
 */
final class ActivationCalls {
    private final Function<List<GroupId>, CompletableFuture<List<ActivatedGroup>>> call;
    private final int callsMax;
    private Map<GroupId, CompletableFuture<ActivatedGroup>> waiting = new LinkedHashMap<>();
    private int calls;

    /** @param call completes with an answer for each group, in the same order */
    ActivationCalls(Function<List<GroupId>, CompletableFuture<List<ActivatedGroup>>> call, int callsMax) {
        this.call = call;
        this.callsMax = callsMax;
    }

    /** Completes with an answer for each group, in the same order. Fails if the call fails. */
    CompletableFuture<List<ActivatedGroup>> ask(List<GroupId> groups) {
        List<CompletableFuture<ActivatedGroup>> answers = new ArrayList<>();
        synchronized (this) {
            groups.forEach(group -> answers.add(waiting.computeIfAbsent(group, added -> new CompletableFuture<>())));
        }
        callIfPossible();
        return GrpcFutures.all(answers);
    }

    private void callIfPossible() {
        Map<GroupId, CompletableFuture<ActivatedGroup>> asked;
        synchronized (this) {
            if (waiting.isEmpty() || calls == callsMax) {
                return;
            }
            calls++;
            asked = waiting;
            waiting = new LinkedHashMap<>();
        }
        List<CompletableFuture<ActivatedGroup>> results = List.copyOf(asked.values());
        CompletableFuture.completedFuture(List.copyOf(asked.keySet()))
                .thenCompose(call)
                .thenAccept(answers -> {
                    for (int i = 0; i < results.size(); i++) {
                        results.get(i).complete(answers.get(i));
                    }
                })
                .whenComplete((ok, failure) -> {
                    if (failure != null) {
                        results.forEach(result -> result.completeExceptionally(failure));
                    }
                    synchronized (this) {
                        calls--;
                    }
                    callIfPossible();
                });
    }
}
