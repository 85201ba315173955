package io.holdfast.consensus.partition;

import io.holdfast.consensus.ThreadPools;
import java.io.Closeable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The threads that read payloads from disk for followers when the payloads are no longer in memory. All partitions of a node share them.
 */
public final class PayloadReaders implements Closeable {
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final ExecutorService threads;

    public PayloadReaders(int threadCount) {
        threads = Executors.newFixedThreadPool(threadCount, ThreadPools.daemons("payload-reader-%d"));
    }

    /** Runs a read. These threads are never interrupted, because an interrupt would close the files they read. */
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Finishes the pending reads, then stops the threads. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
