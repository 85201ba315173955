package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RedriveResult;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** holdfast backup: out of one cluster and into another, with everything where it was. */
@Tag("both-engines")
class BackupIT {
    private static final String EVENTS = "events";
    private static final String EMPTIED = "emptied";
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 3_000;
    private static final int TRIMMED = 100;
    private static EmbeddedCluster from;
    private static EmbeddedCluster to;

    @TempDir
    private Path temporary;

    @BeforeAll
    static void start() throws Exception {
        from = EmbeddedCluster.start(1, List.of());
        to = EmbeddedCluster.start(1, List.of());
    }

    @AfterAll
    static void stop() {
        from.close();
        to.close();
    }

    @Test
    void shouldBringBackWhatWasThere() throws Exception {
        Path folder = temporary.resolve("backups");
        Instant between;
        List<String> first;
        try (HoldfastClient client = from.connect()) {
            fill(client);
            assertThat(backup(0, "create", folder, from)).contains("2 topics");
            assertThat(backup(0, "create", folder, from)).as("nothing is new").contains("copied 0 records, 0 bytes");
            first = all(client, EVENTS);
            between = Instant.now();
            Thread.sleep(5); // times are in milliseconds
            produce(client, EVENTS, RECORDS, 500);
            client.topics().trim(TopicPartition.of(EVENTS, 2), 5);
            assertThat(backup(0, "create", folder, from)).contains("copied 500 records");
            assertThat(CommandLineRun.run(0, "backup", "list", folder.toString())
                            .lines())
                    .hasSize(4);
            assertThat(CommandLineRun.run(0, "backup", "verify", folder.toString()))
                    .contains("0 problems");

            assertThat(backup(0, "restore", folder, to, "--plan")).contains("would restore 2 topics");
            assertThat(backup(0, "restore", folder, to)).contains("restored " + (RECORDS + 500 - TRIMMED - 5));
            assertThat(backup(3, "restore", folder, to)).as("it is there").isEmpty();
            assertThat(backup(0, "restore", folder, to, "--resume")).contains("restored 0 records");

            try (HoldfastClient restored = to.connect()) {
                assertSame(client, restored);
                produce(restored, EVENTS, RECORDS + 500, 50);
                assertThat(all(restored, EVENTS)).hasSize(RECORDS + 550 - TRIMMED - 5);
            }
        }
        shouldGoBackInTime(folder, between, first);
        shouldGoOnAfterAKill(folder);
        shouldFindDamage(folder);
        from.passed();
        to.passed();
    }

    /** A topic that has grown is put back with the keys that its partitions had, and with where they had them from. */
    @Test
    void shouldBringBackWhatHasGrown() throws Exception {
        Path folder = temporary.resolve("grown");
        try (HoldfastClient client = from.connect();
                HoldfastClient restored = to.connect()) {
            client.topics()
                    .create(
                            "grown",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .replicas(1)
                                    .partitioner(Partitioner.RANGES)
                                    .build());
            count(client, 0, 100);
            Instant before = Instant.now();
            Thread.sleep(5); // times are in milliseconds
            client.topics().update("grown", TopicConfig.builder().partitions(3).build());
            count(client, 100, 200);
            backup(0, "create", folder, from);

            backup(0, "restore", folder, to, "--topic=grown");
            count(restored, 200, 300);
            assertThat(keys(restored, "grown")).isEqualTo(keys(client, "grown"));
            assertInOrder(restored, "grown", 300);

            backup(0, "restore", folder, to, "--at=" + before, "--topic=grown=grown-then");
            assertThat(restored.topics()
                            .partitions("grown-then")
                            .get(1)
                            .keys()
                            .split()
                            .parentEnd())
                    .as("it was not split then")
                    .isEqualTo(100 * COUNTED_KEYS);
            produceCounted(restored, "grown-then", 100, 150);
            assertInOrder(restored, "grown-then", 150);
            client.topics().delete("grown"); // the other tests back up everything
            restored.topics().delete("grown");
            restored.topics().delete("grown-then");
        }
    }

    @Test
    void shouldTakeDeadLettersAsBefore() throws Exception {
        Path folder = temporary.resolve("dead");
        try (HoldfastClient client = from.connect();
                HoldfastClient restored = to.connect()) {
            client.topics().create("dead", 1, 1);
            produce(client, "dead", 0, 3);
            reject(client);
            awaitDeadLetters(client, 1);
            backup(0, "create", folder, from);

            backup(0, "restore", folder, to, "--topic=dead", "--topic=dead.g.dlq");
            reject(restored);
            awaitDeadLetters(restored, 2);
            DeadLetters letters = restored.deadLetters("dead", "g");
            assertThat(letters.redrive(letters.list()))
                    .extracting(RedriveResult::error)
                    .containsOnlyNulls();
            assertThat(restored.queueLeases("dead", "g", "m").poll(5, Duration.ofSeconds(10), null))
                    .extracting(leased -> leased.record().offset())
                    .containsExactly(0L, 1L, 2L);
            for (HoldfastClient one : List.of(client, restored)) { // the other tests back up everything
                one.topics().delete("dead");
                one.topics().delete("dead.g.dlq");
            }
        }
    }

    private static void reject(HoldfastClient client) {
        QueueLeases queue = client.queueLeases("dead", "g", "m");
        Leased one = queue.poll(1, Duration.ofSeconds(10), null).get(0);
        queue.settle(one, Settlement.Outcome.REJECT, null, "no");
    }

    private static void awaitDeadLetters(HoldfastClient client, int count) {
        TestCluster.await(
                "dead letters",
                Duration.ofSeconds(20),
                () -> client.deadLetters("dead", "g").list().size() == count);
    }

    private static final int COUNTED_KEYS = 10;

    private static void count(HoldfastClient client, int from, int to) {
        produceCounted(client, "grown", from, to);
    }

    private static void produceCounted(HoldfastClient client, String topic, int from, int to) {
        try (Producer producer = client.newProducer()) {
            for (int i = from; i < to; i++) {
                for (int k = 0; k < COUNTED_KEYS; k++) {
                    producer.send(ProducerRecord.of(
                            topic,
                            ("key-" + k).getBytes(UTF_8),
                            Integer.toString(i).getBytes(UTF_8)));
                }
            }
        }
    }

    private static List<PartitionKeys> keys(HoldfastClient client, String topic) {
        return client.topics().partitions(topic).stream()
                .map(PartitionDescription::keys)
                .toList();
    }

    private static void assertInOrder(HoldfastClient client, String topic, int count) {
        Map<String, Integer> next = new HashMap<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> {
                String key = new String(Objects.requireNonNull(record.key()), UTF_8);
                int expected = next.getOrDefault(key, 0);
                assertThat(Integer.parseInt(new String(record.value(), UTF_8)))
                        .as(key)
                        .isEqualTo(expected);
                next.put(key, expected + 1);
            });
        }
        assertThat(next)
                .hasSize(COUNTED_KEYS)
                .allSatisfy((key, end) -> assertThat(end).isEqualTo(count));
    }

    private static void fill(HoldfastClient client) throws IOException {
        client.topics()
                .create(
                        EVENTS,
                        TopicConfig.builder()
                                .partitions(PARTITIONS)
                                .retainBytes(1L << 30)
                                .build());
        client.topics().create(EMPTIED, 1, 1);
        produce(client, EVENTS, 0, RECORDS);
        produce(client, EMPTIED, 0, 20);
        client.topics().trim(TopicPartition.of(EVENTS, 1), TRIMMED);
        client.topics().trim(TopicPartition.of(EMPTIED, 0), 20);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 5; i++) {
                producer.send(record(EVENTS, 0, "later-" + i)
                                .withDeliverAt(Instant.now().plus(Duration.ofHours(1 + i))))
                        .join();
            }
        }
        client.queueGroups()
                .create(
                        EVENTS,
                        "mail",
                        QueueGroupConfig.builder()
                                .order(QueueOrder.KEYED)
                                .failuresMax(7)
                                .build());
        int settled = 0;
        while (settled < 40) {
            for (Leased one : client.queueLeases(EVENTS, "mail", "m").poll(10, Duration.ofSeconds(5), null)) {
                client.queueLeases(EVENTS, "mail", "m").settle(one, Settlement.Outcome.ACCEPT, null, "");
                settled++;
            }
        }
        client.consumerGroups().create("audit", ConsumerGroupConfig.builder().build());
        client.consumerGroups()
                .seek("audit", List.of(target(EVENTS, 0, 17), target(EVENTS, 1, TRIMMED + 3), target(EMPTIED, 0, 20)));
    }

    private static SeekTarget target(String topic, int partition, long offset) {
        return new SeekTarget(topic, partition, Position.offset(offset), "");
    }

    private static ProducerRecord record(String topic, int partition, String value) {
        return ProducerRecord.of(topic, partition, ("key of " + value).getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private static void produce(HoldfastClient client, String topic, int first, int count) {
        int partitions = client.topics().get(topic).config().partitions();
        try (Producer producer = client.newProducer()) {
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = first; i < first + count; i++) {
                sent.add(producer.send(
                        record(topic, i % partitions, "value-" + i).withPriority(i % 10)));
            }
            sent.forEach(CompletableFuture::join);
        }
    }

    /** All there is of a record, for each that is in the log. */
    private static List<String> all(HoldfastClient client, String topic) {
        List<String> records = new ArrayList<>();
        int partitions = client.topics().get(topic).config().partitions();
        for (int p = 0; p < partitions; p++) {
            try (Reader reader =
                    client.newReader(ReaderSettings.builder(topic).partition(p).build())) {
                for (ReceivedRecord one : reader) {
                    records.add(p + "@" + one.offset() + " " + one.appendTimeMs() + " " + one.timestampMs() + " "
                            + new String(one.key(), UTF_8) + " " + new String(one.value(), UTF_8) + " "
                            + headers(one));
                }
            }
        }
        return records;
    }

    private static String headers(ReceivedRecord record) {
        return record.headers().stream()
                .map(header -> header.name() + "=" + Arrays.toString(header.value()))
                .collect(Collectors.joining(","));
    }

    private static void assertSame(HoldfastClient before, HoldfastClient after) {
        for (String topic : List.of(EVENTS, EMPTIED)) {
            TopicConfig config = after.topics().get(topic).config();
            assertThat(config).isEqualTo(before.topics().get(topic).config());
            assertThat(all(after, topic)).isEqualTo(all(before, topic));
            for (Position edge : List.of(Position.earliest(), Position.latest())) {
                assertThat(after.topics().offsets(topic, edge))
                        .isEqualTo(before.topics().offsets(topic, edge));
            }
        }
        assertThat(floors(after)).isEqualTo(floors(before));
        assertThat(after.queueGroups().get(EVENTS, "mail").config())
                .isEqualTo(before.queueGroups().get(EVENTS, "mail").config());
        assertThat(committed(after)).isEqualTo(committed(before)).hasSize(3);
        assertThat(scheduled(after)).isEqualTo(scheduled(before)).hasSize(5);
    }

    private static List<Long> floors(HoldfastClient client) {
        return client.queueGroups().describe(EVENTS, "mail").partitions().stream()
                .map(partition -> partition.floor())
                .toList();
    }

    private static List<String> committed(HoldfastClient client) {
        return client.consumerGroups().describe("audit").partitions().stream()
                .filter(one -> one.committed() != null)
                .map(one -> one.partition().topic() + "/" + one.partition().partition() + "@" + one.committed())
                .sorted()
                .toList();
    }

    private static List<String> scheduled(HoldfastClient client) {
        return client.schedules().list(EVENTS, "", 100).records().stream()
                .map(one -> one.partition() + " " + one.deliverAt() + " "
                        + new String(one.record().value(), UTF_8))
                .toList();
    }

    private static void shouldGoBackInTime(Path folder, Instant time, List<String> asItWas) {
        backup(0, "restore", folder, to, "--topic", EVENTS + "=then", "--at", time.toString());
        try (HoldfastClient client = to.connect()) {
            assertThat(all(client, "then")).as("also what was trimmed later").isEqualTo(asItWas);
            assertThat(client.queueGroups().describe("then", "mail").partitions())
                    .hasSize(PARTITIONS);
        }
    }

    private static void shouldGoOnAfterAKill(Path folder) throws Exception {
        CompletableFuture<Integer> restoring = CompletableFuture.supplyAsync(() -> io.holdfast.cli.Main.execute(
                "backup", "restore", folder.toString(), "--topic=" + EVENTS + "=copy", "--address=" + to.address(1)));
        try (HoldfastClient client = to.connect()) {
            Position latest = Position.latest();
            while (!restoring.isDone()
                    && client.topics().list("copy").stream()
                            .noneMatch(topic -> client.topics().offsets("copy", latest).stream()
                                    .anyMatch(end -> end > 0))) {
                Thread.sleep(1);
            }
            to.kill(1);
            to.start(1);
            to.awaitReady(1);
            restoring.join();
            backup(0, "restore", folder, to, "--topic", EVENTS + "=copy", "--resume");
            assertThat(all(client, "copy"))
                    .isEqualTo(all(client, EVENTS).stream()
                            .filter(one -> !one.matches(".*value-35[0-4][0-9] .*"))
                            .toList());
        }
    }

    private static void shouldFindDamage(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(folder)) {
            files = walk.filter(file -> file.toString().matches(".*(batches|scheduled|T.*json)"))
                    .toList();
        }
        assertThat(files).hasSizeGreaterThan(2 * PARTITIONS);
        for (Path file : files) {
            byte[] good = Files.readAllBytes(file);
            byte[] bad = good.clone();
            bad[good.length / 2] ^= 4;
            Files.write(file, bad);
            CommandLineRun.run(1, "backup", "verify", folder.toString());
            Files.write(file, Arrays.copyOf(good, good.length - 1));
            CommandLineRun.run(1, "backup", "verify", folder.toString());
            Files.delete(file);
            if (!file.toString().endsWith("json")) { // it says what there is
                CommandLineRun.run(1, "backup", "verify", folder.toString());
            }
            Files.write(file, good);
        }
        CommandLineRun.run(0, "backup", "verify", folder.toString());
    }

    @Test
    void shouldRefuseWrongFolders() throws Exception {
        Path other = Files.createDirectory(temporary.resolve("other"));
        Files.writeString(other.resolve("mine.txt"), "not a backup");
        assertThat(backup(3, "create", other, from)).isEmpty();
        assertThat(CommandLineRun.run(3, "backup", "list", other.toString())).isEmpty();
        assertThat(backup(3, "restore", other, to)).isEmpty();
        Path mine = temporary.resolve("mine");
        backup(0, "create", mine, from);
        assertThat(backup(3, "create", mine, to)).as("of another cluster").isEmpty();
        assertThat(backup(3, "restore", mine, to, "--topic", "none")).isEmpty();
        assertThat(backup(3, "restore", mine, to, "--at", "2100-01-01T00:00:00Z"))
                .isEmpty();
    }

    private static String backup(int exitCode, String command, Path folder, RunningCluster cluster, String... options) {
        List<String> arguments = new ArrayList<>(List.of("backup", command, folder.toString()));
        arguments.add("--address=" + cluster.address(1));
        arguments.addAll(List.of(options));
        return CommandLineRun.run(exitCode, arguments.toArray(String[]::new));
    }
}
