package io.holdfast.node.gateway.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import org.junit.jupiter.api.Test;

class KafkaTopicPatternTest {
    @Test
    void shouldMatchWholeNames() {
        KafkaTopicPattern pattern = new KafkaTopicPattern("orders-(eu|us)[0-9]*");
        assertThat(pattern.matches("orders-eu12")).isTrue();
        assertThat(pattern.matches("old-orders-eu")).isFalse();
    }

    /** Such expressions take years with a plain matcher. */
    @Test
    void shouldGiveUpOnAnExpressionThatTakesTooLong() {
        KafkaTopicPattern pattern = new KafkaTopicPattern("(.*)(.*)(.*)(.*)(.*)\\1b");
        assertThatThrownBy(() -> pattern.matches("a".repeat(249))).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseWhatIsNoExpression() {
        assertThatThrownBy(() -> new KafkaTopicPattern("(")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> new KafkaTopicPattern("a".repeat(5_000))).isInstanceOf(Refusal.class);
    }
}
