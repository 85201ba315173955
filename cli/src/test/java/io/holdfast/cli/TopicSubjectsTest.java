package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamConsumerConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.Node;
import io.holdfast.record.HeaderNames;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Topics that list subjects, through the command line, the Java client, HTTP and Kafka. Each test has its own topics and subjects. */
class TopicSubjectsTest {
    private static final String HOST = OneNode.newHost();
    private static final Map<String, Object> KAFKA = Map.of("bootstrap.servers", HOST + ":9092");

    @SuppressWarnings("NullAway.Init")
    private static Node node;

    @SuppressWarnings("NullAway.Init")
    private static HoldfastClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = OneNode.start(data, HOST, "listen.kafka-port=9092");
        client = HoldfastClient.connect(HOST + ":7400");
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    /** Returns both outputs. */
    private static String run(int code, String input, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--address", HOST + ":7400"));
        CommandRun run = CommandRun.withInput(input.getBytes(UTF_8), all.toArray(String[]::new));
        String printed = new String(run.out(), UTF_8) + run.err();
        assertThat(run.code()).as(printed).isEqualTo(code);
        return printed;
    }

    private static List<String> subjectsOf(String topic) {
        return client.topics().get(topic).config().subjects();
    }

    private static HttpResponse<String> post(String topic, String record) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + HOST + ":7402/v1/topics/" + topic + "/records"))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString("{\"records\": [" + record + "]}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldRefuseFiltersThatNoTopicCanListOrAnotherOneLists() {
        run(0, "", "topic", "create", "cars", "--subjects", "cars.>,vans.*");

        Map.of(
                        "*.x", "begins with a wildcard",
                        "_INBOX.>", "no topic stores",
                        "$SYS.x", "no topic stores",
                        "a..b", "empty token",
                        "a.x,a.x", "only once",
                        "vans.>", "topic 'cars'")
                .forEach((filters, problem) -> assertThat(run(1, "", "topic", "create", "other", "--subjects", filters))
                        .contains(problem));
        assertThatThrownBy(() -> client.topics()
                        .validate(
                                "other",
                                TopicConfig.builder().subjects("cars.red").build()))
                .hasMessageContaining("topic 'cars'");

        run(0, "", "topic", "update", "cars", "--retain-for", "1d");
        assertThat(run(0, "", "topic", "describe", "cars")).contains("subjects cars.> vans.*");
        run(0, "", "topic", "update", "cars", "--no-subjects");
        run(0, "", "topic", "create", "other", "--subjects", "vans.>");
    }

    @Test
    void shouldRefuseAnUnlistedSubjectInEachProtocol() throws Exception {
        run(0, "", "topic", "create", "pets", "--subjects", "pets.>");
        String problem = "does not list 'plants.fern'";

        assertThat(run(1, "x\n", "produce", "pets", "--subject", "plants.fern")).contains(problem);
        HttpResponse<String> response = post("pets", "{\"subject\": \"plants.fern\"}");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(problem);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(KAFKA, new StringSerializer(), new StringSerializer())) {
            Map.of("plants.fern", problem, "pets.*", "wildcards only in filters")
                    .forEach((subject, message) -> {
                        var record = new org.apache.kafka.clients.producer.ProducerRecord<String, String>("pets", "x");
                        record.headers().add(HeaderNames.SUBJECT, subject.getBytes(UTF_8));
                        assertThatThrownBy(() -> producer.send(record).get())
                                .hasCauseInstanceOf(InvalidRecordException.class)
                                .hasMessageContaining(message);
                    });
        }
        run(
                0,
                "{\"value\": \"1\", \"subject\": \"pets.cat\"}\n{\"value\": \"2\", \"subject\": \"pets\"}\n{\"value\": \"3\"}\n",
                "produce",
                "pets",
                "--input",
                "json");

        assertThat(StoredState.values(client, "pets")).containsExactly("1", "2", "3");
    }

    @Test
    void shouldPlaceRecordsWithoutKeyByTheirSubject() throws Exception {
        client.topics().create("places", 8, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 5; i++) {
                String subject = "places." + i;
                int ofKey = producer.send(ProducerRecord.of("places", subject.getBytes(UTF_8), null))
                        .get()
                        .partition();

                assertThat(producer.send(ProducerRecord.of("places", null, null)
                                        .withMessageId("id")
                                        .withSubject(subject))
                                .get()
                                .partition())
                        .isEqualTo(ofKey);
                for (String record : List.of(
                        "{\"messageId\": \"id\", \"subject\": \"%s\"}",
                        "{\"headers\": [{\"name\": \"holdfast-subject\", \"value\": \"%s\"}]}")) {
                    JsonNode answer = new ObjectMapper()
                            .readTree(post("places", record.formatted(subject)).body());
                    assertThat(answer.at("/results/0/partition").asInt(-1)).isEqualTo(ofKey);
                }
            }
        }
    }

    @Test
    void shouldShowSubjectsToReadersWorkersAndInDeadLetters() throws InterruptedException {
        client.topics().create("jobs", 1, 1);
        client.queueGroups()
                .create("jobs", "workers", QueueGroupConfig.builder().build());
        run(
                0,
                "{\"subject\": \"jobs.mail\", \"reply_to\": \"_INBOX.1\"}\n"
                        + "{\"headers\": [{\"name\": \"holdfast-subject\", \"value\": \"not valid\"}]}\n",
                "produce",
                "jobs",
                "--input",
                "json");

        String printed = run(0, "", "consume", "jobs", "-o", "json");
        assertThat(printed)
                .containsOnlyOnce("\"subject\":")
                .contains("\"subject\":\"jobs.mail\",\"reply_to\":\"_INBOX.1\"", "not valid");
        QueueLeases leases = client.queueLeases("jobs", "workers", "worker");
        for (String expected : List.of("jobs.mail _INBOX.1", "jobs null")) {
            QueueLeases.Leased leased =
                    leases.poll(1, Duration.ofSeconds(20), Duration.ofHours(1)).get(0);
            ReceivedRecord record = leased.record();
            assertThat(record.subject() + " " + record.replyTo()).isEqualTo(expected);
            leases.settle(
                    leased, record.offset() == 0 ? Settlement.Outcome.REJECT : Settlement.Outcome.ACCEPT, null, "");
        }
        while (client.queueGroups()
                        .describe("jobs", "workers")
                        .partitions()
                        .get(0)
                        .deadPending()
                > 0) {
            Thread.sleep(50);
        }
        assertThat(client.deadLetters("jobs", "workers").list())
                .map(letter -> letter.record().subject())
                .containsExactly("jobs.mail");
    }

    @Test
    void shouldExchangeSubjectsInOneFile() {
        String file = "topics:\n  left: {subjects: [%s]}\n  right: {subjects: [%s]}\n";
        run(0, file.formatted("l.>", "r.*"), "apply", "-f", "-");
        String exchanged = file.formatted("r.*", "l.a.>") + "  middle: {subjects: [l.b]}\n";

        run(0, exchanged, "apply", "-f", "-", "--plan");
        assertThat(subjectsOf("left")).containsExactly("l.>");
        run(0, exchanged, "apply", "-f", "-");

        assertThat(List.of("left", "right", "middle"))
                .flatMap(TopicSubjectsTest::subjectsOf)
                .containsExactly("r.*", "l.a.>", "l.b");
        assertThat(run(0, run(0, "", "export"), "apply", "-f", "-")).startsWith("0 changed");
        assertThat(run(1, "topics: {middle: {subjects: [r.x]}}", "apply", "-f", "-", "--plan"))
                .contains("topic 'left'");
    }

    @Test
    void shouldRestoreSubjectsOnlyUnderTheSameName(@TempDir Path backups) {
        String place = backups.toString();
        run(0, "", "topic", "create", "books", "--subjects", "books.>");
        run(0, "x\n", "produce", "books", "--subject", "books.old");
        run(0, "", "topic", "update", "books", "--subjects", "books.new");
        run(0, "", "backup", "create", place);

        assertThat(run(0, "", "backup", "restore", place, "--topic", "books=copy"))
                .contains("lists no subjects");
        run(0, "", "topic", "delete", "books");
        run(0, "", "topic", "update", "copy", "--subjects", "books.*");
        assertThat(run(3, "", "backup", "restore", place, "--topic", "books")).contains("topic 'copy'");
        run(0, "", "topic", "delete", "copy");
        run(0, "", "backup", "restore", place, "--topic", "books");

        assertThat(subjectsOf("books")).containsExactly("books.new");
        assertThat(run(0, "", "consume", "books", "-o", "json")).contains("\"subject\":\"books.old\"");
    }

    @Test
    void shouldKeepSubjectsAndTheirPermissionsFromKafkasAdminCalls() throws Exception {
        run(0, "", "topic", "create", "trees", "--subjects", "trees.>");
        run(0, "", "user", "create", "anna");
        run(0, "", "permission", "grant", "anna", "consume", "trees", "--subject", "trees.*.old");

        try (Admin admin = Admin.create(KAFKA)) {
            AlterConfigOp change =
                    new AlterConfigOp(new ConfigEntry("retention.ms", "60000"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "trees"), List.of(change)))
                    .all()
                    .get();
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).hasSize(1);
            assertThat(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
                    .hasSize(1);
        }

        assertThat(subjectsOf("trees")).containsExactly("trees.>");
        assertThat(run(0, "", "permission", "list")).contains("consume subject trees.*.old");
    }

    @Test
    void shouldRefuseToChangeWhatOnlyTheCreationDecides() {
        client.topics().create("lasting", 1, 1);
        client.topics()
                .create(
                        "brief",
                        TopicConfig.builder().ephemeral(true).stream(
                                        StreamConfig.builder().build())
                                .build());
        client.queueGroups()
                .create(
                        "brief",
                        "g",
                        QueueGroupConfig.builder().ephemeral(true).paused(true).build());
        client.queueGroups()
                .create(
                        "brief",
                        "c",
                        QueueGroupConfig.builder()
                                .streamConsumer(StreamConsumerConfig.builder().build())
                                .build());

        assertAll(Stream.of(
                        "topics: {lasting: {ephemeral: true}}",
                        "topics: {brief: {ephemeral: false}}",
                        "topics: {brief: {stream: none}}",
                        "topics: {brief: {queue-groups: {g: {ephemeral: false}}}}",
                        "topics: {brief: {queue-groups: {c: {stream-consumer: none}}}}")
                .map(file -> () -> assertThat(run(1, file, "apply", "-f", "-")).contains("1 not possible")));
        assertThatThrownBy(() -> client.topics()
                        .update("lasting", TopicConfig.builder().ephemeral(true).build()))
                .hasMessageContaining("ephemeral");
        assertThat(run(0, "", "topic", "describe", "brief")).contains("deleted with its last queue group");
    }
}
