package io.holdfast.node.config;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads times as people type them: 2026-12-26, 2026-12-26 10:00, 2026-12-26 10:00 Europe/Berlin and 2026-12-26T10:00:00Z. The year comes
 * first, because countries differ in the order of day and month. Throws an {@link IllegalArgumentException} that names the text and the
 * cause.
 */
public final class Times {
    private static final Pattern TIME = Pattern.compile("(?<year>\\d{4})([-/.])(?<month>\\d\\d?)\\2(?<day>\\d\\d?)"
            + "(?:[Tt ](?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d+))?)? ?| |$)"
            + "(?<zone>[A-Za-z+-]\\S*)?");
    private static final Pattern OFFSET = Pattern.compile("Z|UTC|GMT|(UTC|GMT)?[+-][\\d:]+");
    private static final int NANO_DIGITS = 9;

    private Times() {}

    /**
     * A date alone means the start of that day.
     *
     * @param zone for a text that names none. Tell the user when it is used: see {@link #hasZone}
     */
    public static Instant parse(String text, ZoneId zone) {
        Matcher parts = parts(text);
        ZoneId used = parts.group("zone") == null ? zone : zone(parts.group("zone"));
        LocalDateTime local;
        try {
            LocalDate date = LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"));
            if (parts.group("hour") == null) {
                return date.atStartOfDay(used).toInstant();
            }
            local = at(date, parts);
        } catch (DateTimeException e) {
            throw ValueParsing.wrong(text, "is not a time: " + e.getMessage());
        }
        List<ZoneOffset> offsets = used.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw ValueParsing.wrong(
                    text,
                    (offsets.isEmpty() ? "does not exist" : "exists twice") + " in " + used
                            + ", because the clocks change: add an offset, such as "
                            + used.getRules().getOffset(local));
        }
        return local.toInstant(offsets.get(0));
    }

    public static boolean hasZone(String text) {
        return parts(text).group("zone") != null;
    }

    private static Matcher parts(String text) {
        Matcher parts = TIME.matcher(ValueParsing.clean(text));
        if (!parts.matches()) {
            throw ValueParsing.wrong(
                    text, "is not a time such as 2026-01-31, 2026-01-31 12:00 or 2026-01-31T12:00:00Z");
        }
        return parts;
    }

    private static LocalDateTime at(LocalDate date, Matcher parts) {
        int hour = number(parts, "hour");
        int minute = number(parts, "minute");
        int second = number(parts, "second");
        String fraction = parts.group("fraction") == null ? "" : parts.group("fraction");
        int nanos = Integer.parseInt((fraction + "0".repeat(NANO_DIGITS)).substring(0, NANO_DIGITS));
        if (hour == 24 && minute == 0 && second == 0 && nanos == 0) {
            return date.plusDays(1).atStartOfDay();
        }
        boolean isLeapSecond = minute == 59 && second == 60;
        return date.atTime(hour, minute, isLeapSecond ? 59 : second, nanos);
    }

    private static int number(Matcher parts, String name) {
        return parts.group(name) == null ? 0 : Integer.parseInt(parts.group(name));
    }

    /** Reads UTC, +01:00 and Europe/Berlin. Refuses abbreviations such as CST, which have several meanings. */
    public static ZoneId zone(String text) {
        String name = ValueParsing.clean(text).toUpperCase(Locale.ROOT);
        String cause = "is not a time zone such as UTC, +01:00 or Europe/Berlin";
        try {
            return ZoneId.of(
                    OFFSET.matcher(name).matches()
                            ? name
                            : ZoneId.getAvailableZoneIds().stream()
                                    .filter(id -> id.contains("/") && id.equalsIgnoreCase(name))
                                    .findFirst()
                                    .orElseThrow(() -> ValueParsing.wrong(text, cause)));
        } catch (DateTimeException e) {
            throw ValueParsing.wrong(text, cause);
        }
    }
}
