package io.holdfast.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Gives a command some seconds to finish after Ctrl-C. The command calls {@link #close} when it is done. */
public final class UntilInterrupted implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 5;

    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean wanted;

    UntilInterrupted() {
        this(PATIENCE_SECONDS);
    }

    public UntilInterrupted(long patienceSeconds) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            wanted = true;
            try {
                done.await(patienceSeconds, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /** Whether the process should end. */
    public boolean isWanted() {
        return wanted;
    }

    @Override
    public void close() {
        done.countDown();
    }
}
