package io.holdfast.node.security;

import io.holdfast.consensus.RateLimit;
import io.holdfast.v1.UserLimits;

/**
 * Counts the usage of one user on this node. Earlier usage delays a request, but its own size does not, so each legal request has its turn.
 * Each method that takes something returns the nanoseconds until that turn, and takes nothing if they exceed the caller's patience. Any thread.
 */
final class UserThrottle {
    private final RateLimit publish = new RateLimit();
    private final RateLimit consume = new RateLimit();
    private final RateLimit requests = new RateLimit();

    void set(UserLimits limits) {
        publish.set(limits.getPublishBytesPerSecond());
        consume.set(limits.getConsumeBytesPerSecond());
        requests.set(limits.getRequestsPerSecond());
    }

    /**
     * Takes a turn for a request.
     *
     * @param publishedBytes 0 for a request that writes no records
     * @param consumes whether the request reads records
     */
    synchronized long request(int publishedBytes, boolean consumes, long patienceNanos, long nowNanos) {
        long wait = waitNanos(consumes, nowNanos);
        if (publishedBytes > 0) {
            wait = Math.max(wait, publish.waitNanos(nowNanos));
        }
        if (wait <= patienceNanos) {
            requests.charge(1, nowNanos);
            publish.charge(publishedBytes, nowNanos);
        }
        return wait;
    }

    /** The time until the turn of a request that writes no records. Takes nothing. */
    long waitNanos(boolean consumes, long nowNanos) {
        return Math.max(requests.waitNanos(nowNanos), consumes ? consume.waitNanos(nowNanos) : 0);
    }

    /** Takes a turn for records of a request that has had its own turn. */
    synchronized long records(int bytes, long patienceNanos, long nowNanos) {
        long wait = publish.waitNanos(nowNanos);
        if (wait <= patienceNanos) {
            publish.charge(bytes, nowNanos);
        }
        return wait;
    }

    /** The time until the turn of a request that writes records. Takes nothing. */
    long publishWaitNanos(long nowNanos) {
        return Math.max(requests.waitNanos(nowNanos), publish.waitNanos(nowNanos));
    }

    /** Takes a turn for a response with records. */
    synchronized long response(int bytes, long patienceNanos, long nowNanos) {
        long wait = consume.waitNanos(nowNanos);
        if (wait <= patienceNanos) {
            consume.charge(bytes, nowNanos);
        }
        return wait;
    }

    /** Gives back what {@link #request} took for records that were not stored. */
    void notPublished(int bytes) {
        publish.giveBack(bytes);
    }
}
