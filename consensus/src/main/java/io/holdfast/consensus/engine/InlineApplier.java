package io.holdfast.consensus.engine;

import io.holdfast.consensus.WakeUps;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Applies small committed entries on the loop, which costs less than waking a worker. A turn has only a short time for them. What does not
 * fit, or could block, goes to the {@link ApplyQueue}. Loop thread.
 */
final class InlineApplier {
    static final long NANOS_PER_TURN = TimeUnit.MILLISECONDS.toNanos(3);

    /** Consecutive entries of one replica. */
    interface Portion {
        /** Whether a caller on this node waits for one of the entries. */
        boolean isAwaited();

        /** Applies entries until one could block. Returns whether all are applied. */
        boolean tryApply();

        /** Gives the remaining entries to the workers. */
        void handOver();
    }

    private final LongSupplier nanos;
    private final Queue<Portion> awaited = new ArrayDeque<>();
    private final Queue<Portion> others = new ArrayDeque<>();
    private final AtomicInteger pauses;
    private long spentNanos;

    /** @param pauses the same for all loops of a node */
    InlineApplier(LongSupplier nanos, AtomicInteger pauses) {
        this.pauses = pauses;
        this.nanos = nanos;
    }

    void add(Portion portion) {
        if (pauses.get() > 0) {
            portion.handOver();
        } else {
            (portion.isAwaited() ? awaited : others).add(portion);
        }
    }

    /**
     * Leaves the entries of all loops to the workers until {@link #resume}. A replica that copies a checkpoint waits for the loop under its state lock,
     * and what follows the result of an entry may ask any replica.
     */
    void pause() {
        pauses.incrementAndGet();
        handOverAll();
    }

    void resume() {
        pauses.decrementAndGet();
    }

    /** Applies the portions for which callers wait. Returns false if there were none. */
    boolean applyAwaited() {
        return apply(awaited);
    }

    /** Applies all remaining portions. Returns false if there were none. The next turn has its full time again. */
    boolean finishTurn() {
        boolean hadAny = !awaited.isEmpty() || !others.isEmpty();
        apply(awaited);
        apply(others);
        spentNanos = 0;
        return hadAny;
    }

    void handOverAll() {
        handOver(awaited);
        handOver(others);
    }

    private boolean apply(Queue<Portion> portions) {
        if (portions.isEmpty()) {
            return false;
        }
        WakeUps.together(() -> {
            long began = nanos.getAsLong() - spentNanos;
            while (spentNanos < NANOS_PER_TURN && pauses.get() == 0 && !portions.isEmpty()) {
                Portion next = portions.remove();
                if (!next.tryApply()) {
                    next.handOver();
                }
                spentNanos = nanos.getAsLong() - began;
            }
        });
        handOver(portions);
        return true;
    }

    private static void handOver(Queue<Portion> portions) {
        for (Portion next = portions.poll(); next != null; next = portions.poll()) {
            next.handOver();
        }
    }
}
