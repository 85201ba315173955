package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for messages that the broker has not seen yet: those that have arrived in part, and those of open transactions. To wait
 * for memory would not help, because only further frames free it. Any thread.
 */
public final class ContentMemory {
    private static final int CONNECTION_PART = 2;

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public ContentMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public long used() {
        return used.get();
    }

    public Share newShare() {
        return new Share();
    }

    /** What one connection has. On its event loop. */
    public final class Share {
        private long taken;

        /** @throws Refusal OVERLOADED if the connection or the node has too much */
        public void take(long bytes) {
            taken += bytes;
            if (used.addAndGet(bytes) > bytesMax || taken > bytesMax / CONNECTION_PART) {
                release(bytes);
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "send fewer messages at once: the node has no memory for more that are incomplete or not committed");
            }
        }

        /** At most what is left. */
        public void release(long bytes) {
            long released = Math.min(bytes, taken);
            taken -= released;
            used.addAndGet(-released);
        }

        public void releaseAll() {
            release(taken);
        }
    }
}
