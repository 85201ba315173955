package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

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

    /** The node has refused a write with an error that asks for a retry. */
    static final class Overload extends Exception {
        private static final long serialVersionUID = 1;

        Overload(Object answer) {
            super(answer.toString());
        }
    }

    RoundTrip(List<String> bodies, long offset) {
        this.bodies = bodies;
        this.offset = offset;
        this.missing = new HashSet<>(bodies);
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
