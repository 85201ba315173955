package io.holdfast.node.subject.live;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A share of the budget for messages with many receivers. Content that several of them hold counts once. The caller decides what fits, so
 * threads that decide at the same time can exceed the capacity by one message each. Any thread.
 */
public final class FanoutMemory {
    /** Smaller content is copied and counted for each receiver, which is faster. */
    public static final int SHARED_BYTES_MIN = 2 << 10;

    private static final long ASK_INTERVAL_NANOS = 20_000_000;

    private final MemoryShare share;
    private final LongSupplier nanos;
    private final ReferenceCounts holders = new ReferenceCounts();
    private final AtomicLong askedNanos;
    private volatile long lastCapacity;

    public FanoutMemory(MemoryShare share, LongSupplier nanos) {
        this.share = share;
        this.nanos = nanos;
        askedNanos = new AtomicLong(nanos.getAsLong());
    }

    public long used() {
        return share.used();
    }

    /**
     * What it uses and can still get. Callers keep the last eighth for receivers that keep up. That reserve remains when other shares have
     * borrowed the rest of the budget since.
     */
    public long capacity() {
        long used = share.used();
        long last = lastCapacity;
        long capacity = Math.min(share.bytesMax(), Math.max(used + share.available(), Math.min(last, used / 7 * 8)));
        if (capacity != last) {
            lastCapacity = capacity;
        }
        return capacity;
    }

    /** From half of the capacity on, it asks caches for the memory that they have borrowed. */
    public void growIfFilling() {
        if (share.used() > lastCapacity / 2) {
            long last = askedNanos.get();
            long now = nanos.getAsLong();
            if (now - last >= ASK_INTERVAL_NANOS && askedNanos.compareAndSet(last, now)) {
                share.askForMore();
            }
        }
    }

    public void take(long bytes) {
        share.take(bytes);
    }

    /** All holders of the content must name the same size. */
    public void take(Object content, long bytes) {
        if (holders.add(content)) {
            share.take(bytes);
        }
    }

    public void release(long bytes) {
        share.release(bytes);
    }

    public void release(Object content, long bytes) {
        if (holders.remove(content)) {
            share.release(bytes);
        }
    }

    public int holders(Object content) {
        return holders.of(content);
    }
}
