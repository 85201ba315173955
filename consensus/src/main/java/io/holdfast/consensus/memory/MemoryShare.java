package io.holdfast.consensus.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The memory of one use. It tells nobody when memory becomes free, because other shares can free it too: a caller that waits must also try
 * again after a while. Any thread.
 */
public final class MemoryShare {
    private final CommonMemory common;
    private final long guaranteedBytes;
    private final Executor executor;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder shortages = new LongAdder();
    private final List<Runnable> reclaimers = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isReclaimDue = new AtomicBoolean();
    private volatile long bytesMax;

    MemoryShare(CommonMemory common, long guaranteedBytes, long bytesMax, Executor executor) {
        this.common = common;
        this.guaranteedBytes = guaranteedBytes;
        this.bytesMax = bytesMax;
        this.executor = executor;
    }

    /** A share that belongs to no budget. */
    public static MemoryShare of(long bytesMax) {
        return new MemoryShare(new CommonMemory(0, () -> {}), bytesMax, bytesMax, Runnable::run);
    }

    /** Replaces the largest part by the value of a setting. The share still gets only what the budget has. */
    public MemoryShare limitTo(long bytes) {
        bytesMax = bytes;
        return this;
    }

    /** An unused share grants any size, so that nothing is refused forever. */
    public boolean tryTake(long bytes) {
        while (true) {
            long before = used.get();
            long loan = borrowedAt(before + bytes) - borrowedAt(before);
            if (before == 0) {
                common.borrow(loan);
            } else if (before + bytes > bytesMax || !common.tryBorrow(loan)) {
                shortages.increment();
                reclaim();
                return false;
            }
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
            common.giveBack(loan);
        }
    }

    /** Counts bytes that cannot be refused. The other shares can then borrow less. */
    public void take(long bytes) {
        long after = used.addAndGet(bytes);
        common.borrow(borrowedAt(after) - borrowedAt(after - bytes));
        if (after > bytesMax) {
            reclaim();
        }
    }

    public void release(long bytes) {
        long after = used.addAndGet(-bytes);
        common.giveBack(borrowedAt(after + bytes) - borrowedAt(after));
    }

    public long used() {
        return used.get();
    }

    /** How many more bytes it can take at this moment. */
    public long available() {
        long now = used.get();
        return Math.max(0, Math.min(bytesMax - now, Math.max(0, guaranteedBytes - now) + common.free()));
    }

    /** For a use that refuses before its share is full: if other shares keep it from its largest part, they free what they can. */
    public void askForMore() {
        if (available() < bytesMax - used.get()) {
            common.reclaim();
        }
    }

    /** What it uses beyond its limit, or has borrowed from a common part that is overdrawn. */
    long excess() {
        long now = used.get();
        return Math.max(now - bytesMax, Math.min(borrowedAt(now), common.debt()));
    }

    /** What it can have whatever the other shares use. */
    public long guaranteedBytes() {
        return Math.min(guaranteedBytes, bytesMax);
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** How often {@link #tryTake} has failed. */
    public long shortages() {
        return shortages.sum();
    }

    /**
     * Adds a task that frees what it can. It runs when this share is short, or has borrowed while another one is short. That can be very
     * often, and on several threads, so the task must be cheap when it has nothing to free.
     */
    public void onShortage(Runnable task) {
        reclaimers.add(task);
    }

    void countShortage() {
        shortages.increment();
    }

    void reclaimIfBorrowing() {
        if (used.get() > guaranteedBytes) {
            reclaim();
        }
    }

    private void reclaim() {
        if (reclaimers.isEmpty() || isReclaimDue.getAndSet(true)) {
            return;
        }
        try {
            executor.execute(() -> {
                isReclaimDue.set(false);
                reclaimers.forEach(Runnable::run);
            });
        } catch (RejectedExecutionException e) {
            isReclaimDue.set(false); // the node is stopping
        }
    }

    private long borrowedAt(long usedBytes) {
        return Math.max(0, usedBytes - guaranteedBytes);
    }
}
