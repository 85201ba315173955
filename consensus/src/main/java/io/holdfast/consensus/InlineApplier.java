package io.holdfast.consensus;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Applies small committed entries on the loop, which costs less than waking a worker. A turn has only a short time for them. What does not
 * fit, or could block, goes to other threads. Loop thread.
 */
public final class InlineApplier {
    static final long NANOS_PER_TURN = TimeUnit.MILLISECONDS.toNanos(3);

    /** Consecutive entries of one replica. */
    public interface Portion {
        /** Whether a caller on this node waits for one of the entries. */
        boolean isAwaited();

        /** Applies entries until one could block, or the time is over. Returns whether all are applied. */
        boolean tryApply(BooleanSupplier hasTime);

        /** Gives the remaining entries to the workers. */
        void handOver();
    }

    private final LongSupplier nanos;
    private final Queue<Portion> awaited = new ArrayDeque<>();
    private final Queue<Portion> others = new ArrayDeque<>();
    private final AtomicInteger pauses;
    private long spentNanos;

    /** @param pauses the same for all loops of a node */
    public InlineApplier(LongSupplier nanos, AtomicInteger pauses) {
        this.pauses = pauses;
        this.nanos = nanos;
    }

    public void add(Portion portion) {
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
    public void pause() {
        pauses.incrementAndGet();
        handOverAll();
    }

    public void resume() {
        pauses.decrementAndGet();
    }

    /** Applies the portions for which callers wait. Returns false if there were none. */
    public boolean applyAwaited() {
        return apply(awaited);
    }

    /** Applies all remaining portions. Returns false if there were none. The next turn has its full time again. */
    public boolean finishTurn() {
        boolean hadAny = !awaited.isEmpty() || !others.isEmpty();
        apply(awaited);
        apply(others);
        spentNanos = 0;
        return hadAny;
    }

    public void handOverAll() {
        handOver(awaited);
        handOver(others);
    }

    private boolean apply(Queue<Portion> portions) {
        if (portions.isEmpty()) {
            return false;
        }
        WakeUps.together(() -> {
            long began = nanos.getAsLong() - spentNanos;
            BooleanSupplier hasTime = () -> nanos.getAsLong() - began < NANOS_PER_TURN;
            while (spentNanos < NANOS_PER_TURN && pauses.get() == 0 && !portions.isEmpty()) {
                Portion next = portions.remove();
                if (!next.tryApply(hasTime)) {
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
