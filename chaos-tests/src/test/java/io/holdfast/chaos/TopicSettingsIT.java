package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Compaction;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.client.WriteOutcome;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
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
                .contains("2048 bytes", "append times", "8784000h in the past", "1m in the future");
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
                .isEqualTo("flags: 1 partitions, 1 replicas");
        run(0, "topic", "delete", "flags");
    }

    @Test
    void shouldPlaceKeysAsKafkasProducerByDefault() {
        try (HoldfastClient client = HoldfastClient.connect(HOLDFAST.address());
                Producer producer = client.newProducer()) {
            client.topics().create("placed", 5, 0);

            for (int i = 0; i < 20; i++) {
                byte[] key = ("key " + i).getBytes(UTF_8);
                assertThat(producer.send(ProducerRecord.of("placed", key, key))
                                .join()
                                .partition())
                        .isEqualTo(Utils.toPositive(Utils.murmur2(key)) % 5);
            }
            client.topics().delete("placed");
        }
    }

    @Test
    void shouldKeepTheKeysOfRecordsThatNoReaderSeesYet() {
        try (HoldfastClient client = HoldfastClient.connect(HOLDFAST.address());
                Producer producer = client.newProducer();
                Producer transactional = client.newTransactionalProducer("undecided")) {
            List<String> topics = List.of("undecided", "prepared");
            topics.forEach(topic -> run(0, "topic", "create", topic));
            try (Transaction open = transactional.beginTransaction()) {
                open.send(ProducerRecord.of("undecided", new byte[1], new byte[1]))
                        .join();
                producer.prepare(
                                "shop",
                                ProducerRecord.of("prepared", new byte[1], new byte[1])
                                        .withMessageId("1"))
                        .join();

                for (String topic : topics) {
                    assertThatThrownBy(() -> client.topics().update(topic, config -> config.partitions(2)), topic)
                            .hasMessageContaining("--move-keys");
                }
            }
            topics.forEach(client.topics()::delete);
        }
    }

    @Test
    void shouldMoveKeysAwayFromTheirRecordsOnlyOnRequest() {
        try (HoldfastClient client = HoldfastClient.connect(HOLDFAST.address());
                Producer producer = client.newProducer()) {
            run(0, "topic", "create", "moved");
            run(0, "topic", "update", "moved", "--partitions=2");
            producer.send(ProducerRecord.of("moved", new byte[1], new byte[1])).join();

            assertThatThrownBy(() -> client.topics().update("moved", config -> config.partitions(3)))
                    .hasMessageContaining("--move-keys");
            assertThatThrownBy(() -> client.topics()
                            .validateUpdate(
                                    "moved", TopicConfig.builder().partitions(3).build()))
                    .hasMessageContaining("--move-keys");

            assertThat(client.topics().get("moved").config().partitions()).isEqualTo(2);
            assertThat(run(0, "topic", "update", "moved", "--partitions=3", "--move-keys"))
                    .contains("3 partitions");
            client.topics().delete("moved");
        }
    }

    @Test
    void shouldKeepRangesInAnExportAndInABackup(@TempDir Path folder) throws Exception {
        assertThat(run(0, "topic", "create", "ranged", "-p=2", "--partitioner=ranges"))
                .contains("keys in ranges");
        Path file = Files.writeString(folder.resolve("cluster.yaml"), run(0, "export"));
        String backup = folder.resolve("backup").toString();
        run(0, "backup", "create", backup);

        for (List<String> copy :
                List.of(List.of("apply", "-f", file.toString()), List.of("backup", "restore", backup))) {
            run(0, "topic", "delete", "ranged");
            run(0, copy.toArray(String[]::new));
            assertThat(run(0, "topic", "describe", "ranged")).contains("keys in ranges");
        }
        run(0, "topic", "delete", "ranged");
    }

    @Test
    void shouldChangeAllSettingsOrNone() {
        try (HoldfastClient client = HoldfastClient.connect(HOLDFAST.address())) {
            Topic before = client.topics().create("whole", 2, 0);
            client.queueGroups()
                    .create("whole", "first", QueueGroupConfig.builder().build());
            client.queueGroups()
                    .create("whole", "second", QueueGroupConfig.builder().build());

            assertThatExceptionOfType(HoldfastException.class)
                    .isThrownBy(() -> client.topics()
                            .update("whole", config -> config.partitions(4).settled(SettledRetention.WORK_QUEUE)))
                    .withMessageContaining("only one group")
                    .returns(WriteOutcome.NOT_APPLIED, HoldfastException::outcome);
            assertThat(client.topics().get("whole")).isEqualTo(before);

            Duration window = Duration.ofMinutes(5);
            assertThat(client.topics()
                            .update("whole", config -> config.partitions(4).dedupWindow(window))
                            .config())
                    .returns(4, TopicConfig::partitions)
                    .returns(window, TopicConfig::dedupWindow);
            client.topics().delete("whole");
        }
    }

    private static String run(int expected, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--address=" + HOLDFAST.address());
        return CommandLineRun.run(expected, all.toArray(String[]::new));
    }
}
