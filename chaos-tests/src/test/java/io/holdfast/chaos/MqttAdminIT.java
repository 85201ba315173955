package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Sessions and retained messages in commands, backups and the manual. */
class MqttAdminIT extends HealthyCluster {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
    /** Turns the rest of a line around. Unlike a control character, clients send it in a name. */
    private static final String TURN = "\u202e";

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT, RunningCluster.KAFKA));
        client = cluster.connect();
    }

    private MosquittoClients mqtt(int node) {
        return new MosquittoClients(cluster.mqttAddress(node), folder);
    }

    private static String run(int exitCode, String... words) {
        return run(cluster, exitCode, words);
    }

    private static String run(RunningCluster at, int exitCode, String... words) {
        return CommandLineRun.run(
                exitCode,
                Stream.concat(Stream.of(words), Stream.of("-a", at.address(1))).toArray(String[]::new));
    }

    private static void awaitAway(String clientId) {
        RunningCluster.await(
                "the end of the connection",
                PATIENCE,
                () -> !client.sessions().describe(clientId).status().isConnected());
    }

    @Test
    void shouldRunTheCommandsOfTheManual() throws Exception {
        List<String> printed = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("..", "docs", "protocols/mqtt.md"))) {
            if (line.startsWith("    ")) {
                printed.add(runLine(line.replaceFirst(" # .*", "")));
            }
        }

        assertThat(printed.get(2)).contains("21.5 ", "holdfast-subject=sensors.7.temp");
        assertThat(printed.subList(3, 6)).containsOnly("21.5\n");
        assertThat(printed).last().asString().contains("sensors.{user}.>");
    }

    private String runLine(String line) throws Exception {
        String host = cluster.mqttAddress(2).replaceFirst(":.*", "");
        List<String> words = WORD.matcher(line.replace("127.0.0.1", host))
                .results()
                .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
                .toList();
        if (words.get(0).equals("holdfast")) {
            String printed = run(0, words.stream().skip(1).toArray(String[]::new));
            if (line.contains("topic create")) {
                RunningCluster.await("the topic", PATIENCE, () -> knowsTopic(2, words.get(3)));
            }
            return printed;
        }
        try (StartedProgram program =
                StartedProgram.start(new ProcessBuilder(words), folder, "kcat and mosquitto-clients")) {
            program.awaitSuccess();
            return Files.readString(program.outputFile());
        }
    }

    private static boolean knowsTopic(int node, String name) {
        try (HoldfastClient local = HoldfastClient.connect(cluster.address(node))) {
            return local.topics().list().stream().anyMatch(topic -> topic.name().equals(name));
        }
    }

    @Test
    void shouldGiveAKafkaConsumerWhatNoTopicLists() throws Exception {
        mqtt(2).publish("unlisted/v1.2", "for Kafka", "-V", "5", "-D", "publish", "user-property", "unit", "C");

        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.kafkaAddress(3), "auto.offset.reset", "earliest");
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> kafka =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            kafka.assign(List.of(new TopicPartition("holdfast-mqtt", 0)));
            RunningCluster.await("the record", PATIENCE, () -> {
                kafka.poll(Duration.ofMillis(100)).forEach(records::add);
                records.removeIf(record -> !"for Kafka".equals(record.value()));
                return !records.isEmpty();
            });
        }

        assertThat(records.get(0).headers())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .contains("holdfast-subject=unlisted.v1%2E2", "unit=C");
    }

    @Test
    void shouldListDescribeAndDeleteSessions() throws Exception {
        String id = "lamp/" + TURN + " 1";
        mqtt(2).publish("lamps/1/set", "creates the topic");
        mqtt(2).subscribe("lamps/+/set", "-c", "-i", id, "-V", "5", "-x", "3600", "-E");
        awaitAway(id);
        mqtt(3).publish("lamps/1/set", "on");
        try (StartedProgram other = mqtt(3).startSubscriber("x", "-i", "lamp/2", "--will-topic", "lamps/2/gone")) {
            RunningCluster.await(
                    "the connection",
                    PATIENCE,
                    () -> !client.sessions()
                            .list(new SessionFilter("lamp/2", "", true), "", 0)
                            .sessions()
                            .isEmpty());

            assertThat(run(0, "session", "list", "lamp/"))
                    .containsPattern("lamp/\\\\u202e 1 +- +MQTT 5 +away +\\S+ +- +1h +1\n")
                    .containsPattern("lamp/2 +- +MQTT 3.1.1 +connected +\\S+ +3 +0s")
                    .doesNotContain(TURN);
            assertThat(run(0, "session", "list", "lamp/", "--connected", "-o", "json"))
                    .hasLineCount(1);
            assertThat(run(0, "session", "list", "lamp/", "-n", "1", "-o", "json"))
                    .hasLineCount(1);
            assertThat(run(0, "session", "list", "--owner", "anna", "-o", "json"))
                    .isEmpty();
            assertThat(run(0, "session", "describe", "lamp/2")).contains("connected to node 3", "will: lamps.2.gone");
        }
        assertThat(run(0, "session", "delete", id, "--plan"))
                .containsPattern("lamps/\\+/set +lamps.\\*.set +1")
                .contains("it expires at", "would delete")
                .doesNotContain(TURN);
        JsonNode described = new ObjectMapper().readTree(run(0, "session", "describe", id, "-o", "json"));
        assertThat(described.get("clientId").asString()).isEqualTo(id);
        assertThat(described.at("/positions/0/topic").asString()).isEqualTo("holdfast-mqtt");
        assertThat(described.at("/positions/0/end").asLong())
                .isGreaterThan(described.at("/positions/0/offset").asLong());

        run(0, "session", "delete", id);

        run(1, "session", "describe", id);
        run(1, "session", "delete", id);
    }

    @Test
    void shouldListAndDeleteRetainedMessages() throws Exception {
        String text = "open\u001b[2J" + "x".repeat(1000);
        mqtt(1).publish("doors/v1.2/" + TURN, text, "-r");
        mqtt(2).publish("doors/2", "shut", "-r");
        mqtt(3).publish("doors/3", "shut", "-r");

        assertThat(run(0, "retained", "list", "doors.>"))
                .hasLineCount(4)
                .containsPattern("doors.v1%2E2.\\\\u202e +\\S+ +1008 +open")
                .doesNotContain(TURN, "\u001b");
        JsonNode whole = new ObjectMapper().readTree(run(0, "retained", "list", "doors.*.*", "-o", "json"));
        assertThat(whole.get("value").asString()).isEqualTo(text);
        assertThat(whole.get("path").asString()).isEqualTo("doors/v1.2/" + TURN);

        assertThat(run(0, "retained", "delete", "doors.2")).startsWith("deleted 1 ");
        run(1, "retained", "delete", "doors.2");
        assertThat(run(1, "retained", "delete", "doors.>")).startsWith("would delete 2 ");
        assertThat(run(0, "retained", "delete", "doors.>", "--yes", "--plan")).startsWith("would delete 2 ");
        assertThat(run(0, "retained", "delete", "doors.>", "--yes")).startsWith("deleted 2 ");
        assertThat(run(0, "retained", "list", "doors.>", "-o", "json")).isEmpty();
    }

    @Test
    void shouldContinueARestoredSessionAtItsRecords() throws Exception {
        client.topics()
                .create(
                        "meters",
                        TopicConfig.builder()
                                .partitions(2)
                                .subjects(List.of("meters.>"))
                                .build());
        RunningCluster.await("the topic", PATIENCE, () -> knowsTopic(2, "meters"));
        MosquittoClients before = mqtt(2);
        before.publish("meters/1", "before the subscription");
        before.publish("homeless/1", "before the subscription");
        before.subscribe("meters/#", "-c", "-i", "reader", "-t", "homeless/#", "-t", "$share/readers/tasks/#", "-E");
        awaitAway("reader");
        before.publish("meters/1", "received");
        try (StartedProgram reader = before.startSubscriber("unused", "-c", "-i", "reader")) {
            reader.await("received");
            RunningCluster.await("the stored acknowledgement", PATIENCE, () -> hasAllMeters("reader"));
        }
        awaitAway("reader");
        before.publish("meters/1", "waiting 1");
        before.publish("homeless/1", "waiting 2");
        before.publish("tasks/1", "waiting 3");
        before.publish("state/1", "kept", "-r", "-V", "5", "-D", "publish", "user-property", "unit", "kWh");
        String backups = folder.resolve("backups").toString();

        assertThat(run(0, "backup", "create", backups)).containsPattern("\\d+ sessions, \\d+ retained messages");
        CommandLineRun.run(0, "backup", "verify", backups);

        try (EmbeddedCluster other = EmbeddedCluster.startWith(1, List.of(RunningCluster.MQTT));
                HoldfastClient restored = other.connect()) {
            assertThat(run(other, 0, "backup", "restore", backups, "-r", "1", "-t", "meters=copy"))
                    .doesNotContain("sessions");
            assertThat(restored.sessions().list(SessionFilter.ALL, "", 0).sessions())
                    .isEmpty();
            assertThat(run(other, 0, "backup", "restore", backups, "-r", "1", "--plan"))
                    .contains(" sessions, ");
            run(other, 0, "backup", "restore", backups, "-r", "1");
            assertThat(run(other, 0, "backup", "restore", backups, "-r", "1", "--resume"))
                    .contains("restored 0 sessions", "restored 0 retained messages");

            MosquittoClients after = new MosquittoClients(other.mqttAddress(1), folder);
            after.publish("meters/1", "new");
            assertThat(after.subscribe("unused", "-c", "-i", "reader", "-C", "4"))
                    .containsExactlyInAnyOrder("waiting 1", "waiting 2", "waiting 3", "new")
                    .containsSubsequence("waiting 1", "new");
            assertThat(after.subscribe("state/#", "-V", "5", "-C", "1", "-F", "%r %p %P"))
                    .containsExactly("1 kept unit:kWh");
            assertThat(restored.retained()
                            .list("state.1", "", 0)
                            .messages()
                            .get(0)
                            .retainTime())
                    .isEqualTo(client.retained()
                            .list("state.1", "", 0)
                            .messages()
                            .get(0)
                            .retainTime());
            other.passed();
        }

        try (Stream<Path> files = Files.list(Path.of(backups, "backups"))) {
            Files.write(
                    files.filter(file -> file.toString().endsWith(".sessions"))
                            .findAny()
                            .orElseThrow(),
                    new byte[1]);
        }
        assertThat(CommandLineRun.run(1, "backup", "verify", backups)).contains(".sessions is damaged");
    }

    private static boolean hasAllMeters(String clientId) {
        SessionDescription session = client.sessions().describe(clientId);
        long offsets = session.positions().stream()
                .filter(one -> one.partition().topic().equals("meters"))
                .mapToLong(SessionDescription.Progress::offset)
                .sum();
        return offsets == 2 && session.unacknowledged() == 0;
    }
}
