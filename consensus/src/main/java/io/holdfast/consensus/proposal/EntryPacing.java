package io.holdfast.consensus.proposal;

import io.holdfast.consensus.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many Raft entries the partitions of a node have in flight together. An entry costs about the same whatever its size. When many
 * partitions are busy, fewer and larger entries are therefore more efficient: above the limit, partitions wait their turn and collect
 * appends meanwhile.
 *
 * <p>An entry that takes longer than {@link #PATIENCE_NANOS} no longer counts, so that a partition without a majority or a slow disk does
 * not block the others. The limit can change at any time. Any thread. The callback of a waiting partition runs on the thread that completed
 * an entry, or on the timer.
 */
public final class EntryPacing {
    static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final IntSupplier NO_LIMIT = () -> Integer.MAX_VALUE;
    /** Without a limit nothing is counted, so that the partitions share no lock. */
    private static final Permit UNCOUNTED = new Permit(0);

    private final IntSupplier entriesMax;
    private final SharedEntries sharedEntries;
    private final LongSupplier nanos;
    private final Timer timer;
    /** Permits in use, oldest first. */
    private final LinkedHashSet<Permit> inFlight = new LinkedHashSet<>();

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean timerSet;

    /** Allows one entry to be in flight. */
    static final class Permit {
        private final long sinceNanos;

        private Permit(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    EntryPacing(IntSupplier entriesMax, SharedEntries sharedEntries, LongSupplier nanos, Timer timer) {
        this.entriesMax = entriesMax;
        this.sharedEntries = sharedEntries;
        this.nanos = nanos;
        this.timer = timer;
    }

    public static EntryPacing ofThisMachine(Timer timer) {
        int processors = Runtime.getRuntime().availableProcessors();
        BusyProcessors busy = BusyProcessors.ofThisMachine();
        return new EntryPacing(
                new EntryLimit(processors, busy),
                new SharedEntries(processors, busy, System::nanoTime),
                System::nanoTime,
                timer);
    }

    /** Lets every entry go at once, because the entries of all partitions share their flushes and messages anyway. */
    public static EntryPacing unlimited(Timer timer) {
        return new EntryPacing(NO_LIMIT, new SharedEntries(1, () -> false, System::nanoTime), System::nanoTime, timer);
    }

    long nanoTime() {
        return nanos.getAsLong();
    }

    /** For one partition, with the clock of this pacing. */
    WindowRefill newRefill() {
        return new WindowRefill(nanos, timer);
    }

    /** Records that a partition writes an entry for a queue command. */
    void commanded(Object partition) {
        sharedEntries.commanded(partition);
    }

    /**
     * Whether small appends should wait for the partition's next queue command. If so, {@code turn} runs when they have waited long enough.
     */
    boolean waitsForCommand(Object partition, Runnable turn) {
        long wait = sharedEntries.waitNanos(partition);
        if (wait <= 0) {
            return false;
        }
        timer.schedule(turn, wait);
        return true;
    }

    /** Returns a permit if there is one. Otherwise returns null and later runs {@code turn} once, when the caller should try again. */
    @Nullable
    Permit tryAcquire(Runnable turn) {
        return entriesMax == NO_LIMIT ? UNCOUNTED : tryAcquireCounted(turn);
    }

    private synchronized @Nullable Permit tryAcquireCounted(Runnable turn) {
        if (!hasRoom()) {
            waiting.add(turn);
            setTimer();
            return null;
        }
        Permit permit = new Permit(nanos.getAsLong());
        inFlight.add(permit);
        return permit;
    }

    /** Returns the permit of a completed entry, and runs the next waiting callback on this thread. */
    void release(Permit permit) {
        if (permit == UNCOUNTED) {
            return;
        }
        Runnable next;
        synchronized (this) {
            inFlight.remove(permit);
            next = hasRoom() ? waiting.poll() : null;
        }
        if (next != null) {
            next.run();
        }
    }

    /**
     * Returns the permit of an entry that was refused at once. The timer runs the next callback, so that a series of refusals does not
     * overflow the stack.
     */
    synchronized void releaseUnused(Permit permit) {
        inFlight.remove(permit);
        passTurn();
    }

    /** Passes the turn on if a callback had nothing to propose. */
    synchronized void passTurn() {
        if (!waiting.isEmpty()) {
            timer.schedule(this::wake, 0);
        }
    }

    private boolean hasRoom() {
        long now = nanos.getAsLong();
        Iterator<Permit> oldest = inFlight.iterator();
        while (oldest.hasNext() && now - oldest.next().sinceNanos >= PATIENCE_NANOS) {
            oldest.remove();
        }
        return inFlight.size() < entriesMax.getAsInt();
    }

    private void setTimer() {
        if (!timerSet) {
            timerSet = true;
            Permit oldest = inFlight.iterator().next();
            timer.schedule(
                    () -> {
                        synchronized (this) {
                            timerSet = false;
                        }
                        wake();
                    },
                    Math.max(0, oldest.sinceNanos + PATIENCE_NANOS - nanos.getAsLong()));
        }
    }

    private void wake() {
        List<Runnable> turns = new ArrayList<>();
        synchronized (this) {
            while (hasRoom() && turns.size() < entriesMax.getAsInt() - inFlight.size() && !waiting.isEmpty()) {
                turns.add(waiting.remove());
            }
            if (!waiting.isEmpty() && !inFlight.isEmpty()) {
                setTimer();
            }
        }
        turns.forEach(Runnable::run);
    }
}
