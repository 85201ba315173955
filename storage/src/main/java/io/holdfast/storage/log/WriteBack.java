package io.holdfast.storage.log;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the flushes that no write waits for, for all logs of a node: one at a time, in order, with a pause after each. So a flush that writes
 * do wait for finds at most one other in front of it. The more a node writes, the larger these flushes become; their number stays below 100
 * per second. Thread-safe. Its thread ends when there is no work, and is never interrupted.
 */
public final class WriteBack implements Executor {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_SECONDS = 5;

    /** Each log has at most one flush in the queue. */
    private final Executor thread =
            new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                Thread created = new Thread(work, "segment-write-back");
                created.setDaemon(true);
                return created;
            });

    @Override
    public void execute(Runnable flush) {
        thread.execute(() -> {
            flush.run();
            LockSupport.parkNanos(PAUSE_NANOS);
        });
    }
}
