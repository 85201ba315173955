package io.holdfast.node.gateway.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.TopicConfig;
import java.util.HashMap;
import java.util.List;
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
        return KafkaTopicSettings.changed(before, change, false);
    }

    @Test
    void shouldSetAndClearALimitAndKeepTheRest() {
        TopicConfig limited = changed(PLAIN, "retention.ms", "60000");
        assertThat(limited)
                .isEqualTo(
                        PLAIN.toBuilder().setRetainFor(Durations.fromMinutes(1)).build());
        assertThat(shown(limited)).containsEntry("retention.ms", "60000");
        assertThat(changed(limited, "retention.ms", null)).isEqualTo(PLAIN);
        assertThat(changed(limited, "retention.ms", "-1").hasRetainFor()).isFalse();
    }

    /** In Kafka, limits have no effect on such a topic. Here they would delete its records. */
    @Test
    void shouldSuspendLimitsWhileATopicIsOnlyCompacted() {
        TopicConfig compacted = KafkaTopicSettings.changed(
                PLAIN.toBuilder().setRetainBytes(5).build(),
                Map.of("cleanup.policy", "compact", "retention.ms", "1000"),
                false);
        assertThat(compacted.hasCompaction()).isTrue();
        assertThat(compacted.hasRetainFor()).isFalse();
        assertThat(compacted.getRetainBytes()).isZero();
        assertThat(shown(compacted)).containsEntry("retention.ms", "1000").containsEntry("retention.bytes", "5");

        TopicConfig both = changed(compacted, "cleanup.policy", "delete, compact");
        assertThat(both.getRetainFor()).isEqualTo(Durations.fromSeconds(1));
        assertThat(both.getRetainBytes()).isEqualTo(5);
        assertThat(shown(both)).containsEntry("cleanup.policy", "delete,compact");
    }

    @Test
    void shouldRememberToDeleteBeforeThereIsALimit() {
        TopicConfig both = changed(PLAIN, "cleanup.policy", "compact,delete");
        assertThat(changed(both, "retention.ms", "5000").getRetainFor()).isEqualTo(Durations.fromSeconds(5));
    }

    @Test
    void shouldShowWhatHoldsAfterAnotherProtocolHasChangedATopic() {
        TopicConfig compacted =
                KafkaTopicSettings.changed(PLAIN, Map.of("cleanup.policy", "compact", "retention.ms", "1000"), false);
        TopicConfig plain = compacted.toBuilder()
                .clearCompaction()
                .putKafkaSettings("flush.ms", "soon")
                .build();
        assertThat(shown(plain)).containsEntry("retention.ms", "-1").doesNotContainValue("soon");
        assertThat(changed(plain, "segment.ms", "5").hasRetainFor()).isFalse();
    }

    @Test
    void shouldReadBackEachValueOfEachSetting() {
        List<String> values = List.of(
                "-9223372036854775808",
                "-2",
                "-1",
                "0",
                "1",
                "14",
                "999",
                "2147483647",
                "400000000000000",
                "9223372036854775807",
                "0.25",
                "true",
                "zstd",
                "LogAppendTime",
                "CreateTime",
                "0:1,1:2",
                "*",
                "",
                "compact");
        for (String policy : List.of("delete", "compact", "compact,delete", "")) {
            TopicConfig before = changed(PLAIN, "cleanup.policy", policy);
            for (String name : KafkaSetting.CURRENT.keySet()) {
                assertThat(values).as(name).anyMatch(value -> KafkaSetting.accepts(name, value));
                values.stream()
                        .filter(value -> KafkaSetting.accepts(name, value))
                        .forEach(value -> {
                            TopicConfig after = changed(before, name, value);
                            assertThat(KafkaTopicSettings.set(after)).as(policy).containsEntry(name, value);
                            assertThat(changed(after, name, value)).isEqualTo(after);
                            assertThat(KafkaTopicSettings.set(changed(after, name, null)))
                                    .doesNotContainKey(name);
                        });
            }
        }
    }

    @Test
    void shouldTakeTheFormerBoundOfTimestampsForBoth() {
        TopicConfig bounded = changed(PLAIN, "message.timestamp.difference.max.ms", "2000");
        assertThat(List.of(bounded.getTimestampBeforeMax(), bounded.getTimestampAfterMax()))
                .containsOnly(Durations.fromSeconds(2));
        assertThat(changed(bounded, "message.timestamp.difference.max.ms", null))
                .isEqualTo(PLAIN);
    }

    @Test
    void shouldRefuseWhatKafkaRefuses() {
        Map.of(
                        "retenton.ms",
                        "1000",
                        "segment.bytes",
                        "1",
                        "retention.ms",
                        "long",
                        "cleanup.policy",
                        "sometimes",
                        "delete.retention.ms",
                        "-5",
                        "max.message.bytes",
                        "2147483648",
                        "min.cleanable.dirty.ratio",
                        "NaN",
                        "compression.type",
                        "zip")
                .forEach((name, value) -> assertThatThrownBy(() -> changed(PLAIN, name, value))
                        .isInstanceOf(Refusal.class)
                        .hasMessageContaining(name));
    }

    private static Map<String, String> shown(TopicConfig config) {
        return KafkaTopicSettings.shown(config, 1000);
    }
}
