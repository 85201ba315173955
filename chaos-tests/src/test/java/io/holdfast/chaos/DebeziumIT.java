package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.client.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Debezium's embedded engine, in a process of its own, copies the changes of a PostgreSQL database. Its offsets are in a topic. */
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
        shareForKafka(1, List.of());
    }

    @Test
    void shouldCopyChangesAndContinueAfterARestart(@TempDir Path data) throws Exception {
        Optional<Path> programs = Postgres.programs();
        assumeTrue(programs.isPresent(), "install PostgreSQL: its initdb and psql were not found");
        assumeTrue(
                Files.isDirectory(LIBRARIES), "run ./mvnw -f chaos-tests/compat/kafka/debezium/pom.xml package first");
        try (Postgres database = Postgres.start(programs.get(), data);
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
                                : payload(record.value()).path("op").asText() + " "
                                        + payload(record.key()).path("id")));
        return changes;
    }

    private static JsonNode payload(String json) {
        try {
            return new ObjectMapper().readTree(json).path("payload");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
