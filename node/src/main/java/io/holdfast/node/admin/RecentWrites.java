package io.holdfast.node.admin;

import io.holdfast.consensus.raft.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Finds the replicas that have taken records recently, from regular samples of their high watermarks. Thread-safe. */
final class RecentWrites {
    /** The default of {@code partitions.hibernate-after}: Ratis keeps such replicas open. */
    static final Duration RECENT = Duration.ofSeconds(30);

    private Map<GroupId, Seen> seen = Map.of();

    private record Seen(long highWatermark, long busyUntilNanos) {}

    /** @param highWatermarks of all open replicas */
    synchronized void sample(Map<GroupId, Long> highWatermarks, long nowNanos) {
        Map<GroupId, Seen> next = new HashMap<>();
        highWatermarks.forEach((group, end) -> {
            Seen before = seen.getOrDefault(group, new Seen(end, nowNanos));
            next.put(group, end > before.highWatermark ? new Seen(end, nowNanos + RECENT.toNanos()) : before);
        });
        seen = next;
    }

    synchronized int count(long nowNanos) {
        return (int) seen.values().stream()
                .filter(one -> one.busyUntilNanos - nowNanos > 0)
                .count();
    }
}
