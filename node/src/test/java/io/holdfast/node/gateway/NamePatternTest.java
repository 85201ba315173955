package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import org.junit.jupiter.api.Test;

class NamePatternTest {
    @Test
    void shouldMatchWholeNames() {
        NamePattern pattern = new NamePattern("orders-(eu|us)[0-9]*");
        assertThat(pattern.matches("orders-eu12")).isTrue();
        assertThat(pattern.matches("old-orders-eu")).isFalse();
    }

    /** Such expressions take years with a plain matcher. */
    @Test
    void shouldGiveUpOnAnExpressionThatTakesTooLong() {
        NamePattern pattern = new NamePattern("(.*)(.*)(.*)(.*)(.*)\\1b");
        assertThatThrownBy(() -> pattern.matches("a".repeat(249))).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseWhatIsNoExpression() {
        assertThatThrownBy(() -> new NamePattern("(")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> new NamePattern("a".repeat(5_000))).isInstanceOf(Refusal.class);
    }
}
