package io.holdfast.node.gateway.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;

class MirroredSettingsTest {
    @Test
    void shouldKeepTheDeadlineOfCompaction() {
        MirroredSettings settings = of(Map.of(
                "cleanup.policy", "compact", "min.compaction.lag.ms", "60000", "max.compaction.lag.ms", "100000"));

        assertThat(settings.config().getCompaction().getAfter().getSeconds()).isEqualTo(60);
        assertThat(settings.config().getCompaction().getWithin().getSeconds()).isEqualTo(40);
        assertThat(settings.notes()).singleElement().asString().contains("becomes 40000");
    }

    @Test
    void shouldLeaveALagWithoutALimitAlone() {
        MirroredSettings settings = of(Map.of(
                "cleanup.policy", "compact",
                "min.compaction.lag.ms", "60000",
                "max.compaction.lag.ms", Long.toString(Long.MAX_VALUE)));

        assertThat(settings.config().getCompaction().hasWithin()).isFalse();
        assertThat(settings.notes()).isEmpty();
    }

    @Test
    void shouldNameSettingsThatActInAnotherWay() {
        assertThat(of(Map.of(
                                "cleanup.policy",
                                "compact",
                                "min.compaction.lag.ms",
                                "0",
                                "max.message.bytes",
                                "30000000"))
                        .notes())
                .satisfiesExactly(
                        note -> assertThat(note).contains("active segment"),
                        note -> assertThat(note).contains("max.message.bytes is lowered"));
    }

    private static MirroredSettings of(Map<String, String> settings) {
        return MirroredSettings.of(
                new Config(settings.entrySet().stream()
                        .map(one -> new ConfigEntry(one.getKey(), one.getValue()))
                        .toList()),
                1);
    }
}
