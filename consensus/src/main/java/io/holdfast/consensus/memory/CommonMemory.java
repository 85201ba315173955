package io.holdfast.consensus.memory;

import java.util.concurrent.atomic.AtomicLong;

/** The part of a budget from which shares borrow. Any thread. */
final class CommonMemory {
    private final AtomicLong free;
    private final Runnable onShortage;

    CommonMemory(long bytes, Runnable onShortage) {
        this.free = new AtomicLong(bytes);
        this.onShortage = onShortage;
    }

    long free() {
        return Math.max(0, free.get());
    }

    /** What was borrowed beyond its size. */
    long debt() {
        return Math.max(0, -free.get());
    }

    boolean tryBorrow(long bytes) {
        if (bytes == 0 || free.getAndUpdate(left -> left < bytes ? left : left - bytes) >= bytes) {
            return true;
        }
        onShortage.run();
        return false;
    }

    void reclaim() {
        onShortage.run();
    }

    /** Also beyond what is free. */
    void borrow(long bytes) {
        if (bytes > 0 && free.addAndGet(-bytes) < 0) {
            onShortage.run();
        }
    }

    void giveBack(long bytes) {
        if (bytes > 0) {
            free.addAndGet(bytes);
        }
    }
}
