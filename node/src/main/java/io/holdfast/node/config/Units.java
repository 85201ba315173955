package io.holdfast.node.config;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations (200ms, 10s, 5m, 24h) and sizes (512, 64KiB, 1MiB, 2GiB). */
public final class Units {
    private static final Pattern DURATION = Pattern.compile("(\\d+)\\s*(ms|s|m|h|d)");
    private static final Pattern SIZE = Pattern.compile("(\\d+)\\s*(B|KiB|MiB|GiB)?");

    /** One hundred years, so that sums of durations and times fit into milliseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    /** One thousand years. They do not fit into nanoseconds. */
    public static final Duration LONG_DURATION_MAX = Duration.ofDays(366_000);

    private Units() {}

    /** @throws IllegalArgumentException with a message that shows valid forms */
    public static Duration duration(String text) {
        return duration(text, DURATION_MAX);
    }

    /** Like {@link #duration(String)}, up to the longest time that a setting of a topic can have. */
    public static Duration longDuration(String text) {
        return duration(text, LONG_DURATION_MAX);
    }

    private static Duration duration(String text, Duration max) {
        Matcher matcher = DURATION.matcher(text.trim().toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 200ms, 10s, 5m, 24h or 7d");
        }
        ChronoUnit unit = switch (matcher.group(2)) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
        try {
            Duration duration = Duration.of(Long.parseLong(matcher.group(1)), unit);
            if (duration.compareTo(max) <= 0) {
                return duration;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(tooLong(text, max), e);
        }
        throw new IllegalArgumentException(tooLong(text, max));
    }

    private static String tooLong(String text, Duration max) {
        return "'" + text + "' is too long: at most " + max.toDays() + "d";
    }

    /** @throws IllegalArgumentException with a message that shows valid forms */
    public static long bytes(String text) {
        Matcher matcher = SIZE.matcher(text.trim());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a size such as 512, 64KiB, 1MiB or 2GiB");
        }
        String unit = matcher.group(2);
        int shift = unit == null
                ? 0
                : switch (unit) {
                    case "KiB" -> 10;
                    case "MiB" -> 20;
                    case "GiB" -> 30;
                    default -> 0;
                };
        try {
            return Math.multiplyExact(Long.parseLong(matcher.group(1)), 1L << shift);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is too large: at most " + Long.MAX_VALUE + " bytes", e);
        }
    }
}
