package io.holdfast.node.queue.push;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PushRateTest {
    private final PushRate pace = new PushRate();

    @Test
    void shouldPauseLongerAfterEachRoundOfFailuresUntilASuccess() {
        List<Long> pausesMs = new ArrayList<>();
        long now = -5;
        for (int round = 0; round < 100; round++) {
            now += pace.pauseNanos(now);
            pace.ended(PushResult.CLOSED, true, now);
            pace.ended(PushResult.CLOSED, true, now);
            pausesMs.add(pace.pauseNanos(now) / 1_000_000);
        }
        assertThat(pausesMs).startsWith(100L, 200L, 400L).endsWith(10_000L).isSorted();

        pace.ended(PushResult.of(200), false, now);
        assertThat(pace.pauseNanos(now)).isZero();
    }

    @Test
    void shouldSlowDownOnlyForTheFirstRefusalOfARecord() {
        for (int i = 0; i < 100; i++) {
            pace.ended(PushResult.of(200), false, 0);
        }
        pace.ended(PushResult.of(500), true, 0);
        assertThat(pace.requests()).isEqualTo(64);

        pace.ended(PushResult.of(500), false, 0);
        assertThat(pace.requests()).isEqualTo(32);
    }
}
