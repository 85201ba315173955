package io.holdfast.protocols.queues.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SilentNodesTest {
    private static final int NODE = 2;

    private final SilentNodes silent = new SilentNodes(0);
    private long nanos;

    private Duration after(long ms, boolean leads) {
        nanos += Duration.ofMillis(ms).toNanos();
        silent.round(Set.of(NODE), leads, nanos);
        return silent.silence(NODE);
    }

    @Test
    void shouldNotCountAPauseOfThisNode() {
        assertThat(after(250, true)).isZero();
        assertThat(after(9_000, true)).isLessThan(Duration.ofSeconds(1));
        assertThat(after(60_000, true)).isZero();
    }

    @Test
    void shouldCountOnlyWhileItLeadsAndTheNodeIsDown() {
        assertThat(after(250, true)).isZero();
        assertThat(after(250, true)).hasMillis(250);
        assertThat(after(250, false)).isZero();
        silent.round(Set.of(), true, nanos);
        assertThat(after(250, true)).isZero();
    }
}
