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
    void shouldKeepAsManyBytesAsKafkaCan() {
        MirroredSettings settings = of(Map.of(
                "cleanup.policy",
                "delete",
                "retention.bytes",
                "100",
                "segment.bytes",
                "5000",
                "compression.type",
                "zstd"));

        assertThat(settings.config().getRetainBytes()).isEqualTo(5_100);
        assertThat(settings.notes())
                .satisfiesExactly(
                        note -> assertThat(note).contains("becomes 5100"),
                        note -> assertThat(note).contains("compression.type=zstd"));
    }

    @Test
    void shouldAddNoLimitOfSize() {
        for (long none : new long[] {-1, Long.MAX_VALUE}) {
            MirroredSettings settings =
                    of(Map.of("cleanup.policy", "delete", "retention.bytes", "" + none, "segment.bytes", "5000"));

            assertThat(settings.config().getRetainBytes()).isZero();
            assertThat(settings.notes()).isEmpty();
        }
    }

    @Test
    void shouldDeleteNothingUnderAnUnknownPolicy() {
        MirroredSettings settings =
                of(Map.of("cleanup.policy", "none", "retention.ms", "1000", "retention.bytes", "1"));

        assertThat(settings.config().hasRetainFor()).isFalse();
        assertThat(settings.config().getRetainBytes()).isZero();
    }

    @Test
    void shouldNotCompactTheNewestRecords() {
        Map<String, String> defaults = Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "0");
        Map<String, String> hurried =
                Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "0", "max.compaction.lag.ms", "10000");

        assertThat(of(defaults).config().getCompaction().getAfter().getSeconds())
                .isEqualTo(60);
        assertThat(of(hurried).config().getCompaction())
                .returns(5L, one -> one.getAfter().getSeconds())
                .returns(5L, one -> one.getWithin().getSeconds());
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
                        note -> assertThat(note).contains("max.message.bytes takes effect only up to"));
    }

    private static MirroredSettings of(Map<String, String> settings) {
        return of(settings, false);
    }

    private static MirroredSettings of(Map<String, String> settings, boolean hasTier) {
        return MirroredSettings.of(
                new Config(settings.entrySet().stream()
                        .map(one -> new ConfigEntry(one.getKey(), one.getValue()))
                        .toList()),
                1,
                hasTier);
    }

    @Test
    void shouldGiveLocalLimitsOnlyToAMirrorInAClusterWithATier() {
        Map<String, String> tiered = Map.of(
                "cleanup.policy",
                "delete",
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1000",
                "local.retention.ms",
                "-2");

        assertThat(of(tiered, false).config().hasRetainLocalBytes()).isFalse();
        assertThat(of(tiered, true).config().getRetainLocalBytes()).isEqualTo(1000);
        assertThat(of(tiered, true).config().hasRetainLocalFor()).isFalse();
    }
}
