package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.AwakeClock;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    private final KnownNodes nodes = new KnownNodes();

    @Test
    void shouldCountOnlyAShortPartOfEachPauseAsSilence() {
        nodes.heard("other");
        long nowMs = nodes.heardMs("other");

        for (int pause = 1; pause <= 3; pause++) {
            nodes.excludePause(nowMs, nowMs + 10_000);
            nodes.excludePause(nowMs, nowMs + 10_000); // a second loop
            nowMs += 10_000;

            assertThat(nowMs - nodes.heardMs("other")).isEqualTo(pause * AwakeClock.STEP_MS_MAX);
        }
    }
}
