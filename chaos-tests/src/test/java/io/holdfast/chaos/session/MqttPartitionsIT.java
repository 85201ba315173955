package io.holdfast.chaos.session;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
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
        RunningCluster.await(
                "feature level 3",
                RunningCluster.PATIENCE,
                () -> client.cluster().describe().featureLevel() >= 3);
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

    private static List<String> messages(String prefix, int names, int value) {
        return IntStream.range(10, 10 + names)
                .mapToObj(i -> prefix + "/" + i + "=" + value)
                .toList();
    }

    private static Map<String, List<String>> byName(List<String> messages) {
        return messages.stream().collect(groupingBy(message -> message.substring(0, message.indexOf('='))));
    }

    private static Device connect(int node, String clientId) throws IOException {
        return new Device(cluster.mqttAddress(node), Device.named(clientId, 3_600, 100)).accepted();
    }
}
