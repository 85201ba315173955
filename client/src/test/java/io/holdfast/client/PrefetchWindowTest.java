package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrefetchWindowTest {
    private static final long TICK_NANOS = 50_000_000;

    private final PrefetchWindow window = new PrefetchWindow(1);
    private long now;

    @Test
    void shouldBeginWithOneRecordForEachThread() {
        assertThat(new PrefetchWindow(5).resize(0)).isEqualTo(5);
    }

    @Test
    void shouldFollowTheSpeedOfTheHandlers() {
        assertThat(work(5_000)).isEqualTo(1 + PrefetchWindow.SPARE_MAX);
        assertThat(work(5)).isEqualTo(1 + 10);
    }

    @Test
    void shouldCoverTheRoundTripsToADistantNode() {
        IntStream.range(0, 100).forEach(i -> window.settlementTook(100_000_000));

        assertThat(work(5)).isEqualTo(1 + 40);
    }

    @Test
    void shouldKeepItsSizeWhileIdleAndShrinkWhileAHandlerHangs() {
        int size = work(5_000);
        assertThat(work(0)).isEqualTo(size);

        window.handlerStarted(now);

        assertThat(work(0)).isEqualTo(1);
    }

    /** Returns the size after two seconds. */
    private int work(int recordsPerTick) {
        int size = 0;
        for (int tick = 0; tick < 40; tick++) {
            for (int i = 0; i < recordsPerTick; i++) {
                window.handlerStarted(now + TICK_NANOS * i / recordsPerTick);
                window.handlerEnded(now + TICK_NANOS * (i + 1) / recordsPerTick);
            }
            now += TICK_NANOS;
            size = window.resize(now);
        }
        return size;
    }
}
