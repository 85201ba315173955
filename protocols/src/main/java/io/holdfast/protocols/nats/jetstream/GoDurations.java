package io.holdfast.protocols.nats.jetstream;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Lengths of time as Go writes them, such as {@code 1m30s}. */
final class GoDurations {
    private static final int CHARACTERS_MAX = 64;
    private static final Pattern PART = Pattern.compile("\\G([0-9]*\\.?[0-9]+)(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Double> NANOS =
            Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3_600e9);

    private GoDurations() {}

    /** In nanoseconds; 0 if the text is none. */
    static long parse(String text) {
        return text.length() > CHARACTERS_MAX
                ? 0
                : (long) PART.matcher(text)
                        .results()
                        .mapToDouble(part -> Double.parseDouble(part.group(1)) * NANOS.getOrDefault(part.group(2), 0.0))
                        .sum();
    }

    static String format(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }
}
