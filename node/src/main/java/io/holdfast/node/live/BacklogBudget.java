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
 *   <li>The next eighth is for bursts of backlogs that have lost nothing, and the last eighth only for the small ones among them.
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
    /** The number of backlogs that have much pending, and lose nothing. */
    private final AtomicInteger shares = new AtomicInteger();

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
            if (mayUseAll ? after > limits.nodeBytesMax() : to > allowedBytes(after, isSlow)) {
                return false;
            }
        } while (!used.compareAndSet(before, after));
        return true;
    }

    private long allowedBytes(long usedBytes, boolean isSlow) {
        long shared = 2 * (sharedBytes - usedBytes);
        return isSlow ? shared : Math.max(shared, (limits.nodeBytesMax() / 8 * 7 - usedBytes) / 2);
    }

    void shrink(long from, long to) {
        used.addAndGet(to - from);
    }

    void addShares(int count) {
        shares.addAndGet(count);
    }

    /** About the size at which a backlog begins to drop, if all that have a share grow alike. At least 1. */
    long shareBytes() {
        long share = Math.min(sharedBytes / Math.max(1, shares.get()), allowedBytes(used.get(), false));
        return Math.max(1, Math.min(share, limits.subscriberBytesMax()));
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
