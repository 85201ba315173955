package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.Node;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Commands whose output is lost: by a full disk, a closed pipe, or a kill. */
@Tag("ci")
class OutputTest {
    private static final String HOST = OneNode.newHost();
    private static final String ADDRESS = HOST + ":7400";
    private static final int RECORDS = 1_000;

    @TempDir
    static Path directory;

    private static Node node;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start(directory.resolve("data"), HOST);
        client = HoldfastClient.connect(ADDRESS);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void shouldSayThatHelpCannotBePrinted() {
        for (List<String> command : commands(Main.commandLine(""), List.of())) {
            List<String> help = new ArrayList<>(command);
            help.add("--help");
            assertThat(onFullDisk(10, help))
                    .containsOnlyOnce("cannot write to standard output")
                    .hasLineCount(1);
        }
    }

    /** What the command says. */
    private static String onFullDisk(int bytes, List<String> arguments) {
        CommandRun run = CommandRun.onFullDisk(bytes, arguments.toArray(String[]::new));
        assertThat(run.code()).as(String.join(" ", arguments)).isEqualTo(1);
        return run.err();
    }

    private static List<List<String>> commands(CommandLine parent, List<String> path) {
        List<List<String>> all = new ArrayList<>();
        parent.getSubcommands().forEach((name, command) -> {
            List<String> own = new ArrayList<>(path);
            own.add(name);
            all.add(own);
            all.addAll(commands(command, own));
        });
        return all;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic list",
                "topic describe full",
                "topic update full",
                "export",
                "consume full",
                "consume full -o json",
                "group list",
                "queue describe full g",
                "queue poll full g",
                "queue peek full g",
                "queue purge full g --plan",
                "dlq list full g",
                "dlq purge full g",
                "explain full/0@1",
                "schedule list full",
                "queue list",
                "cluster status",
                "cluster events",
                "cluster metrics",
                "cluster backlogs",
                "node list",
                "scrub",
                "doctor"
            })
    void shouldSayThatTheDiskIsFull(String command) {
        if (client.topics().list("full").isEmpty()) {
            create("full", "g");
        }
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("-a", ADDRESS));
        assertThat(onFullDisk(10, arguments)).contains("cannot write to standard output");
    }

    private static void create(String topic, String group) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(1)
                                .settled(SettledRetention.WORK_QUEUE)
                                .build());
        CommandRun.output("queue", "create", topic, group, "-a", ADDRESS);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of(topic, null, Integer.toString(i).getBytes(UTF_8)));
            }
        }
    }

    @Test
    void shouldAcceptNothingThatDoesNotFitOnTheDisk() {
        create("disk", "g");

        onFullDisk(1_000, List.of("consume", "disk", "--queue", "g", "-a", ADDRESS));

        // 100 records at a time: the first 190 bytes, then 300 bytes each
        assertThat(rest("disk")).contains("300", "999").hasSizeGreaterThanOrEqualTo(RECORDS - 300);
    }

    @Test
    void shouldKeepWhatTheReaderOfAPipeHasNotSeen() throws Exception {
        create("pipe", "g");
        Path errors = directory.resolve("errors");
        Process consumer = process("consume", "pipe", "--queue", "g")
                .redirectError(errors.toFile())
                .start();
        TreeSet<String> seen = new TreeSet<>();
        try (BufferedReader head = consumer.inputReader(UTF_8)) {
            for (int i = 0; i < 3; i++) {
                seen.add(head.readLine());
            }
        }
        assertThat(consumer.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(consumer.exitValue()).isEqualTo(1);
        assertThat(Files.readString(errors)).doesNotContain("holdfast consume");

        seen.addAll(rest("pipe"));
        assertThat(seen).hasSize(RECORDS);
    }

    @Test
    void shouldCommitNothingThatTheReaderOfAPipeHasNotSeen() throws Exception {
        create("stream", "g");
        Process consumer = process("consume", "stream", "--group", "s").start();
        try (BufferedReader head = consumer.inputReader(UTF_8)) {
            assertThat(head.readLine()).isEqualTo("0");
        }
        assertThat(consumer.waitFor(60, TimeUnit.SECONDS)).isTrue();

        CommandRun next = CommandRun.of("consume", "stream", "--group", "s", "-a", ADDRESS);
        assertThat(new String(next.out(), UTF_8).lines()).as(next.err()).hasSize(RECORDS);
    }

    @Test
    void shouldStopAGroupAtDeletedRecordsUntilItIsMoved() {
        client.topics().create("trimmed", 1, 1);
        CommandRun.withInput("a\nb\nc\n".getBytes(UTF_8), "produce", "trimmed", "-a", ADDRESS);
        String[] consume = {"consume", "trimmed", "--group", "late", "--count", "1", "-a", ADDRESS};
        assertThat(CommandRun.output(consume).strip()).isEqualTo("a");
        client.topics().trim(client.topics().partitions("trimmed").getFirst().partition(), 2);

        CommandRun stopped = CommandRun.of(consume);

        String seek = "group seek late --topic trimmed --partition 0 --to earliest";
        assertThat(stopped.code()).isEqualTo(1);
        assertThat(stopped.err()).contains(seek, "1 to 1");
        CommandRun.output((seek + " -a " + ADDRESS).split(" "));
        assertThat(CommandRun.output(consume).strip()).isEqualTo("c");
    }

    @Test
    void shouldAcceptNothingThatAKilledConsumerHasNotWritten() throws Exception {
        create("killed", "g");
        Path file = directory.resolve("printed");
        Process consumer = process("consume", "killed", "--queue", "g", "--follow")
                .redirectOutput(file.toFile())
                .start();
        while (Files.size(file) == 0 && consumer.isAlive()) {
            Thread.onSpinWait();
        }
        consumer.destroyForcibly().waitFor();

        TreeSet<String> seen = new TreeSet<>(Files.readAllLines(file));
        long accepted =
                client.queueGroups().describe("killed", "g").partitions().get(0).floor();
        assertThat(seen)
                .containsAll(IntStream.range(0, (int) accepted)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    private static List<String> rest(String topic) {
        return CommandRun.output("consume", topic, "--queue", "g", "-a", ADDRESS)
                .lines()
                .toList();
    }

    private static ProcessBuilder process(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("-a", ADDRESS));
        return BackgroundCommand.process(command);
    }
}
