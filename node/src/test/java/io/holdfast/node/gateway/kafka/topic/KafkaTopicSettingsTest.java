package io.holdfast.node.gateway.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.TopicConfig;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KafkaTopicSettingsTest {
    private static final TopicConfig PLAIN = TopicConfig.newBuilder()
            .setPartitions(3)
            .setReplicas(3)
            .setRejectWhenFull(true)
            .build();

    private static TopicConfig changed(TopicConfig before, String name, String value) {
        Map<String, String> change = new HashMap<>();
        change.put(name, value);
        return KafkaTopicSettings.changed(before, change);
    }

    @Test
    void shouldSetAndClearALimitAndKeepTheRest() {
        TopicConfig limited = changed(PLAIN, "retention.ms", "60000");
        assertThat(limited)
                .isEqualTo(
                        PLAIN.toBuilder().setRetainFor(Durations.fromMinutes(1)).build());
        assertThat(KafkaTopicSettings.of(limited)).containsEntry("retention.ms", "60000");
        assertThat(changed(limited, "retention.ms", null)).isEqualTo(PLAIN);
        assertThat(changed(limited, "retention.ms", "-1")).isEqualTo(PLAIN);
    }

    /** In Kafka, limits have no effect on such a topic. Here they would delete its records. */
    @Test
    void shouldDeleteNothingByAgeFromATopicThatIsOnlyCompacted() {
        TopicConfig compacted = KafkaTopicSettings.ofNewTopic(
                Map.of("cleanup.policy", "compact", "retention.ms", "1000", "segment.bytes", "1048576"));
        assertThat(compacted.hasCompaction()).isTrue();
        assertThat(compacted.hasRetainFor()).isFalse();
        assertThat(KafkaTopicSettings.changed(
                                PLAIN.toBuilder().setRetainBytes(5).build(), Map.of("cleanup.policy", "compact"))
                        .getRetainBytes())
                .isZero();
        assertThatThrownBy(() -> changed(compacted, "retention.ms", "1000")).isInstanceOf(Refusal.class);
        assertThat(KafkaTopicSettings.changed(
                                compacted, Map.of("cleanup.policy", "compact,delete", "retention.ms", "1000"))
                        .hasRetainFor())
                .isTrue();
    }

    @Test
    void shouldRefuseASettingThatKafkaDoesNotHaveEither() {
        assertThatThrownBy(() -> KafkaTopicSettings.ofNewTopic(Map.of("retenton.ms", "1000")))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("retenton.ms");
    }

    @Test
    void shouldRefuseWhatItCannotKeep() {
        assertThatThrownBy(() -> changed(PLAIN, "segment.bytes", "1")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> changed(PLAIN, "retention.ms", "long")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> changed(PLAIN, "cleanup.policy", "sometimes")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> changed(PLAIN, "delete.retention.ms", "5")).isInstanceOf(Refusal.class);
        assertThat(changed(PLAIN, "segment.bytes", null))
                .as("it has its default")
                .isEqualTo(PLAIN);
    }
}
