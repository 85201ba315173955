package io.holdfast.node.consumer;

import io.holdfast.consensus.consumer.UnusedGroup;
import io.holdfast.node.metadata.Tenure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Measures how long the groups of a shard have been unused, and decides which of them expire. In memory only, so a new process or leader
 * starts again and groups expire later, never earlier. Not thread-safe.
 */
final class IdleGroups {
    private static final Duration CROWDED_WITHOUT_OFFSETS = Duration.ofMinutes(1);

    private final Duration expiry;
    private Map<UnusedGroup, Long> sinceNanos = Map.of();
    private final Tenure seen = new Tenure();

    /** @param expiry zero: only groups without offsets expire, and only in a crowded shard */
    IdleGroups(Duration expiry) {
        this.expiry = expiry;
    }

    /** All times start again in a new {@link Tenure}, because another node may have had members that only a gateway knows. */
    IdleGroups in(long tenure) {
        seen.continues(tenure, () -> sinceNanos = Map.of());
        return this;
    }

    /**
     * The groups that expire now.
     *
     * @param unused all groups that may expire. The time of the others starts again
     * @param hasOffsets whether a group has offsets in a topic that exists
     */
    List<UnusedGroup> expired(
            List<UnusedGroup> unused, Predicate<UnusedGroup> hasOffsets, boolean isCrowded, long nowNanos) {
        Map<UnusedGroup, Long> since = new HashMap<>();
        unused.forEach(group -> since.put(group, sinceNanos.getOrDefault(group, nowNanos)));
        sinceNanos = since;
        return unused.stream()
                .filter(group -> {
                    Duration idle = Duration.ofNanos(nowNanos - since.getOrDefault(group, nowNanos));
                    return (!expiry.isZero() && idle.compareTo(expiry) >= 0)
                            || (isCrowded && idle.compareTo(CROWDED_WITHOUT_OFFSETS) >= 0 && !hasOffsets.test(group));
                })
                .toList();
    }
}
