package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamPausesTest {
    private final StreamPauses pauses = new StreamPauses();

    @Test
    void shouldPauseANodeAfterItsSecondBrokenStream() {
        pauses.broke("a", 1);
        assertThat(pauses.isPaused("a", 1)).isFalse();

        pauses.broke("a", 2);

        assertThat(pauses.isPaused("a", 1 + StreamPauses.PAUSE_NANOS)).isTrue();
        assertThat(pauses.isPaused("a", 2 + StreamPauses.PAUSE_NANOS)).isFalse();
        assertThat(pauses.isPaused("b", 2)).isFalse();
    }

    @Test
    void shouldNotPauseANodeThatHasAnsweredInBetween() {
        pauses.broke("a", 1);
        pauses.answered("a");

        pauses.broke("a", 2);

        assertThat(pauses.isPaused("a", 2)).isFalse();
    }
}
