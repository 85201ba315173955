package io.holdfast.client;

import java.util.concurrent.TimeUnit;

/**
 * Decides how many batches of a partition may be unanswered when a batch is sent that has room left. If answers are fast, several may be,
 * so that no record waits for an earlier one. If answers are slow, the cluster is busy: then only one may be, and new records fill the next
 * batch, because a batch costs about the same whatever its size. This is Nagle's algorithm (RFC 896) for slow answers. Not thread-safe.
 */
final class EagerBatches {
    static final int MOST = 5;
    /** As many batches are sent early as are answered within this time. */
    private static final long WORTH_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final AnswerTime answerTime = new AnswerTime(WORTH_NANOS);

    /** Records the time that an answer took. */
    void answered(long nanos) {
        answerTime.add(nanos);
    }

    /** At least 1. */
    int most() {
        return (int) Math.max(1, Math.min(MOST, WORTH_NANOS / answerTime.nanos()));
    }
}
