package io.holdfast.consensus.proposal;

import io.holdfast.consensus.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets appends wait briefly for the rest of their producer's window. Kafka's producers have at most five requests unanswered, and send the
 * next ones when the answers arrive. If the first of these got an entry of its own, the other four would wait for it, and each window would
 * take two entries in a row.
 *
 * <p>Waiting saves an entry, but no entry is in flight while the producer sends. So it pays if the producer replaces its answered batches
 * clearly faster than an entry takes. This class measures both times. A producer that sends at its own pace needs as long as an entry, and
 * so does not wait. Any thread.
 */
final class WindowRefill {
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    /** With fewer unanswered, the producer could send more, and does not wait for the node. */
    private static final int FULL_WINDOW_BATCHES = 5;
    /** From this size on, waiting needs no measurement, because throughput matters more than latency. */
    private static final long LARGE_WINDOW_BYTES = 128 << 10;
    /** With more, entries are large without waiting. */
    private static final long WINDOW_BYTES_MAX = 1 << 20;

    // Times of a refill, as parts of the time of the entry before it.
    private static final double FAST = 2.0 / 3;
    private static final double SLOWEST = 2;
    /** Weight of the latest refill in the mean. */
    private static final double SHARE = 0.125;

    private final LongSupplier nanos;
    private final Timer timer;
    private long proposedNanos;
    private int expectedBatches;
    private long untilNanos;
    private boolean timerSet;

    private double meanRefill = 1;
    // The refill that is being measured.
    private int missingBatches;
    private long answeredNanos;
    private long entryNanos;

    WindowRefill(LongSupplier nanos, Timer timer) {
        this.nanos = nanos;
        this.timer = timer;
    }

    /** Records that an entry with appends was proposed. */
    synchronized void proposed() {
        proposedNanos = nanos.getAsLong();
        expectedBatches = 0;
    }

    /**
     * Records that batches of such a producer are about to be answered. The wait that follows is never longer than their entry has taken.
     *
     * @param windowBatches all unanswered batches, including these
     * @param windowBytes their size
     */
    synchronized void answered(int batches, int windowBatches, long windowBytes) {
        long now = nanos.getAsLong();
        boolean isFull = windowBatches >= FULL_WINDOW_BATCHES;
        if (isFull && 2 * batches >= windowBatches) { // a few batches say little about the time for all
            if (missingBatches > 0) {
                measured(SLOWEST);
            }
            missingBatches = most(batches);
            answeredNanos = now;
            entryNanos = Math.max(1, now - proposedNanos);
        }
        boolean pays = windowBytes >= LARGE_WINDOW_BYTES || (isFull && meanRefill <= FAST);
        expectedBatches = pays && windowBytes <= WINDOW_BYTES_MAX ? most(windowBatches) : 0;
        untilNanos = now + Math.min(WAIT_NANOS_MAX, now - proposedNanos);
    }

    /** Among many producers, some pause. */
    private static int most(int batches) {
        return batches - batches / 10;
    }

    /** Records that a batch of such a producer has arrived. */
    synchronized void arrived() {
        if (missingBatches > 0 && --missingBatches == 0) {
            measured((double) (nanos.getAsLong() - answeredNanos) / entryNanos);
        }
    }

    private void measured(double refill) {
        meanRefill += SHARE * (Math.min(refill, SLOWEST) - meanRefill);
    }

    /** Whether so many waiting batches should wait for more. If so, {@code turn} runs when the caller should ask again. */
    synchronized boolean waits(int waitingBatches, Runnable turn) {
        long left = waitingBatches < expectedBatches ? untilNanos - nanos.getAsLong() : 0;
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
