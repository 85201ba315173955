package io.holdfast.protocols.queues.exchange;

import io.holdfast.node.request.RepeatedTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Measures how long other nodes have not answered. Only silence that this node has watched counts: it may have been the one that was paused
 * or cut off, while the next leader has heard from them. Not thread-safe.
 */
final class SilentNodes {
    /** After a longer time between two rounds, the measurement starts again. */
    private static final Duration BREAK_MAX = Duration.ofSeconds(10);

    private final Map<Integer, Long> silentNanos = new HashMap<>();
    private long roundNanos;

    SilentNodes(long nowNanos) {
        roundNanos = nowNanos;
    }

    /** Call it several times per second. */
    void round(Set<Integer> down, boolean leads, long nowNanos) {
        long passed = nowNanos - roundNanos;
        boolean hasWatched = leads && passed < BREAK_MAX.toNanos();
        roundNanos = nowNanos;
        silentNanos.keySet().removeIf(node -> !hasWatched || !down.contains(node));
        silentNanos.replaceAll((node, nanos) -> nanos + RepeatedTask.runningNanos(passed));
        down.forEach(node -> silentNanos.putIfAbsent(node, 0L));
    }

    /** As of the last round. */
    Duration silence(int node) {
        return Duration.ofNanos(silentNanos.getOrDefault(node, 0L));
    }
}
