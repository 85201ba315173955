package io.holdfast.chaos.scenario;

import io.holdfast.chaos.workload.Workload.Sample;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The acknowledgements of one workload. A cluster that acknowledges little has little to lose, so such a run proves nothing.
 *
 * @param beganNanos start of the run, on the clock of the samples
 * @param stoppedNanos when the workload was told to stop
 */
public record Progress(List<Sample> samples, long beganNanos, long stoppedNanos) {
    private static final int OPERATIONS_MIN = 30;
    private static final int OPERATIONS_PER_MINUTE_MIN = 5;

    /** Enough for a restart of all nodes on a small, busy machine. */
    private static final int GAP_SECONDS_MAX = 180;

    /** The longest time from an acknowledgement to the next one, or to the end. */
    double longestGapSeconds() {
        long longest = 0;
        long last = samples.isEmpty() ? beganNanos : samples.get(0).endedNanos();
        for (Sample sample : samples) {
            longest = Math.max(longest, Math.min(sample.endedNanos(), stoppedNanos) - last);
            last = sample.endedNanos();
        }
        return Math.max(longest, stoppedNanos - last) / 1e9;
    }

    /** Empty if the workload got enough acknowledgements. */
    Optional<String> shortfall() {
        long minutes = TimeUnit.NANOSECONDS.toMinutes(stoppedNanos - beganNanos);
        long needed = Math.max(OPERATIONS_MIN, OPERATIONS_PER_MINUTE_MIN * minutes);
        if (samples.size() < needed) {
            return Optional.of("got only " + samples.size() + " acknowledgements, and needs " + needed);
        }
        long gap = Math.round(longestGapSeconds());
        return gap > GAP_SECONDS_MAX
                ? Optional.of("got no acknowledgement for " + gap + " s, and the limit is " + GAP_SECONDS_MAX + " s")
                : Optional.empty();
    }
}
