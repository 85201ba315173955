package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Binding;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who keeps records from deletion, and how an operator finds out. */
@Tag("ci")
@Timeout(180)
class RecordHoldersTest {
    private static Node node;
    private static HoldfastClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = OneNode.start(data, OneNode.newHost());
        client = HoldfastClient.connect(ClientSettings.builder(node.address())
                .requestTimeout(Duration.ofSeconds(15))
                .build());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void shouldTrimOnlyAfterABoundQueueHasTheRecords() {
        client.topics()
                .create("orders", TopicConfig.builder().subjects("orders.>").build());
        client.exchanges()
                .declare(QueueDeclaration.of("billing")
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        client.exchanges().bind(Binding.toQueue("amq.topic", "billing", "orders.#"));
        send("orders", "a", "b", "c");

        assertThatThrownBy(() -> client.topics().trim(TopicPartition.of("orders", 0), 3))
                .hasMessageContaining("kept for a bound queue");

        assertThat(run("consume billing --queue declared --follow -n 3").lines())
                .containsExactly("a", "b", "c");
        assertThat(client.topics().trim(TopicPartition.of("orders", 0), 3)).isEqualTo(3);
    }

    @Test
    void shouldNameEachHolderInTurn() throws InterruptedException {
        client.topics()
                .create(
                        "jobs",
                        TopicConfig.builder().settled(SettledRetention.INTEREST).build());
        client.queueGroups()
                .create("jobs", "workers", QueueGroupConfig.builder().build());
        send("jobs", "a", "b", "c");
        client.consumerGroups().create("audit", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("audit", List.of(new SeekTarget("jobs", 0, Position.offset(2), "")));
        awaitHolder("jobs", "a queue group", 0);

        client.snapshots().create("before", "jobs", "workers");
        run("consume jobs --queue workers --follow -n 3");
        awaitHolder("jobs", "a snapshot", 0);

        client.snapshots().delete("before");
        awaitHolder("jobs", "a consumer group", 2);

        client.consumerGroups().delete("audit");
        while (logStart("jobs") < 3) {
            Thread.sleep(100);
        }
        assertThat(run("topic describe jobs")).doesNotContain("kept for");
    }

    @ParameterizedTest
    @EnumSource(names = {"WORK_QUEUE", "INTEREST"})
    void shouldKeepTheFinishedRecordsOfAStreamForASnapshot(SettledRetention settled) throws InterruptedException {
        String name = "stream-" + settled.ordinal();
        StreamConfig stream = StreamConfig.builder().settled(settled).build();
        client.topics()
                .create(
                        name,
                        TopicConfig.builder().subjects(name + ".>").stream(stream)
                                .build());
        client.queueGroups().create(name, "workers", QueueGroupConfig.builder().build());
        String consume = "consume " + name + " --queue workers --follow -n ";
        send(name, "a");
        run(consume + 1);
        send(name, "b", "c");
        client.snapshots().create(name, name, "workers");
        send(name, "d");
        run(consume + 3);

        // The stream removes what is due before it describes itself.
        assertThat(client.streams().describe(name).records()).isEqualTo(3);
        awaitHolder(name, "a snapshot", 1);
        client.snapshots().seek(name, "workers");
        assertThat(run(consume + 3).lines()).containsExactly("b", "c", "d");

        client.snapshots().delete(name);
        assertThat(client.streams().describe(name).records()).isZero();
    }

    @Test
    void shouldKeepTheRemovedRecordsOfACopyUntilItKnowsWhatBoundQueuesNeed() throws InterruptedException {
        for (String name : List.of("original", "copy")) {
            StreamConfig stream = StreamConfig.builder()
                    .recordsMax(name.equals("copy") ? 0 : 1)
                    .build();
            client.topics()
                    .create(
                            name,
                            TopicConfig.builder().subjects(name + ".>").stream(stream)
                                    .build());
            send(name, "a", "b", "c");
        }
        byte[] gaps = client.backups()
                .streams()
                .exportGaps(client.topics().get("original"), "")
                .items()
                .get(0);
        client.mirrors().demote(client.mirrors().describe("copy").status());
        client.mirrors().beginPromotion(client.mirrors().describe("copy").status(), 0);
        MirrorStatus copy = client.mirrors().describe("copy").status();

        client.backups().streams().copyGaps("copy", copy.epoch(), gaps);

        assertThat(client.streams().describe("copy").records()).isEqualTo(1);
        awaitHolder("copy", "the original of this copy", 0);
        assertThat(run("consume copy").lines()).containsExactly("a", "b", "c");
        client.mirrors().finishPromotion(copy);
        while (logStart("copy") < 2) {
            Thread.sleep(100);
        }
    }

    @Test
    void shouldNotPromiseThatAQueueWithSeveralPartitionsIsEmpty() {
        client.exchanges().declare(QueueDeclaration.of("wide"));
        client.topics().update("wide", config -> config.partitions(2));

        assertThatThrownBy(() -> client.exchanges().deleteQueue("", "wide", false, true))
                .hasMessageContaining("without if-empty");
        assertThat(client.exchanges().deleteQueue("", "wide", true, false)).isZero();
    }

    /** Retention reads the position at the end once a second, and its trim follows a moment later. */
    @Test
    void shouldKeepTheRecordsOfEachSeekThatSucceeds() throws InterruptedException {
        client.topics()
                .create(
                        "sought",
                        TopicConfig.builder().settled(SettledRetention.INTEREST).build());
        client.consumerGroups().create("seeker", ConsumerGroupConfig.builder().build());
        for (int record = 0; record < 6; record++) {
            send("sought", "a");
            while (seek(record + 1) && seek(record)) {
                Thread.sleep(3);
                assertThat(logStart("sought")).isLessThanOrEqualTo(record);
            }
        }
    }

    private static boolean seek(long offset) {
        try {
            client.consumerGroups().seek("seeker", List.of(new SeekTarget("sought", 0, Position.offset(offset), "")));
            return true;
        } catch (HoldfastException e) {
            assertThat(e).hasMessageContaining("offset");
            return false;
        }
    }

    private static void awaitHolder(String topic, String holder, long offset) throws InterruptedException {
        while (logStart(topic) < offset
                || !run("topic describe " + topic)
                        .contains("partition 0: the records from offset " + offset + " on are kept for " + holder)) {
            Thread.sleep(200);
        }
        assertThat(logStart(topic)).isEqualTo(offset);
    }

    private static long logStart(String topic) {
        return client.topics().offsets(topic, Position.earliest()).get(0);
    }

    private static String run(String line) {
        return CommandRun.output((line + " -a " + node.address()).split(" "));
    }

    private static void send(String topic, String... values) {
        try (Producer producer = client.newProducer()) {
            for (String value : values) {
                producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8))
                                .withSubject(topic + ".new"))
                        .join();
            }
        }
    }
}
