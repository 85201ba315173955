package io.holdfast.consensus.partition;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An end of a log ({@link LogEnds}), and the readers that wait for later offsets. The apply thread advances it; any thread may read
 * it and wait. Not stored: it follows from the log.
 */
final class HighWatermark {
    private volatile long value;
    private final ConcurrentSkipListMap<Ticket, Runnable> waiting = new ConcurrentSkipListMap<>();
    private final AtomicLong tickets = new AtomicLong();

    private record Ticket(long offset, long number) implements Comparable<Ticket> {
        @Override
        public int compareTo(Ticket other) {
            int byOffset = Long.compare(offset, other.offset);
            return byOffset != 0 ? byOffset : Long.compare(number, other.number);
        }
    }

    long value() {
        return value;
    }

    void advance(long to) {
        if (to > value) {
            set(to);
        }
    }

    /** Sets the value, which may also decrease: a log copied from another replica can end at any offset. */
    void set(long to) {
        value = to;
        wake();
    }

    private void wake() {
        Map.Entry<Ticket, Runnable> first = waiting.firstEntry();
        while (first != null && first.getKey().offset < value) {
            if (waiting.remove(first.getKey(), first.getValue())) {
                first.getValue().run();
            }
            first = waiting.firstEntry();
        }
    }

    /** Runs all waiting callbacks although no record has arrived, so that the readers check the state of the replica. */
    void wakeAll() {
        for (Map.Entry<Ticket, Runnable> waiter : waiting.entrySet()) {
            if (waiting.remove(waiter.getKey(), waiter.getValue())) {
                waiter.getValue().run();
            }
        }
    }

    /**
     * Runs {@code wake} once the record at this offset can be read: immediately, or later on the apply thread. The callback must not block;
     * it only passes the work to another thread.
     *
     * @return cancels the wait; has no effect after {@code wake} has run
     */
    Runnable whenPassed(long offset, Runnable wake) {
        Ticket ticket = new Ticket(offset, tickets.incrementAndGet());
        waiting.put(ticket, wake);
        if (value > offset) { // the value may have advanced before the ticket was in the map
            wake();
        }
        return () -> waiting.remove(ticket);
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    int waiters() {
        return waiting.size();
    }
}
