package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Debezium copies the changes of a PostgreSQL database, as an embedded engine and on workers of Kafka Connect. Its offsets are in a topic. */
class DebeziumIT extends KafkaCluster {
    private static final Path LIBRARIES = Path.of("compat/kafka/debezium", "target", "lib");
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String TOPIC = "shop.public.orders";

    /** Operation and key of each change that was read from the topic. */
    private final List<String> changes = new ArrayList<>();

    @TempDir
    private Path logs;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    @Test
    void shouldCopyChangesAndContinueAfterARestart(@TempDir Path data) throws Exception {
        try (Postgres database = startDatabase(data);
                KafkaConsumer<String, String> consumer =
                        consumer(Map.of("auto.offset.reset", "earliest", "allow.auto.create.topics", "false"))) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            database.execute(
                    "create table orders (id int primary key, item text); insert into orders values (1, 'tea'), (2, 'rice')");

            Process engine = startEngine(database);
            try {
                await(engine, "the snapshot", () -> read(consumer).contains("r 2"));
                await(engine, "offsets", () -> storedOffsets() > 0);
                database.execute("update orders set item = 'salt' where id = 1; delete from orders where id = 2");
                await(engine, "the deletion", () -> read(consumer).contains("tombstone"));
                engine.getOutputStream().close();
                assertThat(engine.waitFor()).as(log()).isZero();

                database.execute("insert into orders values (3, 'oil')");
                engine = startEngine(database);
                await(
                        engine,
                        "the change that was made meanwhile",
                        () -> read(consumer).contains("c 3"));
            } finally {
                engine.destroyForcibly().waitFor();
            }
        }

        assertThat(changes.stream().distinct()).containsExactly("r 1", "r 2", "u 1", "d 2", "tombstone", "c 3");
        assertThat(changes).as("the second run takes no snapshot").containsOnlyOnce("r 1");
        assertThat(client.topics().get("offsets").config().compaction()).isNotNull();
        assertThat(client.topics().get("schema-history").config().retainFor()).isNull();
    }

    /** A task writes its state whenever it starts, stops or fails, so no further state means that it has kept its worker. */
    @Test
    @Tag("slow")
    void shouldKeepTasksOnTheirWorkersThroughARollingRestart(@TempDir Path data) throws Exception {
        List<String> tables = List.of("north", "south");
        try (Postgres database = startDatabase(data);
                DebeziumWorkers workers = new DebeziumWorkers(logs, LIBRARIES);
                KafkaConsumer<String, String> consumer =
                        consumer(Map.of("auto.offset.reset", "earliest", "isolation.level", "read_committed"))) {
            workers.add(cluster.kafkaAddresses());
            workers.add(cluster.kafkaAddresses());
            for (String table : tables) {
                client.topics().create(table + ".public." + table, 1, 3);
                database.execute(
                        "create table %1$s (id int primary key); insert into %1$s values (-1)".formatted(table));
                workers.copy(database, table);
            }
            consumer.assign(tables.stream()
                    .map(table -> new TopicPartition(table + ".public." + table, 0))
                    .toList());
            awaitChanges(workers, consumer, tables.size());
            List<JsonNode> tasks = List.of(workers.task("north"), workers.task("south"));
            assertThat(tasks).extracting(task -> task.path("state").asString()).containsOnly("RUNNING");
            assertThat(tasks).extracting(task -> task.path("worker_id")).doesNotHaveDuplicates();
            long states = taskStates();

            int rows = RollingRestart.during(
                    cluster,
                    id -> database.execute(
                            "insert into north values (%1$s); insert into south values (%1$s)".formatted(id)));

            awaitChanges(workers, consumer, tables.size() * (rows + 1));
            assertThat(List.of(workers.task("north"), workers.task("south"))).isEqualTo(tasks);
            assertThat(taskStates()).isEqualTo(states);
            assertThat(changes)
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(-1, rows)
                            .mapToObj(id -> (id < 0 ? "r " : "c ") + id)
                            .flatMap(change -> Stream.of(change, change))
                            .toList());
        }
    }

    private void awaitChanges(DebeziumWorkers workers, KafkaConsumer<String, String> consumer, int count) {
        TestCluster.await(count + " changes", PATIENCE, () -> {
            workers.checkRun();
            return read(consumer).size() >= count;
        });
    }

    private static long taskStates() {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(consumer.partitionsFor("connect-status").stream()
                    .map(one -> new TopicPartition(one.topic(), one.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            List<String> keys = new ArrayList<>();
            TestCluster.await("the states", PATIENCE, () -> {
                consumer.poll(POLL).forEach(record -> keys.add(record.key()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            return keys.stream().filter(key -> key.startsWith("status-task-")).count();
        }
    }

    private static Postgres startDatabase(Path data) throws IOException {
        Optional<Path> programs = Postgres.programs();
        assumeTrue(programs.isPresent(), "install PostgreSQL: its initdb and psql were not found");
        assumeTrue(
                Files.isDirectory(LIBRARIES), "run ./mvnw -f chaos-tests/compat/kafka/debezium/pom.xml package first");
        return Postgres.start(programs.get(), data);
    }

    private Process startEngine(Postgres database) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        LIBRARIES + "/*",
                        "compat/kafka/debezium/CopyChanges.java",
                        cluster.kafkaAddresses(),
                        Integer.toString(database.port()))
                .redirectErrorStream(true)
                .redirectOutput(logs.resolve("engine.log").toFile())
                .start();
    }

    private void await(Process engine, String what, BooleanSupplier condition) throws IOException {
        TestCluster.await(what, PATIENCE, () -> !engine.isAlive() || condition.getAsBoolean());
        assertThat(engine.isAlive()).as(log()).isTrue();
    }

    private String log() throws IOException {
        return Files.readString(logs.resolve("engine.log"));
    }

    private static long storedOffsets() {
        return client.topics().offsets("offsets", Position.latest()).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private List<String> read(KafkaConsumer<String, String> consumer) {
        consumer.poll(POLL)
                .forEach(record -> changes.add(
                        record.value() == null
                                ? "tombstone"
                                : payload(record.value()).path("op").asString() + " "
                                        + payload(record.key()).path("id")));
        return changes;
    }

    private static JsonNode payload(String json) {
        return new ObjectMapper().readTree(json).path("payload");
    }
}
