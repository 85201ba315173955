package io.holdfast.node.health;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.storage.log.Pause;
import java.io.Closeable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures {@link Pause#PROCESS}: how late a thread wakes that has no other work. A pause can look up to one interval shorter than it is. */
public final class ProcessPauses implements Closeable {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("pause-watch"));
    private long dueNanos = System.nanoTime();

    public ProcessPauses() {
        var unused = thread.scheduleWithFixedDelay(this::wake, 0, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    private void wake() {
        Pause.PROCESS.since(dueNanos);
        dueNanos = System.nanoTime() + INTERVAL_NANOS;
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
