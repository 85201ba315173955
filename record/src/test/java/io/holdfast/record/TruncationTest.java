package io.holdfast.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TruncationTest {
    private static final String PAIR = Character.toString(0x1F600);

    @Test
    void shouldKeepATextThatFits() {
        assertThat(Truncation.cut("abc" + PAIR, 5)).isEqualTo("abc" + PAIR);
        assertThat(Truncation.abbreviate("abc" + PAIR, 5)).isEqualTo("abc" + PAIR);
    }

    @Test
    void shouldCountTheDotsTowardsTheLimit() {
        assertThat(Truncation.cut("abcdef", 5)).isEqualTo("abcde");
        assertThat(Truncation.abbreviate("abcdef", 5)).isEqualTo("ab...");
        assertThat(Truncation.abbreviate("abcdef", 3)).isEqualTo("...");
    }

    @Test
    void shouldNotSplitASurrogatePair() {
        assertThat(Truncation.cut(PAIR.repeat(4), 3)).isEqualTo(PAIR);
        assertThat(Truncation.cut(PAIR.repeat(4), 4)).isEqualTo(PAIR + PAIR);
        assertThat(Truncation.abbreviate(PAIR.repeat(4), 6)).isEqualTo(PAIR + "...");
    }
}
