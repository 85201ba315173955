package io.holdfast.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.SessionPage;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Sequence;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takeovers, wills and QoS 2 of MQTT's publishers, on three nodes. */
@Tag("both-engines")
class SessionStoreIT {
    private static final int CLIENT_ID_NOT_VALID = 0x85;
    private static final int TAKEN_OVER = 0x8E;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int ADMINISTRATIVE_ACTION = 0x98;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT));
        client = cluster.connect();
        home("known");
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldEndTheOldConnectionAndPublishItsWillOnce() throws IOException {
        Home home = home("takeover");
        try (Device old = connect(1, Device.withWill(Device.named("takeover", 60), "takeover/a", "old", 0));
                Device newer = connect(2, Device.withWill(Device.named("takeover", 60), "takeover/a", "newer", 0))) {
            assertThat(newer.isResumed).isTrue();
            assertThat(old.ended()).isEqualTo(TAKEN_OVER);
            assertThat(home.values(1)).containsExactly("old");
            assertThat(client.sessions().describe("takeover").status().node()).isEqualTo(2);
        }
        assertThat(home.values(2)).containsExactly("old", "newer");
    }

    @Test
    void shouldPublishAWillAfterItsDelayUnlessTheClientReturns() throws IOException {
        Home home = home("delay");
        connect(1, Device.withWill(Device.named("returns", 3600), "delay/a", "returned", 3000))
                .close();
        connect(2, Device.named("returns", 0)).close();

        connect(3, Device.withWill(Device.named("stays-away", 3600), "delay/a", "away", 1))
                .close();

        assertThat(home.values(1)).containsExactly("away");
    }

    @Test
    void shouldStoreAMessageOnceThatIsRepeatedAtAnotherNode() throws IOException {
        Home home = home("once");
        try (Device first = connect(1, Device.named("once", 3600))) {
            assertThat(first.handOver(1, "once/a=first")).isZero();
            assertThat(home.values()).containsExactly("first");
            first.offer(2, "once/a=unanswered");
        }

        try (Device second = connect(2, Device.named("once", 3600))) {
            assertThat(second.handOver(1, "once/a=first")).isZero();
            assertThat(second.handOver(2, "once/a=unanswered")).isZero();
            second.release(1);
            assertThat(second.handOver(1, "once/a=same id")).isZero();
        }

        assertThat(home.values()).containsExactly("first", "unanswered", "same id");
    }

    @Test
    void shouldStoreAMessageOnceThatTheLastConnectionOfASessionRepeats() throws IOException {
        Home home = home("last");
        try (Device first = connect(1, Device.named("last", 3600))) {
            assertThat(first.handOver(1, "last/a=first")).isZero();
        }

        try (Device last = connect(2, Device.named("last", 0))) {
            assertThat(last.isResumed).isTrue();
            assertThat(last.handOver(1, "last/a=first")).isZero();
            last.release(1);
            assertThat(last.handOver(1, "last/a=same id")).isZero();
        }

        assertThat(home.values()).containsExactly("first", "same id");
    }

    @Test
    void shouldKeepTheOrderOfMoreMessagesThanTheOutboxHolds() throws IOException {
        Home home = home("flood");
        List<String> values = IntStream.rangeClosed(1, 300)
                .mapToObj(i -> i + "x".repeat(i % 40 == 0 ? 900_000 : 0))
                .toList();
        try (Device device = connect(3, Device.named("flood", 3600))) {
            for (int i = 0; i < values.size(); i++) {
                device.offer(i + 1, "flood/a=" + values.get(i));
            }
            for (int i = 0; i < values.size(); i++) {
                assertThat(device.received()).isZero();
            }
        }

        assertThat(home.values()).map(String::hashCode).isEqualTo(Lists.transform(values, String::hashCode));
    }

    @Test
    void shouldFreeThePacketIdAndRetainNothingOfAMessageThatItsTopicRefuses() throws IOException {
        Home.create(
                cluster,
                client,
                "full",
                TopicConfig.builder().retainBytes(1 << 20).rejectWhenFull(true));
        Home home = home("roomy");
        try (Device device = connect(1, Device.named("full", 3600))) {
            device.publish(1, true, List.of("full/a=accepted"));
            int code = 0;
            // A partition notices only at intervals that it is full.
            long deadline = System.nanoTime() + RunningCluster.PATIENCE.toNanos();
            for (int i = 0; code == 0 && System.nanoTime() < deadline; i++) {
                code = device.handOver(1, "full/a=" + "x".repeat(i < 10 ? 200_000 : 1));
                if (code == 0) {
                    device.release(1);
                }
            }

            assertThat(code).isEqualTo(QUOTA_EXCEEDED);
            assertThat(device.handOver(1, "roomy/a=next")).isZero();
            for (String refused : List.of("full/a=refused", "full/a=", "full/b=refused")) {
                assertThat(device.tryToPublish(refused, true, MqttProperties.NO_PROPERTIES))
                        .isEqualTo(QUOTA_EXCEEDED);
            }
            assertThat(client.retained().list("full.>", "", 0).messages())
                    .map(retained -> retained.message().text())
                    .containsExactly("accepted");

            for (int round = 0; round < 20; round++) {
                try (Device subscriber = connect(2, Device.named("late", 0))) {
                    CompletableFuture<Integer> refused =
                            CompletableFuture.supplyAsync(() -> retain(device, "full/a=refused"));
                    subscriber.subscribe("full/a", 0);
                    assertThat(subscriber.take(1)).containsExactly("full/a=accepted");
                    assertThat(refused.join()).isEqualTo(QUOTA_EXCEEDED);
                }
            }
        }
        assertThat(home.values()).containsExactly("next");
    }

    private static int retain(Device device, String message) {
        try {
            return device.tryToPublish(message, true, MqttProperties.NO_PROPERTIES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRefuseALongClientId() throws IOException {
        try (Device longest = connect(2, Device.named("x".repeat(1024), 0));
                Device tooLong = connect(2, Device.named("x".repeat(1025), 0))) {
            assertThat(longest.code).isZero();
            assertThat(tooLong.code).isEqualTo(CLIENT_ID_NOT_VALID);
        }
    }

    @Test
    void shouldListAllShardsInPagesAndEndTheConnectionOfADeletedSession() throws IOException {
        List<String> ids = IntStream.range(10, 22).mapToObj(i -> "listed/" + i).toList();
        for (String id : ids) {
            connect(1, Device.named(id, 3600)).leave();
        }
        List<String> listed = new ArrayList<>();
        String token = "";
        do {
            SessionPage page = client.sessions().list(new SessionFilter("listed/", "", false), token, 1);
            page.sessions().forEach(session -> listed.add(session.clientId()));
            token = page.nextPage();
        } while (!token.isEmpty());
        assertThat(listed).isEqualTo(ids);

        try (Device device = connect(3, Device.named("listed/10", 3600))) {
            client.sessions().delete("listed/10");
            // The node can learn it from the shard first, which does not say why.
            assertThat(device.ended()).isIn(ADMINISTRATIVE_ACTION, TAKEN_OVER);
        }
        assertThatThrownBy(() -> client.sessions().describe("listed/10")).hasMessageContaining("has no session");
    }

    @Test
    void shouldLetNoClientWriteAsAnOutbox() {
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic("known")
                .setPartition(0)
                .addRecords(Record.getDefaultInstance())
                .setSequence(Sequence.newBuilder().setProducerId(ProducerIdSpace.outbox(0, 0)))
                .build();

        assertThatThrownBy(
                        () -> LogServiceGrpc.newBlockingStub(cluster.channel(1)).publish(request))
                .hasMessageContaining("are reserved");
    }

    private static Home home(String name) {
        return Home.create(cluster, client, name, TopicConfig.builder());
    }

    private static Device connect(int node, ConnectBuilder connect) throws IOException {
        return new Device(cluster.mqttAddress(node), connect);
    }
}
