package io.holdfast.consensus.raft;

import io.holdfast.consensus.ThreadPools;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the checkpoints of a node over time, because they flush the disk of the journal, and many become due together. It runs one at a
 * time, with a pause after each. When a checkpoint is late, it runs several without pauses. Any thread.
 */
public final class CheckpointQueue {
    public static final int RUNNING_MAX = 2;
    static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    /** A pause is so many times as long as the checkpoint before it. So a replica that has not changed causes none. */
    private static final int PAUSE_FACTOR = 3;

    /** Lets the calling thread wait. */
    public interface Pause {
        void of(long nanos);
    }

    private final Executor threads;
    private final LongSupplier nanoTime;
    private final Pause pause;
    private final Deque<Waiting> requested = new ArrayDeque<>();
    private final Deque<Waiting> forJournal = new ArrayDeque<>();
    private final Set<GroupMachine> holdingOldFiles = ConcurrentHashMap.newKeySet();
    private int running;
    private boolean isJournalsTurn;

    private record Waiting(Runnable checkpoint, long sinceNanos) {}

    /** @param threads at least {@link #RUNNING_MAX} */
    public CheckpointQueue(Executor threads, LongSupplier nanoTime, Pause pause) {
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.pause = pause;
    }

    /** Adds a checkpoint that a caller may wait for. It must not throw. */
    public void request(Runnable checkpoint) {
        add(requested, checkpoint);
    }

    /**
     * Adds a checkpoint that lets the journal drop files, unless one of this machine waits or runs. It must not throw.
     *
     * @param isUrgent whether the machine's log is nearly full
     */
    public void addForJournal(GroupMachine machine, boolean isUrgent, Runnable checkpoint) {
        if (isUrgent) {
            machine.urgeCheckpoint();
        }
        if (holdingOldFiles.add(machine)) {
            addForJournal(() -> {
                try {
                    checkpoint.run();
                } finally {
                    holdingOldFiles.remove(machine);
                }
            });
        }
    }

    /** However many of these wait, a requested one does not wait for all of them. */
    void addForJournal(Runnable checkpoint) {
        add(forJournal, checkpoint);
    }

    private synchronized void add(Deque<Waiting> queue, Runnable checkpoint) {
        queue.add(new Waiting(checkpoint, nanoTime.getAsLong()));
        callThread();
    }

    private synchronized void callThread() {
        if (running < runningMax()) {
            running++;
            if (!ThreadPools.tryExecute(threads, this::work)) {
                running--;
            }
        }
    }

    private void work() {
        for (Waiting next = take(); next != null; next = take()) {
            long began = nanoTime.getAsLong();
            next.checkpoint.run();
            if (isLate()) {
                callThread();
            } else {
                pause.of(Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * (nanoTime.getAsLong() - began)));
            }
        }
    }

    /** Null if the calling thread must end. While both kinds wait, they take turns. */
    private synchronized @Nullable Waiting take() {
        if (running > runningMax() || (requested.isEmpty() && forJournal.isEmpty())) {
            running--;
            return null;
        }
        isJournalsTurn = requested.isEmpty() || (!isJournalsTurn && !forJournal.isEmpty());
        return isJournalsTurn ? forJournal.poll() : requested.poll();
    }

    private int runningMax() {
        return isLate() ? RUNNING_MAX : 1;
    }

    private synchronized boolean isLate() {
        return isLate(requested) || isLate(forJournal);
    }

    private boolean isLate(Deque<Waiting> queue) {
        Waiting first = queue.peek();
        return first != null && nanoTime.getAsLong() - first.sinceNanos >= LATE_NANOS;
    }
}
