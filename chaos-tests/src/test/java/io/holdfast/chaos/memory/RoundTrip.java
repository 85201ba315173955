package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Messages that a well-behaved client publishes and then receives. One thread. */
final class RoundTrip {
    final List<String> bodies;

    /** The end of the topic before the first message. */
    final long offset;

    private final Set<String> missing;
    private final long deadline = System.nanoTime() + PATIENCE.toNanos();

    /** The client sets it. From then on, a failure is no reason to publish again. */
    boolean isAcknowledged;

    RoundTrip(List<String> bodies, long offset) {
        this.bodies = bodies;
        this.offset = offset;
        this.missing = new HashSet<>(bodies);
    }

    /** Divides the messages for a client that subscribes first, and so must read while it publishes. */
    List<List<String>> windows(int bytes) {
        return Lists.partition(bodies, Math.max(1, bytes / bodies.get(0).length()));
    }

    boolean isWaitingFor(List<String> window) {
        return isWaiting() && !Collections.disjoint(missing, window);
    }

    void received(String body) {
        missing.remove(body);
    }

    void received(byte[] body) {
        received(new String(body, ISO_8859_1));
    }

    /** Whether messages are missing. Fails if they have been for too long. */
    boolean isWaiting() {
        if (!missing.isEmpty() && System.nanoTime() > deadline) {
            throw new AssertionError(missing.size() + " of " + bodies.size() + " messages have not arrived");
        }
        return !missing.isEmpty();
    }
}
