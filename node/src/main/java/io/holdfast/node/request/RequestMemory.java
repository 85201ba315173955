package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for requests that clients send to this node, over all protocols. It counts a request from its first byte until the node
 * has answered it. Requests above the limit are refused, not queued. A single user can have half of the memory, so that others can still
 * send requests. Any thread.
 */
public final class RequestMemory {
    private static final int USER_PART = 2;
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();
    private final Map<String, Long> byUser = new ConcurrentHashMap<>();

    public RequestMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Bytes of the requests that the node has now. */
    public long used() {
        return used.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Bytes of the requests of a user; 0 for other senders. */
    public long usedBy(Principal user) {
        return user.kind() == Principal.Kind.USER ? byUser.getOrDefault(user.name(), 0L) : 0;
    }

    /** @param from its sender; clients without credentials are not limited one by one */
    public Request request(Principal from) {
        return new Request(from.kind() == Principal.Kind.USER ? from.name() : "");
    }

    private static Refusal refusal(String why) {
        return Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, "try again in a moment: " + why, RETRY);
    }

    /** The memory of one request. */
    public final class Request {
        private final String user;
        /** Guarded by this object. */
        private long taken;
        /** Guarded by this object. */
        private boolean hasEnded;

        private Request(String user) {
            this.user = user;
        }

        /**
         * Reserves memory for a part of the request. The only request of the node, or of its user, may have any size, so that no request is
         * refused forever.
         *
         * @throws Refusal OVERLOADED if other requests use the memory
         */
        public synchronized void take(long count) {
            if (hasEnded) {
                return;
            }
            long all = used.addAndGet(count);
            long own = user.isEmpty() ? 0 : byUser.merge(user, count, Long::sum);
            taken += count;
            if (all > bytesMax && all > taken) {
                release(count);
                throw refusal("the node receives too many requests");
            }
            if (own > bytesMax / USER_PART && own > taken) {
                release(count);
                throw refusal("user '" + user + "' has too many requests in progress");
            }
        }

        /** Gives a part of it back, at most what is left. */
        public synchronized void release(long count) {
            long released = Math.min(count, taken);
            taken -= released;
            used.addAndGet(-released);
            if (!user.isEmpty()) {
                byUser.computeIfPresent(user, (name, bytes) -> bytes == released ? null : bytes - released);
            }
        }

        /** Gives all of it back. The request takes no more after that. */
        public synchronized void end() {
            release(taken);
            hasEnded = true;
        }
    }
}
