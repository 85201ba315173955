package io.holdfast.node.queue.push;

import java.util.concurrent.TimeUnit;

/** How fast one node pushes the records of one group: successes speed it up, and failures slow it down. One thread. */
final class PushRate {
    static final int REQUESTS_MIN = 4;
    static final int REQUESTS_MAX = 64;
    static final long BACKOFF_MS_MIN = 100;
    static final long BACKOFF_MS_MAX = 10_000;

    private int requests = REQUESTS_MIN;
    /** Number of pauses since the last success. */
    private int pauses;

    private long resumeNanos;

    /** The delay after a failure that has so many before it. */
    static long backoffMs(int failuresBefore) {
        return Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN << Math.min(failuresBefore, Integer.SIZE));
    }

    /** How many requests may be open. */
    int requests() {
        return requests;
    }

    /** Time until the next request may start; 0 for now. */
    long pauseNanos(long nowNanos) {
        return pauses == 0 ? 0 : Math.max(0, resumeNanos - nowNanos);
    }

    /**
     * If the endpoint refuses a record again, the cause is probably in the record. That does not count: otherwise a few such records
     * would keep all others waiting. Requests that fail together count once.
     */
    void ended(PushResult answer, boolean isRetry, long nowNanos) {
        if (answer.isSuccess()) {
            pauses = 0;
            requests = Math.min(REQUESTS_MAX, requests + 1);
        } else if (!(isRetry && answer.hasResponse()) && pauseNanos(nowNanos) == 0) {
            resumeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(backoffMs(pauses++));
            requests = Math.max(REQUESTS_MIN, requests / 2);
        }
    }
}
