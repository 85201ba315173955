package io.holdfast.chaos.session;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.HomeTopics;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The fallback topic and the retained messages with several partitions, on three nodes. */
class MqttPartitionsIT {
    private static final String FALLBACK = "holdfast-mqtt";

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT, "sessions.message-partitions=3"));
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldKeepSessionsAndTheOrderOfEachNameWhileTheFallbackTopicGrows() throws IOException {
        try (Device absent = connect(1, "absent")) {
            absent.subscribe("grown/#", 2);
            absent.leave();
        }
        assertThat(client.topics().partitions(FALLBACK)).hasSize(3);
        List<String> sent = new ArrayList<>();
        try (Device publisher = connect(2, "grower");
                Device present = connect(3, "present")) {
            present.subscribe("grown/#", 1);
            publishRound(publisher, sent);
            CompletableFuture<?> grown =
                    CompletableFuture.runAsync(() -> client.topics().update(FALLBACK, config -> config.partitions(6)));
            while (!grown.isDone()) {
                publishRound(publisher, sent);
            }
            grown.join();
            publishRound(publisher, sent);

            assertThat(byName(present.take(sent.size()))).isEqualTo(byName(sent));
        }
        try (Device absent = connect(2, "absent")) {
            assertThat(byName(absent.take(sent.size()))).isEqualTo(byName(sent));
        }
    }

    private static void publishRound(Device publisher, List<String> sent) throws IOException {
        for (int qos = 1; qos <= 2; qos++) {
            List<String> round = messages("grown", 16, sent.size());
            publisher.publish(qos, false, round);
            sent.addAll(round);
        }
    }

    @Test
    void shouldFindTheLastRetainedMessagesInAllShards() throws IOException {
        try (Device publisher = connect(1, "retainer");
                Device subscriber = connect(2, "scanner")) {
            publisher.publish(1, true, messages("kept", 90, 1));
            publisher.publish(1, true, messages("kept", 90, 2));

            subscriber.subscribe(List.of("kept/17", "kept/42"), 1, 0);
            assertThat(subscriber.take(2)).containsExactly("kept/17=2", "kept/42=2");
            subscriber.subscribe("kept/+", 1);
            assertThat(subscriber.take(90)).isEqualTo(messages("kept", 90, 2));
            assertThat(client.topics().partitions("__holdfast-retained")).hasSize(3);
        }
    }

    @Test
    void shouldGiveEachPartitionOfABacklogItsTurn() throws IOException {
        HomeTopics.create(cluster, client, "turns", 4, 1, "turns.>");
        try (Device absent = connect(1, "turns")) {
            absent.subscribe("turns/#", 1);
            absent.leave();
        }
        fill("turns", 4, 24, 64 << 10);

        try (Device slow = connect(1, "turns", 1)) {
            assertThat(byName(slow.take(24)).values().stream().map(List::size))
                    .hasSize(4)
                    .allMatch(count -> count >= 4);
        }
    }

    @Test
    void shouldBeginWithAnyPartitionOnEachConnection() throws IOException {
        List<String> topics = List.of("brief1", "brief2");
        try (Device absent = connect(1, "brief")) {
            for (String topic : topics) {
                HomeTopics.create(cluster, client, topic, 2, 3, topic + ".>");
                absent.subscribe(topic + "/#", 1);
            }
            absent.leave();
        }
        topics.forEach(topic -> fill(topic, 2, 200, 1));

        List<String> got = new ArrayList<>();
        for (int i = 0; i < 100 && byName(got).size() < 4; i++) {
            try (Device brief = connect(1, "brief", 1)) {
                got.addAll(brief.take(2));
                brief.leave();
            }
        }
        assertThat(byName(got).keySet()).hasSize(4);
    }

    @Test
    void shouldShareARecordOfAFormerHomeWhateverItsEventTime() throws IOException {
        HomeTopics.create(cluster, client, "dated", 1, 1, "dated.>");
        try (Device absent = connect(1, "dated")) {
            absent.subscribe("$share/g/dated/+", 1);
            absent.leave();
        }
        long now = System.currentTimeMillis();
        try (Producer producer = client.newProducer()) {
            for (long time : List.of(now + 1_800_000, now)) {
                producer.send(new ProducerRecord("dated", 0, null, new byte[] {'1'}, List.of(), time)
                                .withSubject(time == now ? "dated.now" : "dated.ahead"))
                        .join();
            }
        }
        client.topics().update("dated", config -> config.subjects("undated.>"));

        try (Device member = connect(1, "dated")) {
            assertThat(member.take(2)).containsExactlyInAnyOrder("dated/ahead=1", "dated/now=1");
        }
    }

    /** Each partition gets messages with a name of its own. */
    private static void fill(String topic, int partitions, int messages, int bytes) {
        try (Producer producer = client.newProducer()) {
            IntStream.range(0, partitions * messages)
                    .map(i -> i % partitions)
                    .mapToObj(partition -> producer.send(new ProducerRecord(
                                    topic, partition, null, new byte[bytes], List.of(), System.currentTimeMillis())
                            .withSubject(topic + "." + partition)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<String> messages(String prefix, int names, int value) {
        return IntStream.range(10, 10 + names)
                .mapToObj(i -> prefix + "/" + i + "=" + value)
                .toList();
    }

    private static Map<String, List<String>> byName(List<String> messages) {
        return messages.stream().collect(groupingBy(message -> message.substring(0, message.indexOf('='))));
    }

    private static Device connect(int node, String clientId) throws IOException {
        return connect(node, clientId, 100);
    }

    private static Device connect(int node, String clientId, int receiveMax) throws IOException {
        return new Device(cluster.mqttAddress(node), Device.named(clientId, 3_600, receiveMax)).accepted();
    }
}
