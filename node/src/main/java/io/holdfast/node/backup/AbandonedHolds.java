package io.holdfast.node.backup;

import io.holdfast.internal.v1.BackupHoldRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the holds that their backups no longer renew. One thread at a time. */
final class AbandonedHolds {
    static final Duration HOLD_TIME = Duration.ofSeconds(30);

    /** When this node first saw each row. A renewal changes the row. */
    private final Map<BackupHoldRow, Long> seenNanos = new HashMap<>();

    /**
     * @param known the holds in this node's image. After a pause or a cut it lacks renewals, even if the node believes that it leads
     * @param current asks for the holds that a majority confirms
     */
    CompletableFuture<List<BackupHoldRow>> find(
            List<BackupHoldRow> known, long nowNanos, Supplier<CompletableFuture<List<BackupHoldRow>>> current) {
        seenNanos.keySet().retainAll(known);
        known.forEach(hold -> seenNanos.putIfAbsent(hold, nowNanos));
        List<BackupHoldRow> overdue = known.stream()
                .filter(hold -> nowNanos - seenNanos.getOrDefault(hold, nowNanos) > HOLD_TIME.toNanos())
                .toList();
        return overdue.isEmpty()
                ? CompletableFuture.completedFuture(overdue)
                : current.get()
                        .thenApply(holds ->
                                overdue.stream().filter(holds::contains).toList());
    }
}
