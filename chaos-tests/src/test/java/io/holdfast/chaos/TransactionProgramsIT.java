package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.DocumentedShell.Job;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs that rely on Kafka's transactions, each in a process of its own. Those of Streams, Flink and Spring are in {@code
 * compat/kafka/exactly-once}.
 */
class TransactionProgramsIT extends KafkaCluster {
    private static final Path BUILT =
            Path.of("compat/kafka/exactly-once", "target").toAbsolutePath();
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final int RECORDS = 20_000;

    private static int tests;

    @TempDir
    Path folder;

    private DocumentedShell shell;
    private String input;
    private String output;
    private KafkaConsumer<String, String> reader;
    private final List<String> read = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    @BeforeEach
    void prepare() throws IOException {
        shell = KafkaPrograms.shell(folder);
        input = "input-" + ++tests;
        output = "output-" + tests;
        client.topics().create(input, 1, 3);
        client.topics().create(output, 1, 3);
        reader = consumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        reader.assign(List.of(new TopicPartition(output, 0)));
    }

    @AfterEach
    void close() {
        shell.close();
        reader.close();
    }

    @Test
    void shouldCountExactlyOnceWithStreamsOverAKill() throws Exception {
        String count = "exec " + program("StreamsCount", input, output, folder.toString());
        send(input, RECORDS);
        Job killed = shell.start(count);
        await(killed, 1);
        killed.process().destroyForcibly().waitFor();

        send(input, RECORDS);
        await(shell.start(count), 2 * RECORDS);

        assertThat(read)
                .isEqualTo(IntStream.rangeClosed(1, 2 * RECORDS)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    /** The two ways to name transactions also differ in how Flink finds those of the dead process. */
    @ParameterizedTest
    @ValueSource(strings = {"INCREMENTING", "POOLING"})
    @Tag("slow")
    void shouldCommitFlinksTransactionFromAnotherProcess(String naming) throws Exception {
        String copy = program("FlinkCopy", input, output, naming, folder + "/checkpoints");
        send(input, RECORDS);
        shell.run(copy + " crash");
        try (KafkaConsumer<String, String> uncommitted = consumer(Map.of())) {
            Set<TopicPartition> partition = reader.assignment();
            assertThat(reader.endOffsets(partition)).containsValue(0L);
            assertThat(uncommitted.endOffsets(partition)).doesNotContainValue(0L);
        }

        send(input, RECORDS);
        await(shell.start(copy + " " + lastCheckpoint()), 2 * RECORDS);

        assertThat(read)
                .isEqualTo(Stream.concat(values(RECORDS).stream(), values(RECORDS).stream())
                        .toList());
    }

    @Test
    @Tag("slow")
    void shouldCopyEachRecordOnceWithFlinkThroughARollingRestart() throws Exception {
        Job flink = shell.start("exec " + program("FlinkCopy", input, output, "default", folder + "/checkpoints"));
        send(input, 1);
        await(flink, 1);
        List<String> expected = new ArrayList<>(values(1));

        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            int sent = RollingRestart.during(
                    cluster, number -> producer.send(new ProducerRecord<>(input, "during-" + number)));
            IntStream.range(0, sent).forEach(number -> expected.add("during-" + number));
            producer.send(new ProducerRecord<>(input, "last")).get();
            expected.add("last");
        }

        await(flink, expected.size());
        assertThat(read).isEqualTo(expected);
    }

    private Path lastCheckpoint() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("checkpoints"))) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElseThrow();
        }
    }

    @Test
    void shouldRollBackWithSpringsTemplate() throws Exception {
        shell.run(program("SpringSend", output));

        assertThat(poll(reader, 2)).containsExactly("first", "third");
    }

    /** MirrorMaker's connector is the source: it copies the input to a topic that has the name of its cluster in front. */
    @Test
    @Tag("slow")
    void shouldCopyExactlyOnceWithConnectOverAKill() throws Exception {
        String rest = "http://127.0.0.1:" + FreePort.find();
        Files.writeString(
                folder.resolve("worker.properties"),
                DocumentedSection.of("protocols/kafka.md", "Kafka Connect")
                                .code("properties")
                                .replaceFirst("holdfast-1.*", cluster.kafkaAddress(1))
                        + """
                        listeners = %s
                        exactly.once.source.support = enabled
                        plugin.discovery = service_load
                        scheduled.rebalance.max.delay.ms = 0
                        """.formatted(rest));
        Files.writeString(folder.resolve("connector.json"), """
            {
              "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
              "exactly.once.support": "required",
              "topics": "%1$s",
              "source.cluster.alias": "copy",
              "source.cluster.bootstrap.servers": "%2$s",
              "source.consumer.isolation.level": "read_committed",
              "target.cluster.bootstrap.servers": "%2$s",
              "key.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
              "value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"
            }
            """.formatted(input, cluster.kafkaAddress(1)));
        client.topics().create("copy." + input, 1, 3);
        reader.assign(List.of(new TopicPartition("copy." + input, 0)));
        send(input, RECORDS);

        Job killed = shell.start("exec connect-distributed.sh worker.properties");
        shell.run("curl -fs --retry 200 --retry-delay 1 --retry-all-errors -X PUT -d @connector.json"
                + " -H 'Content-Type: application/json' " + rest + "/connectors/copy/config");
        await(killed, 1);
        killed.process().destroyForcibly().waitFor();

        send(input, RECORDS);
        await(shell.start("connect-distributed.sh worker.properties"), 2 * RECORDS);

        assertThat(read)
                .isEqualTo(Stream.concat(values(RECORDS).stream(), values(RECORDS).stream())
                        .toList());
    }

    @Test
    void shouldShowAndAbortATransactionWithKafkasTool() throws Exception {
        String tool = "kafka-transactions.sh --bootstrap-server " + cluster.kafkaAddress(1);
        String partition = " --topic " + output + " --partition 0";
        try (KafkaProducer<String, String> producer =
                producer(Map.of("transactional.id", "forgotten", "transaction.timeout.ms", 900_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(output, "aborted")).get();
            send(output, 1);

            assertThat(shell.run(tool + " list")).containsPattern("forgotten.*Ongoing");
            assertThat(shell.run(tool + " describe --transactional-id forgotten"))
                    .contains("Ongoing", output + "-0");
            assertThat(shell.run(tool + " describe-producers" + partition)).containsPattern("\\s0\\s*\n");
            shell.run(tool + " abort --start-offset 0" + partition);

            assertThat(poll(reader, 1)).isEqualTo(values(1));
        }
    }

    /** The line that runs a program with the addresses of the cluster, and these arguments. */
    private String program(String name, String... arguments) throws IOException {
        assumeTrue(
                Files.isDirectory(BUILT), "run ./mvnw -f chaos-tests/compat/kafka/exactly-once/pom.xml package first");
        shell.install(
                name,
                "-Xmx512m -cp '" + BUILT.resolve("classes") + File.pathSeparator + BUILT.resolve("lib")
                        + "/*' io.holdfast.exactlyonce." + name);
        return name + " " + cluster.kafkaAddresses() + " " + String.join(" ", arguments);
    }

    private void await(Job job, int records) {
        TestCluster.await(records + " records", PATIENCE, () -> {
            job.checkRuns();
            reader.poll(POLL).forEach(record -> read.add(record.value()));
            return read.size() >= records;
        });
    }
}
