package io.holdfast.node.config;

import com.google.protobuf.Timestamp;
import io.holdfast.v1.Start;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads a position in a partition as people type it. Throws an {@link IllegalArgumentException} that names the text and the cause. */
public final class StartPositions {
    public static final String FORMS =
            "earliest, latest, @OFFSET, an age such as 1h, or a time such as 2026-01-31T12:00:00Z";

    private static final Pattern DATE = Pattern.compile("\\d+[-/.]\\w+[-/.].*");
    private static final Pattern AGE = Pattern.compile("(\\d.*[a-zA-Z]|P[T\\d].*)");

    private StartPositions() {}

    /** @param times reads a time in the zone of the user */
    public static Start parse(String text, Instant now, Function<String, Instant> times) {
        String clean = ValueParsing.clean(text);
        String word = clean.toLowerCase(Locale.ROOT);
        Start.Builder start = Start.newBuilder();
        if (word.equals("earliest")) {
            return start.setEarliest(true).build();
        }
        if (word.equals("latest")) {
            return start.setLatest(true).build();
        }
        if (clean.matches("@\\+?\\d.*")) {
            return start.setOffset(Numbers.whole(clean.substring(1), 0, Long.MAX_VALUE))
                    .build();
        }
        Instant time;
        if (DATE.matcher(clean).matches()) {
            time = times.apply(clean);
        } else if (AGE.matcher(clean).matches()) {
            time = now.minus(Units.duration(clean.replaceFirst("(?i) ago$", "")));
        } else {
            throw ValueParsing.wrong(text, "is not one of " + FORMS);
        }
        return start.setTime(
                        Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()))
                .build();
    }
}
