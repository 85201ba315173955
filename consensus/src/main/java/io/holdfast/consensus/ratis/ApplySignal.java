package io.holdfast.consensus.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the thread that applies a group's entries. Ratis' own signal is lost unless the thread waits already, so that thread polls ten times
 * per second. With hundreds of groups, this takes a quarter of a small node. Here a signal stays until the thread takes it. While the thread
 * waits, another one can take its place. Any thread.
 */
final class ApplySignal extends AwaitForSignal {
    private static final long WAIT_SECONDS = 5;

    /** Starts with one, for a signal that Ratis' own object may have lost. */
    private final Semaphore signals = new Semaphore(1);
    /** The right to apply entries. Ratis' thread has it except while it waits. */
    private final Semaphore applying = new Semaphore(0, true);

    private volatile @Nullable Thread ignored;

    ApplySignal() {
        super("apply");
    }

    @Override
    public boolean await(long pollTime, TimeUnit unit) throws InterruptedException {
        boolean isSignalled;
        applying.release();
        try {
            isSignalled = signals.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            applying.acquireUninterruptibly();
        }
        signals.drainPermits(); // the caller looks for work in any case
        return isSignalled;
    }

    @Override
    public void signal() {
        if (ignored == Thread.currentThread()) {
            ignored = null;
        } else {
            wake();
        }
    }

    void wake() {
        signals.release();
    }

    /** The next signal of the calling thread announces entries that it applies itself. */
    void ignoreNext() {
        ignored = Thread.currentThread();
    }

    /** Keeps Ratis' thread waiting until {@link #admit}. Returns false if it works or is about to, or if another thread has its place. */
    boolean tryExclude() {
        return !applying.hasQueuedThreads() && applying.tryAcquire();
    }

    void admit() {
        applying.release();
    }
}
