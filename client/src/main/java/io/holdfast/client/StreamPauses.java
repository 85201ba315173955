package io.holdfast.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits how often a producer opens a stream to a node that is down or starts. Each partition retries by itself, so a thousand of them would
 * send all their batches to the node several times a second. Guarded by the producer's lock.
 */
final class StreamPauses {
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The nodes that have not answered since a stream broke, with the end of their pause. */
    private final Map<String, Long> endNanos = new HashMap<>();

    /** A single stream can break although the node works. So the pauses begin with the second one in a row. */
    void broke(String address, long nowNanos) {
        endNanos.put(address, endNanos.containsKey(address) ? nowNanos + PAUSE_NANOS : nowNanos);
    }

    void answered(String address) {
        endNanos.remove(address);
    }

    boolean isPaused(String address, long nowNanos) {
        Long end = endNanos.get(address);
        return end != null && nowNanos - end < 0;
    }
}
