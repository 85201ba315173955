package io.holdfast.consensus.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the committed entries of all replicas from the loop to the workers, and back. To wake a thread costs more than to apply a small
 * entry, so one worker takes many portions. If it blocks, the next turn of the loop gives the remaining ones to another worker. Loop thread.
 */
final class ApplyQueue {
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    /** So much work justifies another worker. */
    private static final long BYTES_PER_WORKER = 1 << 20;
    /** A portion takes as long as so many bytes, even if it is empty. */
    private static final long BYTES_PER_PORTION = 16 << 10;

    /** No further portion is read while so much waits for a worker. */
    static final long WAITING_BYTES_MAX = Math.max(2, Math.min(PROCESSORS, 8)) * (8L << 20);

    private final Executor workers;
    private final Runnable wakeLoop;
    private final Queue<Portion> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();
    /** Workers that were asked for and have not begun. */
    private final AtomicInteger called = new AtomicInteger();

    private final AtomicLong waitingBytes = new AtomicLong();
    private final ApplyWaiters turns = new ApplyWaiters();

    private long addedBytes;
    private long waitingBytesMax = WAITING_BYTES_MAX;

    private record Portion(Runnable work, long bytes, Runnable afterwards) {}

    /** @param wakeLoop makes the loop call {@link #finish} soon */
    ApplyQueue(Executor workers, Runnable wakeLoop) {
        this.workers = workers;
        this.wakeLoop = wakeLoop;
    }

    /**
     * Whether a replica may read a portion of this size now, and add it. After a start, each replica has one, and together they can be larger
     * than the heap.
     *
     * @param again is called when it may; the same object for all calls of a replica
     * @param isUrgent whether the partition accepts nothing until the portion is applied
     */
    boolean admits(Runnable again, long bytes, boolean isUrgent) {
        return turns.admits(again, bytes, isUrgent, waitingBytesMax - waitingBytes.get());
    }

    /**
     * Adds a portion, which begins at the latest after {@link #start}.
     *
     * @param work runs on a worker
     * @param afterwards runs on the loop
     */
    void add(Runnable work, long bytes, Runnable afterwards) {
        waitingBytes.addAndGet(bytes);
        waiting.add(new Portion(work, bytes, afterwards));
        addedBytes += BYTES_PER_PORTION + bytes;
    }

    /** Calls workers if portions wait. Called in each turn. */
    void start() {
        long wanted = Math.min(PROCESSORS, 1 + addedBytes / BYTES_PER_WORKER);
        addedBytes = 0;
        for (int i = called.get(); i < wanted && !waiting.isEmpty(); i++) {
            called.incrementAndGet();
            workers.execute(this::work);
        }
    }

    private void work() {
        called.decrementAndGet();
        for (Portion next = waiting.poll(); next != null; next = waiting.poll()) {
            waitingBytes.addAndGet(-next.bytes); // a worker that blocks must not hold up other replicas
            next.work.run();
            done.add(next.afterwards);
        }
        if (!done.isEmpty()) {
            wakeLoop.run();
        }
    }

    /** Runs what follows the portions that are done, and calls the replicas for which there is room now. Called in each turn. */
    void finish() {
        for (Runnable next = done.poll(); next != null; next = done.poll()) {
            next.run();
        }
        turns.admitNext(waitingBytesMax - waitingBytes.get());
    }

    long waitingBytes() {
        return waitingBytes.get();
    }

    /** An empty queue admits a portion in any case. */
    void holdAtMost(long bytes) {
        waitingBytesMax = Math.max(1, Math.min(WAITING_BYTES_MAX, bytes));
    }
}
