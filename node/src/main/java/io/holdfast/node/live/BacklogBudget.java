package io.holdfast.node.live;

import com.codahale.metrics.Counter;
import io.holdfast.node.config.LiveLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Divides a node's memory for pending messages among its backlogs, so that slow subscribers lose only their own messages. Any thread.
 *
 * <ul>
 *   <li>Three quarters are shared. A backlog can grow to twice of what is free there, so large backlogs stop growing first.
 *   <li>The last quarter is only for small backlogs that have lost nothing.
 *   <li>When the shared part is scarce, the largest backlogs without progress must discard their messages.
 * </ul>
 */
final class BacklogBudget {
    private static final long SMALL_BYTES = 64 << 10;
    private static final long STUCK_NANOS = 2_000_000_000;
    private static final long RECLAIM_INTERVAL_NANOS = 250_000_000;

    final Counter dropped;

    private final LiveLimits limits;
    private final long sharedBytes;
    private final LongSupplier nanos;
    private final Set<Backlog> backlogs = ConcurrentHashMap.newKeySet();
    private final AtomicLong used = new AtomicLong();
    /** The number of backlogs that are not small. */
    private final AtomicInteger large = new AtomicInteger();

    private final AtomicLong reclaimedNanos;

    private record Stuck(Backlog backlog, long bytes) {}

    BacklogBudget(LiveLimits limits, Counter dropped, LongSupplier nanos) {
        this.limits = limits;
        this.dropped = dropped;
        this.nanos = nanos;
        sharedBytes = limits.nodeBytesMax() / 4 * 3;
        reclaimedNanos = new AtomicLong(nanos.getAsLong());
    }

    Backlog open(Runnable discard) {
        Backlog backlog = new Backlog(this, discard);
        backlogs.add(backlog);
        return backlog;
    }

    void closed(Backlog backlog) {
        backlogs.remove(backlog);
    }

    long now() {
        return nanos.getAsLong();
    }

    long usedBytes() {
        return used.get();
    }

    /** Whether a backlog may grow from one size to another. If so, the bytes are reserved. */
    boolean grow(long from, long to, boolean isSlow) {
        if (from > 0 && to > limits.subscriberBytesMax()) {
            return false;
        }
        boolean mayUseAll = from <= SMALL_BYTES && !isSlow;
        long before;
        long after;
        do {
            before = used.get();
            after = before + to - from;
            if (mayUseAll ? after > limits.nodeBytesMax() : to > 2 * (sharedBytes - after)) {
                return false;
            }
        } while (!used.compareAndSet(before, after));
        if (from <= SMALL_BYTES && to > SMALL_BYTES) {
            large.incrementAndGet();
        }
        return true;
    }

    void shrink(long from, long to) {
        used.addAndGet(to - from);
        if (from > SMALL_BYTES && to <= SMALL_BYTES) {
            large.decrementAndGet();
        }
    }

    /** The part of its share that a backlog of this size uses; about 1 when it begins to drop. */
    double fill(long bytes) {
        if (bytes <= SMALL_BYTES) {
            return 0;
        }
        long share = Math.min(sharedBytes / Math.max(1, large.get()), 2 * (sharedBytes - used.get()));
        return (double) bytes / Math.max(1, Math.min(share, limits.subscriberBytesMax()));
    }

    /** The caller must not hold the lock of a backlog. */
    void reclaimIfScarce() {
        long excess = used.get() - sharedBytes / 4 * 3;
        if (excess <= 0) {
            return;
        }
        long last = reclaimedNanos.get();
        long now = now();
        if (now - last < RECLAIM_INTERVAL_NANOS || !reclaimedNanos.compareAndSet(last, now)) {
            return;
        }
        List<Stuck> stuck = new ArrayList<>();
        for (Backlog backlog : backlogs) {
            long bytes = backlog.pendingBytes();
            if (bytes > 0 && backlog.nanosWithoutProgress() > STUCK_NANOS) {
                stuck.add(new Stuck(backlog, bytes));
            }
        }
        stuck.sort(Comparator.comparingLong(Stuck::bytes).reversed());
        for (int i = 0; i < stuck.size() && excess > 0; i++) {
            stuck.get(i).backlog.evict();
            excess -= stuck.get(i).bytes;
        }
    }
}
