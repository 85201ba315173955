package io.holdfast.node.metadata;

/**
 * The time in which a node retries a request. It ends before the deadline, so that the last refusal reaches the caller. Otherwise the caller
 * would learn only that the time is over. Times are those of {@link System#nanoTime}.
 */
public record RetryWindow(long beganNanos, long deadlineNanos) {
    private static final double SHARE_FOR_THE_ANSWER = 0.1;

    public static RetryWindow until(long deadlineNanos) {
        return new RetryWindow(System.nanoTime(), deadlineNanos);
    }

    /** Whether another attempt may start after this pause. */
    public boolean isOpenAfter(long pauseNanos) {
        return !hasLessThan(SHARE_FOR_THE_ANSWER, System.nanoTime() + pauseNanos);
    }

    /** Whether less than this share of the whole time is left at a moment. */
    boolean hasLessThan(double share, long atNanos) {
        return deadlineNanos - atNanos < (deadlineNanos - beganNanos) * share;
    }
}
