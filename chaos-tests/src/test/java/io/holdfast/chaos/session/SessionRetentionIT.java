package io.holdfast.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.session.Device.Received;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What retention does with the messages that sessions wait for, on three nodes. */
class SessionRetentionIT {
    private static final String FALLBACK = "holdfast-mqtt";
    private static final int KEPT = 3_600;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int RETAIN_BYTES = 200_000;
    private static final String PICTURE = "camera=" + "x".repeat(50_000);

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static Device sender;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(
                3, List.of(RunningCluster.MQTT, "storage.compaction-lag=1s", "sessions.backlog-size=4MiB"));
        client = cluster.connect();
        sender = connect(3, "sender", 0);
        sender.publish(1, PICTURE);
        client.topics().update(FALLBACK, config -> config.retainBytes(RETAIN_BYTES));
    }

    @AfterAll
    static void stop() throws IOException {
        sender.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldKeepOnlyWhatSessionsWaitFor() throws IOException {
        subscribeAndLeave("absent", "absent");
        subscribeAndLeave("member", "$share/workers/shared");
        try (Device unanswered = connect(1, "unanswered", KEPT)) {
            unanswered.subscribe("unanswered", 1);
            sender.publish(1, "unanswered=1");
            unanswered.next();
        }
        try (Device slow = connect(2, "slow", 0);
                Device viewer = connect(1, "viewer", 0)) {
            slow.subscribe("slow", 1);
            viewer.subscribe("camera", 1);
            sender.publish(1, "slow=1");
            Received first = slow.next();
            sender.publish(1, "absent=1", "shared=1", "slow=2", "slow=3");
            for (int i = 0; i < 20; i++) {
                sender.publish(1, PICTURE);
                viewer.take(1);
            }

            await("removed pictures", () -> stored(FALLBACK, "camera") < 10);

            assertThat(stored(FALLBACK, "slow")).isGreaterThanOrEqualTo(2);
            await("free space", () -> cluster.metric(1, "holdfast_compaction_freed_bytes_total") > 0);
            slow.acknowledge(first);
            assertThat(slow.take(2)).containsExactly("slow=2", "slow=3");
        }
        assertThat(take("absent", 1)).containsExactly("absent=1");
        assertThat(take("member", 1)).containsExactly("shared=1");
        assertThat(take("unanswered", 1)).containsExactly("unanswered=1");
        sender.publish(1, false, Collections.nCopies(5, PICTURE));
        await("a deleted command", () -> stored(FALLBACK, "absent") == 0);
    }

    @Test
    void shouldRefuseOnlyTheNamesOfWhichTooMuchWaits() throws IOException {
        subscribeAndLeave("archive", "full/camera");
        int accepted = 0;
        while (accepted < 40 && offer("full/" + PICTURE) == 0) {
            accepted++;
        }

        await("a refusal", () -> offer("full/camera=small") == QUOTA_EXCEEDED);

        assertThat(offer("full/other=1")).isZero();
        assertThat(take("archive", accepted).stream().allMatch(("full/" + PICTURE)::equals))
                .isTrue();
        client.sessions().delete("archive");
        await("room", () -> offer("full/camera=small") == 0);
    }

    @Test
    void shouldEndWaitingMessagesAtAnAgeThatAnOperatorHasChosen() throws IOException {
        subscribeAndLeave("late", "late");
        sender.publish(1, "late=1");

        client.topics().update(FALLBACK, config -> config.retainFor(Duration.ofSeconds(1)));

        await("a deleted message", () -> stored(FALLBACK, "late") == 0);
        client.topics().update(FALLBACK, config -> config.retainFor(Duration.ofDays(7)));
    }

    @Test
    void shouldCountASessionLikeAGroupOfATopicThatProtectsUnsettledRecords() throws IOException {
        client.topics()
                .create(
                        "protected",
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects("protected.>")
                                .protectUnsettled(true)
                                .build());
        subscribeAndLeave("protected", "protected/wanted");
        sender.publish(1, "protected/other=1", "protected/wanted=2");

        client.topics().update("protected", config -> config.retainFor(Duration.ofSeconds(1)));

        await("a deleted record", () -> stored("protected", "protected.other") == 0);
        assertThat(stored("protected", "protected.wanted")).isOne();
        assertThat(take("protected", 1)).containsExactly("protected/wanted=2");
        await("an empty topic", () -> stored("protected", "protected.wanted") == 0);
    }

    private static int offer(String message) {
        try {
            return sender.tryToPublish(message, false, MqttProperties.NO_PROPERTIES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int stored(String topic, String subject) {
        ReadRequest.Builder read = ReadRequest.newBuilder()
                .setStart(Start.newBuilder().setEarliest(true))
                .addSubjects(subject);
        read.getPartitionBuilder().setTopic(topic);
        return LogServiceGrpc.newBlockingStub(cluster.channel(1))
                .read(read.build())
                .getRecordsCount();
    }

    private static void subscribeAndLeave(String clientId, String filter) throws IOException {
        try (Device device = connect(1, clientId, KEPT)) {
            device.subscribe(filter, 1);
            device.leave();
        }
    }

    private static List<String> take(String clientId, int count) throws IOException {
        try (Device device = connect(2, clientId, KEPT)) {
            return device.take(count);
        }
    }

    private static Device connect(int node, String clientId, int expirySeconds) throws IOException {
        return new Device(cluster.mqttAddress(node), Device.named(clientId, expirySeconds, 1)).accepted();
    }

    private static void await(String what, BooleanSupplier condition) {
        RunningCluster.await(what, RunningCluster.PATIENCE, condition::getAsBoolean);
    }
}
