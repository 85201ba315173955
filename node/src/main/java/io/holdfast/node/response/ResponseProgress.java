package io.holdfast.node.response;

import java.util.concurrent.TimeUnit;

/** The progress of a response that waits for its client. Only the periodic check of the budget calls its methods. */
final class ResponseProgress {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long DURATION_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    /** Progress comes in steps of the client's window. At the speed that a large response needs, a shorter time shows some. */
    private static final long LARGE_TRIAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long LARGE_BYTES = 4_000_000;

    final Reservation reservation;
    final SizeClass sizeClass;
    final ResponseSink sink;
    final long beganNanos;

    private int measurements;
    private long firstNanos;
    private long firstSentBytes;
    private long sentBytes;
    private long progressNanos;

    ResponseProgress(Reservation reservation, SizeClass sizeClass, ResponseSink sink, long nowNanos) {
        this.reservation = reservation;
        this.sizeClass = sizeClass;
        this.sink = sink;
        this.beganNanos = nowNanos;
    }

    void measure(long nowNanos) {
        long sent = sink.sentBytes();
        boolean isFirst = measurements++ < 2; // a sink may answer as of the call before
        if (isFirst) {
            firstNanos = nowNanos;
            firstSentBytes = sent;
        }
        if (isFirst || sent != sentBytes) {
            sentBytes = sent;
            progressNanos = nowNanos;
        }
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - progressNanos >= STALL_NANOS;
    }

    /** Whether the response takes minutes at the client's speed. */
    boolean isVerySlow(long nowNanos) {
        long nanos = nowNanos - firstNanos;
        return nanos > (reservation.bytes() >= LARGE_BYTES ? LARGE_TRIAL_NANOS : STALL_NANOS)
                && (double) (sentBytes - firstSentBytes) * DURATION_NANOS_MAX / nanos < reservation.bytes();
    }
}
