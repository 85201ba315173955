package io.holdfast.protocols.rocketmq;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Translates delay levels and timers to the due times of records, in milliseconds since 1970. */
final class DueTimes {
    static final String LEVEL = "DELAY";

    private static final String SECONDS = "TIMER_DELAY_SEC";
    private static final String MILLIS = "TIMER_DELAY_MS";
    private static final String TIME = "TIMER_DELIVER_MS";
    private static final List<String> TIMERS = List.of(SECONDS, MILLIS, TIME);
    private static final String TIMER_ENDED = "TIMER_OUT_MS";

    private static final int[] LEVEL_SECONDS = {
        1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200
    };

    private DueTimes() {}

    /** @param level a level above the highest counts as the highest, and one below 1 has no delay */
    static long ofLevel(long level, long nowMs) {
        return level < 1 ? nowMs : nowMs + 1_000L * LEVEL_SECONDS[(int) Math.min(level, LEVEL_SECONDS.length) - 1];
    }

    /** Not after {@code nowMs} if the message has no delay. */
    static long of(RocketMqMessage message, long nowMs) {
        Long level = number(message, LEVEL);
        if (level != null && level > 0) {
            return ofLevel(level, nowMs);
        }
        if (message.properties().containsKey(TIMER_ENDED)) {
            return nowMs;
        }
        Long seconds = number(message, SECONDS);
        if (seconds != null) {
            return LongMath.saturatedAdd(nowMs, TimeUnit.SECONDS.toMillis(seconds));
        }
        Long millis = number(message, MILLIS);
        return millis != null
                ? LongMath.saturatedAdd(nowMs, millis)
                : Objects.requireNonNullElse(number(message, TIME), nowMs);
    }

    /**
     * For a message that has waited. As in RocketMQ, it does not wait for a timer again if a consumer sends it on: a level has replaced its
     * timers, or a property says that they have ended.
     */
    static void markTimerEnded(Map<String, String> properties, String dueMs) {
        Long level = Longs.tryParse(properties.getOrDefault(LEVEL, ""));
        if (level != null && level > 0) {
            TIMERS.forEach(properties::remove);
        } else if (TIMERS.stream().anyMatch(properties::containsKey)) {
            properties.put(TIMER_ENDED, dueMs);
        }
    }

    private static @Nullable Long number(RocketMqMessage message, String property) {
        String text = message.properties().get(property);
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException e) {
            throw RocketMqError.illegalMessage("write a number into the property " + property);
        }
    }
}
