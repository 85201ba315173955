package io.holdfast.client;

import java.util.concurrent.TimeUnit;

/** A running mean of the time that a node takes to answer a batch. Not thread-safe. */
final class AnswerTime {
    /** Weight of the latest answer. */
    private static final double SHARE = 0.125;
    /** Longer times count as this, so that an exception, such as the loss of a leader, does not affect the mean for long. */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private double nanos;

    /** @param nanos assumed before the first answer */
    AnswerTime(long nanos) {
        this.nanos = nanos;
    }

    void add(long answerNanos) {
        nanos += SHARE * (Math.min(NANOS_MAX, answerNanos) - nanos);
    }

    double nanos() {
        return nanos;
    }
}
