package io.holdfast.node.queue.push;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PushRateTest {
    private final PushRate rate = new PushRate();

    @Test
    void shouldPauseLongerAfterEachRoundOfFailuresUntilASuccess() {
        List<Long> pausesMs = new ArrayList<>();
        long now = -5;
        for (int round = 0; round < 100; round++) {
            now += rate.pauseNanos(now);
            rate.ended(PushResult.CLOSED, true, now);
            rate.ended(PushResult.CLOSED, true, now);
            pausesMs.add(rate.pauseNanos(now) / 1_000_000);
        }
        assertThat(pausesMs).startsWith(100L, 200L, 400L).endsWith(10_000L).isSorted();

        rate.ended(PushResult.of(200), false, now);
        assertThat(rate.pauseNanos(now)).isZero();
    }

    @Test
    void shouldSlowDownOnlyForTheFirstRefusalOfARecord() {
        for (int i = 0; i < 100; i++) {
            rate.ended(PushResult.of(200), false, 0);
        }
        rate.ended(PushResult.of(500), true, 0);
        assertThat(rate.requests()).isEqualTo(64);

        rate.ended(PushResult.of(500), false, 0);
        assertThat(rate.requests()).isEqualTo(32);
    }
}
