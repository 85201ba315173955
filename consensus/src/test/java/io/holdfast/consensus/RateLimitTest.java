package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How many bytes are taken a second. */
class RateLimitTest {
    private static final int BYTES_PER_SECOND = 100_000;
    private static final int TAKEN_MAX = 5_000;

    private final RateLimit rate = new RateLimit();
    private long now = 17;

    @Test
    void shouldTakeWhatItMayAndASecondsWorthAtOnce() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        rate.set(BYTES_PER_SECOND);
        long begun = now;
        long taken = 0;
        for (int i = 0; i < 1_000; i++) {
            int bytes = 1 + random.nextInt(TAKEN_MAX);
            for (Duration wait = rate.take(bytes, now); wait != null; wait = rate.take(bytes, now)) {
                assertThat(wait).isPositive();
                now += wait.toNanos();
            }
            taken += bytes;
            double seconds = (now - begun) / 1e9;
            assertThat((double) taken)
                    .as("seed %d: bytes after %.3f s", seed, seconds)
                    .isBetween(BYTES_PER_SECOND * seconds, BYTES_PER_SECOND * (seconds + 1) + TAKEN_MAX + 1);
        }
    }

    @Test
    void shouldTakeNoMoreThanASecondsWorthAfterALongPause() {
        rate.set(BYTES_PER_SECOND);
        assertThat(rate.take(BYTES_PER_SECOND, now)).isNull();
        now += TimeUnit.HOURS.toNanos(1);
        assertThat(rate.take(BYTES_PER_SECOND, now)).isNull();
        assertThat(rate.take(1, now)).isNull(); // what is taken may be more than is left
        assertThat(rate.take(1, now)).isPositive();
    }

    /** Who has set it too low by mistake need not wait for what it would have taken. */
    @Test
    void shouldForgetWhatWasTakenWhenTheBoundChanges() {
        rate.set(1);
        assertThat(rate.take(BYTES_PER_SECOND, now)).isNull();
        assertThat(rate.take(1, now)).isEqualTo(Duration.ofSeconds(1));
        rate.set(1);
        assertThat(rate.take(1, now)).as("as before").isPositive();
        rate.set(BYTES_PER_SECOND);
        assertThat(rate.take(1, now)).isNull();
    }

    @Test
    void shouldKnowNoBoundUnlessThereIsOne() {
        for (int i = 0; i < 100; i++) {
            assertThat(rate.take(Integer.MAX_VALUE, now)).isNull();
        }
    }

    @Test
    void shouldNotChargeForWhatWasNotUsed() {
        rate.set(BYTES_PER_SECOND);
        assertThat(rate.take(BYTES_PER_SECOND, now)).isNull();
        for (int i = 0; i < 10; i++) {
            assertThat(rate.take(BYTES_PER_SECOND, now)).isNull();
            rate.giveBack(BYTES_PER_SECOND);
        }
    }
}
