package io.holdfast.consensus;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import java.util.Optional;

/** When a queue group or a consumer group will have caught up in a partition. */
public final class Forecast {
    /** Twice the time after which Kafka's consumers commit by default. */
    private static final long KEEPING_UP_SECONDS = 10;

    private Forecast() {}

    /**
     * Zero for a group that keeps up. Such a group always has a few recent records left, and its two rates differ only by chance. Empty if the
     * backlog does not shrink.
     *
     * @param oldestAge of the unfinished records
     */
    public static Optional<Duration> drain(
            long records, Duration oldestAge, double producedPerSecond, double finishedPerSecond) {
        boolean keepsUp =
                oldestAge.getSeconds() < KEEPING_UP_SECONDS && records <= finishedPerSecond * KEEPING_UP_SECONDS;
        double seconds = records / (finishedPerSecond - producedPerSecond);
        boolean endsSoon = seconds > 0 && seconds <= KEEPING_UP_SECONDS;
        if (records == 0 || (keepsUp && !endsSoon)) {
            return Optional.of(Durations.ZERO);
        }
        return seconds > 0 && seconds < Durations.MAX_VALUE.getSeconds()
                ? Optional.of(Durations.fromMillis((long) (seconds * 1000)))
                : Optional.empty();
    }
}
