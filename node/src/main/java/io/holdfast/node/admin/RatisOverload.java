package io.holdfast.node.admin;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * Detects that the load of this node is too high for Ratis. A sign must show in four of five samples of the last five minutes, so a burst or
 * a node that warms up does not count. In memory only. Thread-safe.
 */
final class RatisOverload {
    static final Duration SAMPLE_EVERY = Duration.ofSeconds(5);
    static final int SAMPLES = 60;
    static final int OVERLOADED_MIN = SAMPLES * 4 / 5;

    /** With fewer, the cost of Ratis for each partition is not what fills the processors. docs/performance.md measures this load. */
    static final int BUSY_MIN = 16;

    private static final int WAITING_MIN = 2;

    /** Leaves time to act before the node refuses partitions. */
    private static final double OPEN_SHARE = 0.75;

    private final int openMax;
    private final Deque<Sample> samples = new ArrayDeque<>();

    /**
     * The replicas on Ratis at one moment.
     *
     * @param busy those that have taken records recently
     * @param waiting those whose next Raft entry waits, because the processors or the disk are too busy
     */
    record Sample(int open, int busy, int waiting) {}

    RatisOverload(int openMax) {
        this.openMax = openMax;
    }

    synchronized void add(Sample sample) {
        if (samples.size() == SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(sample);
    }

    /** What shows that the node has outgrown Ratis; empty if it has not. */
    synchronized String sign() {
        if (lasts(this::isCrowded)) {
            return "up to " + samples.stream().mapToInt(Sample::open).max().orElse(0)
                    + " partitions are active, and partitions.open-max allows " + openMax;
        }
        if (lasts(RatisOverload::waits)) {
            return "writes wait for their turn, with up to "
                    + samples.stream().mapToInt(Sample::busy).max().orElse(0) + " busy partitions";
        }
        return "";
    }

    private boolean lasts(Predicate<Sample> isOverloaded) {
        return samples.stream().filter(isOverloaded).count() >= OVERLOADED_MIN;
    }

    private boolean isCrowded(Sample sample) {
        return sample.open() >= OPEN_SHARE * openMax;
    }

    private static boolean waits(Sample sample) {
        return sample.busy() >= BUSY_MIN && sample.waiting() >= WAITING_MIN;
    }
}
