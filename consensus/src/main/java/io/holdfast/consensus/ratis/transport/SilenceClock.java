package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.AwakeClock;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Measures for how long followers do not answer. It advances only while the event loops that read the answers are running, so a leader does
 * not blame its followers for a pause or a backlog of its own process. Only one thread advances it; any thread may read it.
 */
final class SilenceClock {
    private final Iterable<? extends Executor> loops;
    private final LongSupplier nanoTime;
    private final AwakeClock awake = new AwakeClock();
    /** Loops that have not had a turn since the last step. */
    private final AtomicInteger busyLoops = new AtomicInteger();

    private volatile long nowMs;

    SilenceClock(Iterable<? extends Executor> loops, LongSupplier nanoTime) {
        this.loops = loops;
        this.nanoTime = nanoTime;
        awake.startAt(0, nanoTime.getAsLong());
    }

    long nowMs() {
        return nowMs;
    }

    /** Call it many times per second. */
    void advance() {
        if (busyLoops.get() == 0) {
            nowMs = awake.now(nanoTime.getAsLong());
            for (Executor loop : loops) {
                busyLoops.incrementAndGet();
                loop.execute(busyLoops::decrementAndGet);
            }
        }
    }
}
