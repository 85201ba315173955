package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.ConnectionFilter;
import io.holdfast.client.ConnectionPage;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.SessionFilter;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The registry of connections, through the Java client and the command line. */
@Timeout(300)
class ConnectionsIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(
                3,
                List.of(
                        RunningCluster.AMQP,
                        RunningCluster.MQTT,
                        RunningCluster.NATS,
                        RunningCluster.PULSAR,
                        RunningCluster.ROCKETMQ));
    }

    private static List<ConnectionSummary> find(String search) {
        return client.connections()
                .list(new ConnectionFilter(search, List.of(), null), "", 0)
                .connections();
    }

    private static String run(int exitCode, String... words) {
        return CommandLineRun.run(
                exitCode,
                Stream.concat(Stream.of(words), Stream.of("--address", cluster.address(1)))
                        .toArray(String[]::new));
    }

    @Test
    void shouldPageOverAllNodes() throws Exception {
        List<String> names = IntStream.range(0, 10).mapToObj(i -> "paged-" + i).toList();
        try (NatsClients nats = new NatsClients()) {
            for (String name : names) {
                nats.connect(cluster.natsAddress(1 + names.indexOf(name) % 3), options -> options.connectionName(name));
            }
            List<String> listed = new ArrayList<>();
            String token = "";
            do {
                ConnectionPage page =
                        client.connections().list(new ConnectionFilter("PAGED", List.of("nats"), null), token, 3);
                page.connections().forEach(one -> listed.add(one.client().name()));
                assertThat(page.counts()).containsEntry("nats", 10);
                token = page.nextPage();
            } while (!token.isEmpty());

            assertThat(listed).containsExactlyInAnyOrderElementsOf(names);
        }
        await("an empty list", PATIENCE, () -> find("paged").isEmpty());
    }

    @Test
    void shouldNameWhoHoldsARecordAlsoAfterACancelOrAGet() throws Exception {
        try (AmqpClients amqp = new AmqpClients()) {
            Connection connection = amqp.connect(
                    cluster.amqpAddress(3),
                    factory -> factory.getClientProperties().put("connection_name", "pod\033[2J\n"));
            CompletableFuture<String> notice = new CompletableFuture<>();
            connection.addShutdownListener(signal -> notice.complete(signal.getMessage()));
            Channel channel = connection.createChannel();
            channel.queueDeclare("held", true, false, false, null);
            channel.basicPublish("", "held", null, new byte[1]);
            CompletableFuture<String> delivered = new CompletableFuture<>();
            channel.basicConsume("held", false, "tag", (tag, message) -> delivered.complete(tag), tag -> {});
            channel.basicCancel(delivered.join());
            channel.basicPublish("", "held", null, new byte[1]);
            assertThat(channel.basicGet("held", false)).isNotNull();
            ConnectionSummary found = find("held").get(0);
            String id = found.client().connectionId();

            assertThat(List.of(
                            found.held(),
                            found.published().total(),
                            found.delivered().total()))
                    .containsOnly(2L);
            assertThat(run(0, "queue", "peek", "held", "declared"))
                    .contains("held:", "tag@" + found.client().address(), "basic.get@");
            assertThat(run(0, "connection", "list") + run(0, "connection", "describe", id))
                    .contains("held/0@1", "pod")
                    .doesNotContain("\033");
            run(0, "connection", "close", id, "--reason", "it hangs");
            assertThat(notice.join()).contains("320", "closed by an operator: it hangs");
            for (String gone : List.of(id, "", "a-9", "a-99999999999")) {
                assertThatThrownBy(() -> client.connections().describe(gone))
                        .isInstanceOfSatisfying(
                                HoldfastException.class,
                                e -> assertThat(e.reason()).isEqualTo(ErrorReason.CONNECTION_NOT_FOUND));
            }
        }
    }

    @Test
    void shouldShowTheMembersAndTheRateOfAClassicGroup() throws Exception {
        client.topics().create("classic", 1, 3);
        try (var consumer = consumer(Map.of(
                "group.id",
                "classic",
                "client.id",
                "classic-1",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false))) {
            consumer.subscribe(List.of("classic"));
            for (int round = 0; round < 2; round++) {
                send("classic", 5);
                poll(consumer, 5);
                assertThat(client.consumerGroups().list())
                        .anyMatch(group -> group.name().equals("classic") && group.members() == 1);
                consumer.commitSync();
            }
            ConsumerGroupDescription group = client.consumerGroups().describe("classic");

            assertThat(group.partitions().get(0).member())
                    .startsWith("classic-1")
                    .isEqualTo(group.members().get(0).id());
            assertThat(group.partitions().get(0).consumedPerSecond()).isPositive();
            assertThat(find("classic-1").stream()
                            .mapToLong(one -> one.delivered().total())
                            .sum())
                    .isEqualTo(10);
        }
    }

    @Test
    void shouldCountAndCloseAClientOfRocketMq() throws Exception {
        client.topics().create("pulled", 1, 3);
        send("pulled", 1);
        try (RocketMqSocket socket = new RocketMqSocket(cluster.rocketMqAddress(2), PATIENCE)) {
            socket.ask(RocketMqSocket.Request.heartbeat("puller-7", "pulled", "pullers"))
                    .confirmed();
            socket.publish("pulled", 0, "a");
            assertThat(socket.pull("pulled", "pullers", 0, 1, PATIENCE).bodies())
                    .containsExactly("a");
            ConnectionSummary found = client.connections()
                    .list(new ConnectionFilter("puller-7", List.of("rocketmq"), null), "", 0)
                    .connections()
                    .get(0);

            assertThat(List.of(found.published().total(), found.delivered().total()))
                    .containsOnly(1L);
            client.connections().close(found.client().connectionId(), "it hangs");
            assertThatThrownBy(socket::next).isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void shouldCountAndCloseAClientOfPulsar() throws Exception {
        client.topics().create("flowing", 1, 3);
        send("flowing", 1);
        try (PulsarSocket socket = new PulsarSocket(cluster.pulsarAddress(2), PATIENCE)) {
            socket.publish("flowing", "a");
            socket.write(PulsarCommand.flow(socket.subscribe("flowing", "workers"), 1));
            socket.finish(socket.next());
            assertThat(socket.next().body()).isEqualTo("a");
            ConnectionSummary found = client.connections()
                    .list(new ConnectionFilter("", List.of("pulsar"), null), "", 0)
                    .connections()
                    .get(0);

            assertThat(List.of(found.published().total(), found.delivered().total()))
                    .containsExactly(1L, 2L);
            client.connections().close(found.client().connectionId(), "it hangs");
            assertThatThrownBy(socket::next).isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void shouldShowTheSubscriptionsOfACleanSession(@TempDir Path folder) throws Exception {
        try (StartedProgram unused =
                new MosquittoClients(cluster.mqttAddress(2), folder).startSubscriber("a/#", "-i", "clean")) {
            await(
                    "the subscription",
                    PATIENCE,
                    () -> client.sessions().list(new SessionFilter("clean", "", true), "", 0).sessions().stream()
                            .anyMatch(one -> one.subscriptions() == 1));

            assertThat(client.sessions().describe("clean").subscriptions())
                    .singleElement()
                    .matches(one -> one.name().equals("a/#") && one.qos() == 1);
        }
    }

    @Test
    void shouldCountNativeRecordsAndNotGuessWhatAPollerHolds() {
        client.topics().create("native", 1, 3);
        client.queueGroups().create("native", "g", QueueGroupConfig.builder().build());
        try (HoldfastClient own = HoldfastClient.connect(ClientSettings.builder(cluster.address(2))
                        .name("counted")
                        .build());
                Producer producer = own.newProducer()) {
            IntStream.range(0, 7).forEach(i -> producer.send(ProducerRecord.of("native", null, new byte[1])));
            producer.flush();
            try (Reader reader = own.newReader(ReaderSettings.of("native"))) {
                reader.forEach(record -> {});
            }

            assertThat(find("counted").stream()
                            .mapToLong(one -> one.published().total())
                            .sum())
                    .isGreaterThanOrEqualTo(7);
            assertThat(find("counted").stream()
                            .mapToLong(one -> one.delivered().total())
                            .sum())
                    .isEqualTo(7);
        }
        HttpCaller http = new HttpCaller(cluster);
        http.post(1, "/v1/topics/native/queueGroups/g:poll", "{\"member\":\"poller\"}");
        assertThat(http.get(1, "/v1/connections?search=poller").json().path("connections"))
                .singleElement()
                .matches(one -> !one.has("held"));
    }
}
