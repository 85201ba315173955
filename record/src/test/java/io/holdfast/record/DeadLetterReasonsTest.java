package io.holdfast.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadLetterReasonsTest {
    @Test
    void shouldKeepTheFirst200Characters() {
        assertThat(DeadLetterReasons.shortened("a".repeat(200))).hasSize(200);
        assertThat(DeadLetterReasons.shortened("a".repeat(200) + "b")).isEqualTo("a".repeat(200));
    }

    @Test
    void shouldNotKeepHalfOfASurrogatePair() {
        assertThat(DeadLetterReasons.shortened("a".repeat(199) + Character.toString(0x1F600)))
                .isEqualTo("a".repeat(199));
    }
}
