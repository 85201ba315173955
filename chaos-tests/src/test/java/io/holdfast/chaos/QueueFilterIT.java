package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.DeadLetters;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queue groups that deliver only the records of some subjects. */
class QueueFilterIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of("partitions.hibernate-after=1h"));
    }

    private static QueueGroupConfig only(String... subjects) {
        return QueueGroupConfig.builder().subjects(subjects).build();
    }

    private static void publish(String topic, List<String> subjects) {
        publish(client, topic, subjects);
    }

    /** The value of each record is its subject. */
    private static void publish(HoldfastClient by, String topic, List<String> subjects) {
        try (Producer producer = by.newProducer()) {
            for (String subject : subjects) {
                producer.send(
                        ProducerRecord.of(topic, null, subject.getBytes(UTF_8)).withSubject(subject));
            }
            producer.flush();
        }
    }

    private static String run(int exitCode, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-a", cluster.address(1)));
        return CommandLineRun.run(exitCode, all.toArray(String[]::new));
    }

    private static QueueLeases.Leased next(QueueLeases member) {
        return member.poll(1, PATIENCE, null).get(0);
    }

    private static void assertInvalid(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.INVALID_REQUEST));
    }

    @Test
    void shouldDeliverCountAndExplainOnlyMatchingRecords() {
        client.topics()
                .create(
                        "orders",
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects(List.of("orders.>"))
                                .build());
        run(0, "queue", "create", "orders", "eu", "--subjects", "orders.eu.>,orders.*.urgent");
        publish("orders", Collections.nCopies(2000, "orders.us.new"));
        publish("orders", List.of("orders.eu.new", "orders.us.new", "orders.us.urgent", "orders.us.new"));

        await(
                "an exact count",
                PATIENCE,
                () -> client.queueGroups()
                                .describe("orders", "eu")
                                .partitions()
                                .get(0)
                                .ready()
                        == 2);
        assertThat(run(0, "queue", "describe", "orders", "eu")).contains("only subjects orders.eu.>,orders.*.urgent");
        assertThat(run(0, "queue", "peek", "orders", "eu"))
                .contains("orders.eu.new", "orders.us.urgent")
                .doesNotContain("orders.us.new");
        assertThat(run(0, "explain", "orders/0@2001", "-q", "eu")).contains("does not match");

        List<String> values = new ArrayList<>();
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("eu", "implicit")) {
            consumer.subscribe(List.of("orders"));
            await("both records", PATIENCE, () -> {
                consumer.poll(POLL).forEach(record -> values.add(record.value()));
                return values.size() >= 2;
            });
        }
        assertThat(values).containsExactly("orders.eu.new", "orders.us.urgent");
    }

    @Test
    void shouldReleaseOtherRecordsWithoutAMemberAndRedriveACopyOnlyToItsGroup() {
        client.topics()
                .create(
                        "jobs",
                        TopicConfig.builder()
                                .partitions(1)
                                .settled(SettledRetention.INTEREST)
                                .build());
        client.queueGroups().create("jobs", "mail", only("mail"));
        client.queueGroups().create("jobs", "nothing", only("none.>"));
        publish("jobs", List.of("print", "mail", "print"));
        QueueLeases member = client.queueLeases("jobs", "mail", "m");
        member.settle(next(member), Settlement.Outcome.REJECT, null, "no good");
        await(
                "retention",
                PATIENCE,
                () -> client.topics().offsets("jobs", Position.earliest()).get(0) == 3);

        DeadLetters letters = client.deadLetters("jobs", "mail");
        await("the dead letter", PATIENCE, () -> letters.list().size() == 1);
        publish("jobs", List.of("print"));
        letters.redrive(letters.list());
        publish("jobs", List.of("none.yet"));

        assertThat(next(member).record().value()).asString(UTF_8).isEqualTo("mail");
        assertThat(next(client.queueLeases("jobs", "nothing", "m")).record().value())
                .asString(UTF_8)
                .isEqualTo("none.yet");
    }

    @Test
    @OnlyOnRatis
    void shouldHibernateWhileAMemberWaitsForAMatch() throws Exception {
        QueueSettings settings =
                QueueSettings.builder("quiet", "g").createWith(only("rare")).build();
        try (EmbeddedCluster node = EmbeddedCluster.startWith(1, List.of("partitions.hibernate-after=1s"));
                HoldfastClient own = node.connect()) {
            own.topics().create("quiet", 1, 1);
            publish(own, "quiet", List.of("other"));
            try (QueueConsumer consumer = own.newQueueConsumer(settings)) {
                int[] timesInARow = {0};
                await("hibernation that lasts", PATIENCE, () -> {
                    assertThat(consumer.poll(POLL)).isNull();
                    boolean hibernates = node.replicas(own, 1, "quiet").values().stream()
                            .anyMatch(replica -> replica.role() == ReplicaRole.HIBERNATED);
                    timesInARow[0] = hibernates ? timesInARow[0] + 1 : 0;
                    return timesInARow[0] == 5;
                });
                publish(own, "quiet", List.of("other", "rare"));

                assertThat(consumer.poll(PATIENCE).record().value())
                        .asString(UTF_8)
                        .isEqualTo("rare");
            }
            node.passed();
        }
    }

    @Test
    void shouldRefuseFiltersThatWouldSurpriseAMemberOrLoseRecords() {
        client.topics().create("fixed", 1, 1);
        client.queueGroups().create("fixed", "g", only("a", "b"));
        client.topics()
                .create(
                        "work",
                        TopicConfig.builder()
                                .partitions(1)
                                .settled(SettledRetention.WORK_QUEUE)
                                .build());

        assertInvalid(() -> client.queueGroups().create("fixed", "bad", only("a.>.b")), "a.>.b");
        assertInvalid(() -> client.queueGroups().update("fixed", "g", only("a")), "cannot be changed");
        assertInvalid(
                () -> client.queueGroups().update("fixed", "g", config -> config.subjects(List.of())),
                "cannot be changed");
        assertInvalid(() -> client.queueGroups().create("work", "g", only("a")), "work queue");
        assertInvalid(
                () -> client.topics().update("fixed", config -> config.settled(SettledRetention.WORK_QUEUE)),
                "work queue");
        QueueSettings other =
                QueueSettings.builder("fixed", "g").createWith(only("a")).build();
        assertInvalid(
                () -> {
                    try (QueueConsumer consumer = client.newQueueConsumer(other)) {
                        consumer.poll(PATIENCE);
                    }
                },
                "delivers only a, b");
        assertThat(client.queueGroups()
                        .update("fixed", "g", QueueGroupConfig.builder().build())
                        .config()
                        .subjects())
                .containsExactly("a", "b");
    }

    @Test
    void shouldKeepTheFilterInExportsAndBackups(@TempDir Path folder) throws IOException {
        client.topics().create("saved", 1, 3);
        publish("saved", List.of("a.1", "b.1", "a.2"));
        assertThat(run(0, "consume", "saved", "-q", "g", "--subjects", "a.*", "-n", "1", "-f")
                        .lines())
                .containsExactly("a.1");
        await(
                "the accept",
                PATIENCE,
                () -> client.queueGroups()
                                .describe("saved", "g")
                                .partitions()
                                .get(0)
                                .floor()
                        == 2);
        String exported = run(0, "export");
        String backup = folder.resolve("backup").toString();
        run(0, "backup", "create", backup);

        run(0, "backup", "restore", backup, "-t", "saved=restored");
        client.queueGroups().delete("saved", "g");
        run(
                0,
                "apply",
                "-f",
                Files.writeString(folder.resolve("cluster.yaml"), exported).toString());

        assertThat(client.queueGroups().get("saved", "g").config().subjects()).containsExactly("a.*");
        assertThat(client.queueGroups().get("restored", "g").config().subjects())
                .containsExactly("a.*");
        assertThat(next(client.queueLeases("restored", "g", "m")).record().value())
                .asString(UTF_8)
                .isEqualTo("a.2");
    }
}
