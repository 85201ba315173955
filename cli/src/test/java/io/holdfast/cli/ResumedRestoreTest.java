package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.backup.DisturbedRestore;
import io.holdfast.client.CancelResult;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupAdmin;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.Node;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A restore that is interrupted and resumed. */
@Tag("ci")
class ResumedRestoreTest {
    private static final String HOST = OneNode.newHost();
    private static final int LATER = 250;
    private static final int SOON = 30;

    @TempDir
    Path directory;

    @Test
    void shouldScheduleWhatIsMissingAndNothingTwice() throws Exception {
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics().create("t", 1, 1);
            client.backups().cuts().hold(1, true);
            Instant soon = Instant.now().plusSeconds(2);
            try (Producer producer = client.newProducer()) {
                producer.send(record("now"));
                for (int i = 0; i < SOON; i++) {
                    producer.send(record("soon " + i).withDeliverAt(soon));
                }
                for (int i = 0; i < LATER; i++) {
                    producer.send(record("later " + i).withDeliverAt(soon.plus(Duration.ofDays(1))));
                }
            }
            String folder = directory.resolve("backups").toString();
            CommandRun.output("backup", "create", folder, "-a", node.address());
            List<ScheduledRecord> all = client.schedules().list("t", "", 1_000).records();
            client.topics().delete("t");
            client.backups().cuts().release(1);

            assertThatThrownBy(() -> DisturbedRestore.run(client, Path.of(folder), () -> {
                        client.mirrors()
                                .copyScheduled(client.mirrors().describe("t").status(), 0, all.subList(10, 110));
                        throw new IllegalStateException("interrupted");
                    }))
                    .hasStackTraceContaining("interrupted");
            CommandRun.output("backup", "restore", folder, "--resume", "-a", node.address());
            while (client.schedules().list("t", "", 1).totalRecords() > LATER) {
                Thread.sleep(50);
            }
            CommandRun.output("backup", "restore", folder, "--resume", "-a", node.address());

            assertThat(client.schedules().list("t", "", 1_000).records())
                    .extracting(one -> new String(one.record().value(), UTF_8))
                    .hasSize(LATER)
                    .doesNotHaveDuplicates();
            assertThat(StoredState.values(client, "t")).hasSize(1 + SOON).doesNotHaveDuplicates();
            assertThat(client.schedules()
                            .cancel("t", List.of(all.get(all.size() - 1).id())))
                    .allMatch(CancelResult::isCancelled);
        }
    }

    @Test
    void shouldNotResetAGroupThatWasRestoredAndUsedSince() throws Exception {
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics().create("t", 1, 1);
            try (Producer producer = client.newProducer()) {
                producer.send(record("a"));
                producer.send(record("b"));
            }
            QueueGroupAdmin groups = client.queueGroups();
            QueueGroupConfig paused = QueueGroupConfig.builder().paused(true).build();
            groups.create("t", "g", paused);
            String folder = directory.resolve("backups").toString();
            CommandRun.output("backup", "create", folder, "-a", node.address());
            restore(folder, node);
            assertThat(groups.get("copy", "g").config())
                    .isEqualTo(groups.get("t", "g").config());

            groups.seek("copy", "g", List.of(0), Position.offset(1));
            restore(folder, node, "--resume");

            assertThat(groups.describe("copy", "g").partitions().get(0).floor()).isEqualTo(1);
        }
    }

    @Test
    void shouldRestoreAllGroupsButOneThatIsRefused() throws Exception {
        List<String> names = List.of("a", "billing:orders", "eu/mail 100% ü+*", "..", "z".repeat(5_000));
        Path folder = directory.resolve("backups");
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics()
                    .create(
                            "t",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .replicas(1)
                                    .retainFor(Duration.ofDays(7))
                                    .build());
            try (Producer producer = client.newProducer()) {
                List.of("a", "b", "c").forEach(value -> producer.send(record(value)));
            }
            for (String name : names) {
                client.consumerGroups()
                        .create(name, ConsumerGroupConfig.builder().build());
                client.consumerGroups()
                        .seek(
                                name,
                                List.of(new SeekTarget(
                                        "t",
                                        0,
                                        Position.offset(name.equals("..") ? 0 : 2),
                                        name.equals("a") ? "REFUSED" : "note")));
            }
            client.topics().trim(TopicPartition.of("t", 0), 1);
            CommandRun.output("backup", "create", folder.toString(), "-a", node.address());
            names.forEach(client.consumerGroups()::delete);
            client.topics().delete("t");
            replaceInBackup(folder, "REFUSED", "x".repeat(5_000));

            assertThat(CommandRun.of("backup", "restore", folder.toString(), "-a", node.address())
                            .err())
                    .contains("consumer group a: store at most");

            assertThat(client.topics().get("t").config().retainFor()).isEqualTo(Duration.ofDays(7));
            for (String name : names.subList(1, names.size())) {
                ConsumerGroupDescription.Partition restored =
                        client.consumerGroups().describe(name).partitions().get(0);
                assertThat(restored.committed()).isEqualTo(name.equals("..") ? 1 : 2);
                assertThat(restored.metadata()).isEqualTo("note");
            }
        }
    }

    @Test
    void shouldKeepATopicReadOnlyIfItsRecordsReachTheirAgeDuringTheRestore() throws Exception {
        Path folder = directory.resolve("backups");
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics()
                    .create(
                            "t",
                            TopicConfig.builder().retainFor(Duration.ofHours(1)).build());
            try (Producer producer = client.newProducer()) {
                producer.send(record("a")).join();
                producer.send(record("later").withDeliverAt(Instant.now().plus(Duration.ofDays(1))))
                        .join();
            }
            CommandRun.output("backup", "create", folder.toString(), "-a", node.address());
            client.topics().delete("t");

            assertThatThrownBy(
                            () -> DisturbedRestore.run(client, folder, () -> WallClock.setOffset(Duration.ofHours(2))))
                    .hasMessageContaining("would delete up to 1 records of the backup");
            CommandRun.output(
                    "backup", "restore", folder.toString(), "--resume", "--keep-records", "-a", node.address());

            assertThat(client.topics().get("t").config().retainFor()).isNull();
            assertThat(StoredState.values(client, "t")).containsExactly("a");
        } finally {
            WallClock.setOffset(Duration.ZERO);
        }
    }

    @Test
    void shouldRestoreLargeScheduledRecordsAndGoOnAfterRefusedSettings() throws Exception {
        Path folder = directory.resolve("backups");
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics()
                    .create(
                            "a",
                            TopicConfig.builder().maxMessageBytes(1_234_567).build());
            client.topics()
                    .create(
                            "t",
                            TopicConfig.builder()
                                    .maxMessageBytes(2_000_000)
                                    .retainFor(Duration.ofDays(7))
                                    .build());
            Instant later = Instant.now().plus(Duration.ofDays(1));
            List<Integer> sizes = List.of(900_000, 900_000, 900_000, 900_000, 1_500_000);
            try (Producer producer = client.newProducer()) {
                sizes.forEach(size -> producer.send(record("x".repeat(size)).withDeliverAt(later))
                        .join());
            }
            CommandRun.output("backup", "create", folder.toString(), "-a", node.address());
            List.of("a", "t").forEach(client.topics()::delete);
            replaceInBackup(folder, "1234567", "76543210");

            assertThat(CommandRun.of("backup", "restore", folder.toString(), "-a", node.address())
                            .err())
                    .contains("the settings of topic a: use a max_message_bytes");

            assertThat(client.topics().get("a").config().maxMessageBytes()).isEqualTo(76_543_210);
            assertThat(client.topics().get("t").config().retainFor()).isEqualTo(Duration.ofDays(7));
            List<Integer> restored = new ArrayList<>();
            String token = "";
            do {
                var page = client.schedules().list("t", token, sizes.size());
                page.records().forEach(one -> restored.add(one.record().value().length));
                token = page.nextPage();
            } while (!token.isEmpty());
            assertThat(restored).isEqualTo(sizes);
        }
    }

    static void replaceInBackup(Path folder, String text, String by) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("backups"))) {
            Path file = files.filter(one -> one.toString().endsWith(".json"))
                    .max(Path::compareTo)
                    .orElseThrow();
            ObjectMapper json = new ObjectMapper();
            ObjectNode sealed =
                    (ObjectNode) json.readTree(Files.readString(file).replace(text, by));
            CRC32C crc = new CRC32C();
            crc.update(json.writeValueAsBytes(sealed.get("backup")));
            Files.write(file, json.writeValueAsBytes(sealed.put("crc32c", (int) crc.getValue())));
        }
    }

    private static ProducerRecord record(String value) {
        return ProducerRecord.of("t", null, value.getBytes(UTF_8));
    }

    private static void restore(String folder, Node node, String... more) {
        List<String> arguments =
                new ArrayList<>(List.of("backup", "restore", folder, "--topic", "t=copy", "-a", node.address()));
        arguments.addAll(List.of(more));
        CommandRun.output(arguments.toArray(String[]::new));
    }
}
