package io.holdfast.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.AwakeClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SilenceClockTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private long nanos;
    private final SilenceClock clock = new SilenceClock(List.<Executor>of(Runnable::run, loop::add), () -> nanos);

    @Test
    void shouldKeepTimeWhileTheLoopsRun() {
        for (int tick = 0; tick < 100; tick++) {
            advance(50);
            loop.remove().run();
        }

        assertThat(clock.nowMs()).isEqualTo(5_000);
    }

    @Test
    void shouldLeaveOutAPauseOfTheProcess() {
        advance(60_000);

        assertThat(clock.nowMs()).isEqualTo(AwakeClock.STEP_MS_MAX);
    }

    @Test
    void shouldLeaveOutTheTimeInWhichALoopReadsNoAnswers() {
        for (int tick = 0; tick < 100; tick++) {
            advance(50);
        }
        loop.remove().run();
        advance(50);

        assertThat(clock.nowMs()).isEqualTo(50 + AwakeClock.STEP_MS_MAX);
    }

    private void advance(long ms) {
        nanos += TimeUnit.MILLISECONDS.toNanos(ms);
        clock.advance();
    }
}
