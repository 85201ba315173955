package io.holdfast.client;

import java.util.concurrent.TimeUnit;

/**
 * Computes how many records a {@link QueueWorker} should hold: one for each thread, and as many as its handlers process in 100 ms and in the
 * time that new records take to arrive. A handler counts while it runs, so the window also shrinks if none returns. Times are those of {@link
 * System#nanoTime}. Thread-safe.
 */
final class PrefetchWindow {
    static final int SPARE_MAX = 2000;

    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A longer round trip is an outage, which says nothing about the next one. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
    /** A record is replaced after its settlement, the poll in flight, and the next poll. */
    private static final int ROUND_TRIPS = 3;
    /** The weight that measurements keep at each {@link #resize}. */
    private static final double DECAY = 0.7;
    /** Most growth for each processed record, because a few quick ones prove little. */
    private static final int GROWTH = 8;

    private final int threads;

    private int running;
    private long countedNanos;
    private long newBusyNanos;
    private long newRecords;
    private double busyNanos;
    private double records;
    private long roundTripNanos;
    private int spare;

    PrefetchWindow(int threads) {
        this.threads = threads;
    }

    synchronized void handlerStarted(long nowNanos) {
        count(nowNanos);
        running++;
    }

    synchronized void handlerEnded(long nowNanos) {
        count(nowNanos);
        running--;
        newRecords++;
    }

    private void count(long nowNanos) {
        newBusyNanos += running * (nowNanos - countedNanos);
        countedNanos = nowNanos;
    }

    synchronized void settlementTook(long nanos) {
        roundTripNanos += (Math.min(nanos, ROUND_TRIP_NANOS_MAX) - roundTripNanos) / 8;
    }

    /** Returns the new size. Call it about every 50 ms. */
    synchronized int resize(long nowNanos) {
        count(nowNanos);
        if (newRecords > 0 || running > 0) {
            busyNanos = busyNanos * DECAY + newBusyNanos;
            records = records * DECAY + newRecords;
            double needed = threads * records * (WORK_NANOS + ROUND_TRIPS * roundTripNanos) / Math.max(1, busyNanos);
            spare = (int) Math.min(Math.round(needed), Math.min(SPARE_MAX, spare + GROWTH * newRecords));
            newBusyNanos = 0;
            newRecords = 0;
        }
        return threads + spare;
    }
}
