package io.holdfast.cli;

import io.holdfast.node.config.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/** Reads and writes lengths of time: 200ms, 10s, 5m, 24h, 7d. */
public final class TimeSpans implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return Arguments.read(() -> Units.duration(text));
    }

    /** A duration in short form, such as 1m30s; none for null. */
    public static String text(@Nullable Duration duration) {
        return duration == null
                ? "none"
                : duration.truncatedTo(ChronoUnit.MILLIS)
                        .toString()
                        .substring(2)
                        .toLowerCase(Locale.ROOT);
    }
}
