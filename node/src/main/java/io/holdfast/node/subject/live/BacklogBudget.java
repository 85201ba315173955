package io.holdfast.node.subject.live;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.LiveLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Divides a node's memory for pending messages among its backlogs, so that slow subscribers lose only their own messages. Any thread.
 *
 * <ul>
 *   <li>Three quarters are shared. A backlog can grow to twice of what is free there, so large backlogs stop growing first.
 *   <li>The next eighth is for bursts of backlogs that have lost nothing, and the last eighth only for the small ones among them.
 *   <li>When the shared part is scarce, the largest backlogs without progress must discard their messages.
 *   <li>When half of the part for bursts is used, all that are behind may have to, first those that have stalled longest.
 * </ul>
 */
final class BacklogBudget {
    private static final long SMALL_BYTES = 64 << 10;
    /** The memory that is free has room for so many backlogs that count as small. */
    private static final int SMALL_BACKLOGS = 256;

    private static final long BEHIND_NANOS = 100_000_000;
    private static final long URGENT_INTERVAL_NANOS = 20_000_000;
    private static final long STUCK_NANOS = 2_000_000_000;
    private static final long RECLAIM_INTERVAL_NANOS = 250_000_000;

    final Counter dropped;
    final FanoutMemory memory;

    private final LiveLimits limits;
    private final LongSupplier nanos;
    private final Set<SubscriberBacklog> backlogs = ConcurrentHashMap.newKeySet();
    /** The number of backlogs that have much pending, and lose nothing. */
    private final AtomicInteger shares = new AtomicInteger();

    private final AtomicLong reclaimedNanos;

    private record Candidate(SubscriberBacklog backlog, long bytes, long nanosStalled, long nanosBehind) {}

    BacklogBudget(LiveLimits limits, MemoryShare share, Counter dropped, LongSupplier nanos) {
        this.limits = limits;
        this.dropped = dropped;
        this.nanos = nanos;
        memory = new FanoutMemory(share.limitTo(limits.nodeBytesMax()), nanos);
        reclaimedNanos = new AtomicLong(nanos.getAsLong());
        share.onShortage(this::reclaimIfScarce);
    }

    SubscriberBacklog open(Runnable discard) {
        SubscriberBacklog backlog = new SubscriberBacklog(this, discard);
        backlogs.add(backlog);
        return backlog;
    }

    void closed(SubscriberBacklog backlog) {
        backlogs.remove(backlog);
    }

    long now() {
        return nanos.getAsLong();
    }

    long usedBytes() {
        return memory.used();
    }

    /**
     * Whether a backlog may grow from one size to another.
     *
     * @param addedBytes what the node needs for that: less than the difference if other backlogs hold the content too
     */
    boolean allows(long from, long to, long addedBytes, boolean isSlow) {
        if (from > 0 && to > limits.subscriberBytesMax()) {
            return false;
        }
        long capacity = memory.capacity();
        long used = memory.used() + addedBytes;
        boolean mayUseAll = !isSlow && from <= smallBytes(capacity - used);
        return mayUseAll ? used <= capacity : to <= allowedBytes(capacity, used, isSlow);
    }

    private static long smallBytes(long freeBytes) {
        return Math.min(SMALL_BYTES, freeBytes / SMALL_BACKLOGS);
    }

    /** A backlog up to this size has caught up. A larger one can pause publishers, well before it loses messages. */
    long caughtUpBytes() {
        return smallBytes(memory.capacity() - memory.used()) / 4;
    }

    private static long allowedBytes(long capacity, long used, boolean isSlow) {
        long shared = 2 * (sharedBytes(capacity) - used);
        return isSlow ? shared : Math.max(shared, (capacity / 8 * 7 - used) / 2);
    }

    private static long sharedBytes(long capacity) {
        return capacity / 4 * 3;
    }

    boolean hasRoomForCopies() {
        return memory.used() < memory.capacity() / 8;
    }

    void addShares(int count) {
        shares.addAndGet(count);
    }

    /** About the size at which a backlog begins to drop, if all that have a share grow alike. At least 1. */
    long shareBytes() {
        long capacity = memory.capacity();
        long share = Math.min(
                sharedBytes(capacity) / Math.max(1, shares.get()), allowedBytes(capacity, memory.used(), false));
        return Math.max(1, Math.min(share, limits.subscriberBytesMax()));
    }

    /** The caller must not hold the lock of a backlog. */
    void reclaimIfScarce() {
        memory.growIfFilling();
        long capacity = memory.capacity();
        long used = memory.used();
        long scarceFrom = sharedBytes(capacity) / 4 * 3;
        boolean isUrgent = used > capacity / 16 * 13;
        if (used <= scarceFrom || !isReclaimDue(isUrgent ? URGENT_INTERVAL_NANOS : RECLAIM_INTERVAL_NANOS)) {
            return;
        }
        long freed = evict(used - scarceFrom, BacklogBudget::isStuck, Comparator.comparingLong(Candidate::bytes));
        if (isUrgent) {
            long keptBytes = Math.min(SMALL_BYTES, capacity / 2 / Math.max(1, backlogs.size()));
            evict(
                    used - freed - sharedBytes(capacity),
                    one -> !isStuck(one) && one.pendingBytes() > keptBytes && one.nanosBehind() > BEHIND_NANOS,
                    Comparator.comparingLong(Candidate::nanosStalled).thenComparingLong(Candidate::nanosBehind));
        }
    }

    private boolean isReclaimDue(long intervalNanos) {
        long last = reclaimedNanos.get();
        long now = now();
        return now - last >= intervalNanos && reclaimedNanos.compareAndSet(last, now);
    }

    private static boolean isStuck(SubscriberBacklog backlog) {
        return backlog.pendingBytes() > 0 && backlog.nanosWithoutProgress() > STUCK_NANOS;
    }

    /** Begins with the highest in the order. Returns about how many bytes will be free. */
    private long evict(long wantedBytes, Predicate<SubscriberBacklog> mayLose, Comparator<Candidate> order) {
        List<Candidate> candidates = backlogs.stream()
                .filter(mayLose)
                .map(backlog -> new Candidate(
                        backlog, backlog.proportionalBytes(), backlog.nanosWithoutProgress(), backlog.nanosBehind()))
                .sorted(order.reversed())
                .toList();
        long freed = 0;
        for (int i = 0; i < candidates.size() && freed < wantedBytes; i++) {
            candidates.get(i).backlog.evict();
            freed += candidates.get(i).bytes;
        }
        return freed;
    }
}
