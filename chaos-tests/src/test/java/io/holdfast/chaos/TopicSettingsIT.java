package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Compaction;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The settings of a topic pass through the commands that set, show and copy them. */
class TopicSettingsIT {
    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    @Test
    void shouldKeepSettingsInAnExportAndInABackup(@TempDir Path folder) throws Exception {
        Duration longest = Duration.ofDays(366_000);
        try (HoldfastClient client = HoldfastClient.connect(HOLDFAST.address())) {
            client.topics()
                    .create(
                            "copied",
                            TopicConfig.builder()
                                    .partitioner(Partitioner.KAFKA)
                                    .maxMessageBytes(0)
                                    .stampAppendTime(true)
                                    .timestampBeforeMax(longest)
                                    .timestampAfterMax(Duration.ZERO)
                                    .compaction(Compaction.builder()
                                            .after(longest)
                                            .keepTombstones(longest)
                                            .build())
                                    .kafkaSettings(Map.of(
                                            "retention.ms",
                                            "9223372036854775807",
                                            "segment.ms",
                                            "010",
                                            "preallocate",
                                            "TRUE",
                                            "cleanup.policy",
                                            "",
                                            "leader.replication.throttled.replicas",
                                            "*",
                                            "min.cleanable.dirty.ratio",
                                            "0.10"))
                                    .build());
            TopicConfig config = client.topics()
                    .update("copied", grown -> grown.partitions(3))
                    .config();
            String file = Files.writeString(folder.resolve("cluster.yaml"), run(0, "export"))
                    .toString();
            String backup = folder.resolve("backup").toString();
            run(0, "backup", "create", backup);

            client.topics().delete("copied");
            run(0, "apply", "-f", file);
            assertThat(client.topics().get("copied").config()).isEqualTo(config);
            assertThat(run(0, "apply", "-f", file)).contains("0 changed");

            client.topics().delete("copied");
            run(0, "backup", "restore", backup);
            assertThat(client.topics().get("copied").config()).isEqualTo(config);
            client.topics().delete("copied");
        }
    }

    @Test
    void shouldSetAndClearSettingsByOptions() {
        assertThat(run(
                        0,
                        "topic",
                        "create",
                        "flags",
                        "--partitioner=kafka",
                        "--max-message-bytes=2KiB",
                        "--stamp-append-time",
                        "--timestamp-before-max=366000d",
                        "--timestamp-after-max=1m"))
                .contains(
                        "Kafka's partitioner",
                        "2048 bytes",
                        "append times",
                        "8784000h in the past",
                        "1m in the future");
        run(3, "topic", "update", "flags", "--partitioner=ranges");
        assertThat(run(
                                0,
                                "topic",
                                "update",
                                "flags",
                                "--max-message-bytes=0",
                                "--no-stamp-append-time",
                                "--timestamp-before-max=0s",
                                "--timestamp-after-max=0s")
                        .trim())
                .isEqualTo("flags: 1 partitions, 1 replicas, Kafka's partitioner");
        run(0, "topic", "delete", "flags");
    }

    private static String run(int expected, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--address=" + HOLDFAST.address());
        return CommandLineRun.run(expected, all.toArray(String[]::new));
    }
}
