package io.holdfast.node.metadata;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The leases on the metadata that nodes have announced to this one. While its lease lasts, a node routes messages by its own copy of the
 * metadata. So a change is answered only when each node has it, or has no lease from before the change.
 *
 * <p>A node announces a lease to a majority of the voters, and then reads the current metadata. Whoever asks a majority after a change
 * therefore learns of each lease that can lack the change. In memory only. Any thread.
 */
public final class MetadataLeases {
    /** For its holder, from before the announcement. */
    public static final Duration DURATION = Duration.ofMillis(2700);

    /** For all others, whose clocks may run faster. */
    static final Duration DURATION_FOR_OTHERS = Duration.ofSeconds(3);

    private final LongSupplier nanos;
    private final long startedNanos;
    private final Map<Integer, Long> announcedNanos = new ConcurrentHashMap<>();

    MetadataLeases(LongSupplier nanos) {
        this.nanos = nanos;
        startedNanos = nanos.getAsLong();
    }

    public void announced(int node) {
        announcedNanos.compute(node, (same, earlier) -> nanos.getAsLong());
    }

    /** Those of the nodes that may have a lease. Just after a start these are all, because the earlier process knew more. */
    public List<Integer> holders(Collection<Integer> nodes) {
        long now = nanos.getAsLong();
        return nodes.stream()
                .filter(node -> now - announcedNanos.getOrDefault(node, startedNanos) < DURATION_FOR_OTHERS.toNanos())
                .toList();
    }
}
