package io.holdfast.node.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads durations and sizes as people type them. Throws an {@link IllegalArgumentException} that names the text and the cause. */
public final class Units {
    private static final Pattern DURATION_PART =
            Pattern.compile("(" + Numbers.AMOUNT + ") ?([a-zA-Z]+)(?:,? (?=\\d))?");
    private static final Pattern SIZE =
            Pattern.compile("(" + Numbers.AMOUNT + ") ?(?:([kmgtp])(i?)(b?)|b|bytes?)", Pattern.CASE_INSENSITIVE);
    private static final String NO_DURATION = "is not a duration such as 200ms, 10s, 5m, 1h30m, 7d or 2w";
    private static final String SIZE_PREFIXES = "KMGTP";
    private static final long SECOND_MS = 1000;

    /** One hundred years, so that sums of durations and times fit into milliseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    /** One thousand years. They do not fit into nanoseconds. */
    public static final Duration LONG_DURATION_MAX = Duration.ofDays(366_000);

    private Units() {}

    /** Reads 200ms, 1.5h, 1h30m, 7 days, 2w and PT5M. A day has 24 hours. */
    public static Duration duration(String text) {
        return duration(text, DURATION_MAX);
    }

    /** Like {@link #duration(String)}, up to the longest time that a setting of a topic can have. */
    public static Duration longDuration(String text) {
        return duration(text, LONG_DURATION_MAX);
    }

    private static Duration duration(String text, Duration max) {
        String clean = ValueParsing.clean(text);
        BigDecimal millis =
                clean.equals("0") ? BigDecimal.ZERO : clean.startsWith("P") ? isoMillis(clean) : sumOfParts(clean);
        if (millis.compareTo(BigDecimal.valueOf(max.toMillis())) > 0) {
            throw ValueParsing.wrong(text, "is too long: at most " + max.toDays() + "d");
        }
        if (millis.stripTrailingZeros().scale() > 0) {
            throw ValueParsing.wrong(text, "is not a whole number of milliseconds");
        }
        return Duration.ofMillis(millis.longValueExact());
    }

    private static BigDecimal isoMillis(String text) {
        if (text.contains("-")) {
            throw ValueParsing.wrong(text, NO_DURATION);
        }
        try {
            Duration duration = Duration.parse(text);
            return BigDecimal.valueOf(duration.getSeconds())
                    .add(BigDecimal.valueOf(duration.getNano(), 9))
                    .movePointRight(3);
        } catch (DateTimeParseException e) {
            throw ValueParsing.wrong(text, NO_DURATION);
        }
    }

    private static BigDecimal sumOfParts(String text) {
        BigDecimal millis = BigDecimal.ZERO;
        long unitBefore = Long.MAX_VALUE;
        Matcher part = DURATION_PART.matcher(text);
        do {
            if (!part.lookingAt()) {
                throw ValueParsing.wrong(text, NO_DURATION);
            }
            long unit = unitMillis(part.group(2), text);
            if (unit >= unitBefore) {
                throw ValueParsing.wrong(text, "is not a duration: write each unit once, the largest first");
            }
            if (unit != SECOND_MS) { // the API writes 1.500s
                Numbers.checkNotGrouped(part.group(1), text);
            }
            millis = millis.add(Numbers.amount(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            unitBefore = unit;
        } while (part.region(part.end(), text.length()).regionStart() < text.length());
        return millis;
    }

    private static long unitMillis(String unit, String text) {
        if (unit.equals("M")) {
            throw ValueParsing.wrong(text, "is ambiguous: write m for minutes, or days for months, such as 180d");
        }
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> SECOND_MS;
            case "m", "min", "mins", "minute", "minutes" ->
                Duration.ofMinutes(1).toMillis();
            case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1).toMillis();
            case "d", "day", "days" -> Duration.ofDays(1).toMillis();
            case "w", "wk", "week", "weeks" -> Duration.ofDays(7).toMillis();
            case "mo", "mon", "month", "months", "y", "yr", "year", "years" ->
                throw ValueParsing.wrong(text, "has no fixed length: write days, such as 30d or 365d");
            default -> throw ValueParsing.wrong(text, NO_DURATION);
        };
    }

    /** Reads 512, 10MB (powers of 1000), and 1.5GiB or 1Gi (powers of 1024). Drops a fraction of a byte. */
    public static long bytes(String text) {
        String clean = ValueParsing.clean(text);
        if (Numbers.isWhole(clean)) {
            return Numbers.whole(clean, 0, Long.MAX_VALUE);
        }
        Matcher size = SIZE.matcher(clean);
        if (!size.matches()) {
            throw ValueParsing.wrong(text, "is not a size such as 512, 64KiB, 10MB or 1.5GiB");
        }
        Numbers.checkNotGrouped(size.group(1), text);
        BigDecimal exact = Numbers.amount(size.group(1)).multiply(unitBytes(size, text));
        BigInteger bytes = exact.toBigInteger();
        if (bytes.bitLength() >= Long.SIZE) {
            throw ValueParsing.wrong(text, "is too large: at most " + Long.MAX_VALUE + " bytes");
        }
        if (bytes.signum() != exact.signum()) { // 0 often means no limit
            throw ValueParsing.wrong(text, "is less than a byte");
        }
        return bytes.longValue();
    }

    private static BigDecimal unitBytes(Matcher size, String text) {
        if (size.group(2) == null) {
            return BigDecimal.ONE;
        }
        String prefix = size.group(2).toUpperCase(Locale.ROOT);
        boolean isBinary = !size.group(3).isEmpty();
        boolean mayBeBits = size.group(4).equals("b") && size.group(2).equals(prefix);
        if (!isBinary && (size.group(4).isEmpty() || mayBeBits)) {
            String start = size.group(1) + prefix;
            throw ValueParsing.wrong(
                    text, "is ambiguous: write " + start + "B (bytes in powers of 1000) or " + start + "iB (of 1024)");
        }
        return BigDecimal.valueOf(isBinary ? 1024 : 1000).pow(SIZE_PREFIXES.indexOf(prefix) + 1);
    }
}
