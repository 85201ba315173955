package io.holdfast.node.queue.feed;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the feeds that have leases and no longer call. A feed that knows of a lease calls its leader every few seconds, so nobody would
 * settle these.
 *
 * @param <H> identifies a feed in one partition
 */
final class SilentFeeds<H> {
    static final Duration QUIET_MAX = Duration.ofSeconds(60);

    private final Map<H, Long> quietMs = new ConcurrentHashMap<>();

    /** Any thread. */
    void called(H holder) {
        quietMs.remove(holder);
    }

    /** Any thread. */
    boolean isEmpty() {
        return quietMs.isEmpty();
    }

    /** Returns those of all current holders that have been quiet for too long. One thread at a time. */
    List<H> round(Set<H> holders, long lapMs) {
        quietMs.keySet().retainAll(holders);
        return holders.stream()
                .filter(holder -> quietMs.merge(holder, lapMs, Long::sum) > QUIET_MAX.toMillis())
                .toList();
    }
}
