package io.holdfast.consensus.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the thread that applies a group's entries. Ratis' own signal is lost unless the thread waits already, so that thread polls ten times
 * per second. With hundreds of groups, this takes a quarter of a small node. Here a signal stays until the thread takes it. Any thread.
 */
final class ApplySignal extends AwaitForSignal {
    private static final long WAIT_SECONDS = 5;

    /** Starts with one, for a signal that Ratis' own object may have lost. */
    private final Semaphore signals = new Semaphore(1);

    ApplySignal() {
        super("apply");
    }

    @Override
    public boolean await(long pollTime, TimeUnit unit) throws InterruptedException {
        boolean isSignalled = signals.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS);
        signals.drainPermits(); // the caller looks for work in any case
        return isSignalled;
    }

    @Override
    public void signal() {
        signals.release();
    }
}
