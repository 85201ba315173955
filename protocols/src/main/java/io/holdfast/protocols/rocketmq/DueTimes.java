package io.holdfast.protocols.rocketmq;

import com.google.common.math.LongMath;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Translates delay levels and timers to the due times of records, in milliseconds since 1970. */
final class DueTimes {
    static final String LEVEL = "DELAY";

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
        Long seconds = number(message, "TIMER_DELAY_SEC");
        if (seconds != null) {
            return LongMath.saturatedAdd(nowMs, TimeUnit.SECONDS.toMillis(seconds));
        }
        Long millis = number(message, "TIMER_DELAY_MS");
        return millis != null
                ? LongMath.saturatedAdd(nowMs, millis)
                : Objects.requireNonNullElse(number(message, "TIMER_DELIVER_MS"), nowMs);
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
