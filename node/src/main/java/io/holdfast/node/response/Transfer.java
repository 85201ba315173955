package io.holdfast.node.response;

import java.util.concurrent.TimeUnit;

/** The progress of a response that waits for its client. Only the periodic check of the budget calls its methods. */
final class Transfer {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long DURATION_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    final Reservation reservation;
    final SizeClass sizeClass;
    final Outlet outlet;
    final long beganNanos;

    private long firstSentBytes = -1;
    private long sentBytes;
    private long progressNanos;

    Transfer(Reservation reservation, SizeClass sizeClass, Outlet outlet, long nowNanos) {
        this.reservation = reservation;
        this.sizeClass = sizeClass;
        this.outlet = outlet;
        this.beganNanos = nowNanos;
    }

    void measure(long nowNanos) {
        long sent = outlet.sentBytes();
        if (firstSentBytes < 0 || sent != sentBytes) {
            firstSentBytes = firstSentBytes < 0 ? sent : firstSentBytes;
            sentBytes = sent;
            progressNanos = nowNanos;
        }
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - progressNanos >= STALL_NANOS;
    }

    /** Whether the response takes minutes at the client's speed. */
    boolean isVerySlow(long nowNanos) {
        long nanos = nowNanos - beganNanos;
        return nanos > STALL_NANOS
                && (double) (sentBytes - firstSentBytes) * DURATION_NANOS_MAX / nanos < reservation.bytes();
    }
}
