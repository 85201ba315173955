package io.holdfast.node.queue.feed;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Finds the feeds that have leases and no longer call. A feed that knows of a lease calls its leader every few seconds, so nobody would
 * settle these. Time counts only while this node is running.
 *
 * @param <H> identifies a feed in one partition
 */
final class SilentFeeds<H> {
    static final Duration QUIET_MAX = Duration.ofSeconds(60);

    /** More time between two rounds means that this node was paused. */
    private static final long ROUND_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTime;
    private final Map<H, Long> quietNanos = new ConcurrentHashMap<>();

    private long roundNanos;

    SilentFeeds(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        roundNanos = nanoTime.getAsLong();
    }

    /** Any thread. */
    void called(H holder) {
        quietNanos.remove(holder);
    }

    /** Any thread. */
    boolean isEmpty() {
        return quietNanos.isEmpty();
    }

    /** Returns those of all current holders that have been quiet for too long. One thread at a time. */
    List<H> round(Set<H> holders) {
        long now = nanoTime.getAsLong();
        long passed = Math.min(now - roundNanos, ROUND_NANOS_MAX);
        roundNanos = now;
        quietNanos.keySet().retainAll(holders);
        return holders.stream()
                .filter(holder -> quietNanos.merge(holder, passed, Long::sum) > QUIET_MAX.toNanos())
                .toList();
    }
}
