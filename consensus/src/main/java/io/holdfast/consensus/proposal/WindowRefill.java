package io.holdfast.consensus.proposal;

import io.holdfast.consensus.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets appends wait briefly for the rest of their producer's window. Kafka's producers have at most five requests unanswered, and send the
 * next ones when the answers arrive. If the first of these got an entry of its own, the other four would wait for it, and each window would
 * take two entries in a row. Any thread.
 */
final class WindowRefill {
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    /** With less unanswered, latency matters more than throughput. */
    private static final long WINDOW_BYTES_MIN = 128 << 10;
    /** With more, entries are large without waiting. */
    private static final long WINDOW_BYTES_MAX = 1 << 20;

    private final LongSupplier nanos;
    private final Timer timer;
    private long proposedNanos;
    private long expectedBytes;
    private long untilNanos;
    private boolean timerSet;

    WindowRefill(LongSupplier nanos, Timer timer) {
        this.nanos = nanos;
        this.timer = timer;
    }

    /** Records that an entry with appends was proposed. */
    synchronized void proposed() {
        proposedNanos = nanos.getAsLong();
        expectedBytes = 0;
    }

    /**
     * Records that batches of such a producer are about to be answered. The wait that follows is never longer than their entry has taken.
     *
     * @param windowBytes of all unanswered batches, including these
     */
    synchronized void answered(long windowBytes) {
        long now = nanos.getAsLong();
        boolean pays = windowBytes >= WINDOW_BYTES_MIN && windowBytes <= WINDOW_BYTES_MAX;
        expectedBytes = pays ? windowBytes * 9 / 10 : 0; // the sizes of batches vary
        untilNanos = now + Math.min(WAIT_NANOS_MAX, now - proposedNanos);
    }

    /** Whether so many waiting bytes should wait for more. If so, {@code turn} runs when the caller should ask again. */
    synchronized boolean waits(long waitingBytes, Runnable turn) {
        long left = waitingBytes < expectedBytes ? untilNanos - nanos.getAsLong() : 0;
        if (left > 0 && !timerSet) {
            timer.schedule(() -> onTime(turn), left);
            timerSet = true;
        }
        return left > 0;
    }

    private void onTime(Runnable turn) {
        synchronized (this) {
            timerSet = false;
        }
        turn.run();
    }
}
