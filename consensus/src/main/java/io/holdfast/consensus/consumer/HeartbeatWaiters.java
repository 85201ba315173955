package io.holdfast.consensus.consumer;

import io.holdfast.consensus.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Heartbeats that wait for a change in their group. Any thread. Not stored. */
final class HeartbeatWaiters {
    private final Map<String, Map<CompletableFuture<Void>, Heartbeat>> waiting = new HashMap<>();

    /** Completes at the group's next change, or at the heartbeat's deadline. */
    CompletableFuture<Void> await(Heartbeat heartbeat) {
        CompletableFuture<Void> changed = new CompletableFuture<>();
        String group = heartbeat.request().getGroup();
        synchronized (this) {
            waiting.computeIfAbsent(group, g -> new HashMap<>()).put(changed, heartbeat);
        }
        changed.whenComplete((ok, failure) -> forget(group, changed));
        return changed.completeOnTimeout(
                null, Math.max(0, heartbeat.deadlineNanos() - System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    private synchronized void forget(String group, CompletableFuture<Void> one) {
        Map<CompletableFuture<Void>, Heartbeat> others = waiting.get(group);
        if (others != null && others.remove(one) != null && others.isEmpty()) {
            waiting.remove(group);
        }
    }

    /** The groups in which a heartbeat waits although its member's partitions have changed. */
    synchronized List<String> groupsWithNews(ConsumerGroupTable table) {
        return waiting.entrySet().stream()
                .filter(group -> group.getValue().values().stream().anyMatch(heartbeat -> heartbeat.hasNews(table)))
                .map(Map.Entry::getKey)
                .toList();
    }

    void wake(String group) {
        List<CompletableFuture<Void>> woken;
        synchronized (this) {
            woken = new ArrayList<>(waiting.getOrDefault(group, Map.of()).keySet());
        }
        woken.forEach(one -> one.complete(null));
    }

    void fail(Refusal refusal) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        synchronized (this) {
            waiting.values().forEach(group -> all.addAll(group.keySet()));
        }
        all.forEach(one -> one.completeExceptionally(refusal));
    }
}
