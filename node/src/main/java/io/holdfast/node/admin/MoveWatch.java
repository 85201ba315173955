package io.holdfast.node.admin;

import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.placement.EngineProgress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Notices when a move to another engine makes no progress. In memory only, so the time starts again with the node. Thread-safe. */
final class MoveWatch {
    static final Duration STUCK_AFTER = Duration.ofMinutes(1);

    private @Nullable PartitionEngine target;
    private int left;
    private long sinceNanos;

    /** Records the progress, and returns whether the move is stuck. */
    synchronized boolean observe(EngineProgress progress, long nowNanos) {
        if (progress.target() != target || progress.remaining().size() != left) {
            target = progress.target();
            left = progress.remaining().size();
            sinceNanos = nowNanos;
        }
        return left > 0 && nowNanos - sinceNanos >= STUCK_AFTER.toNanos();
    }
}
