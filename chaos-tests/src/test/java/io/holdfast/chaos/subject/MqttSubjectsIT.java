package io.holdfast.chaos.subject;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.session.Device;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Subscription;
import io.holdfast.client.TopicConfig;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Where the messages of MQTT go. Live messages may be lost between nodes, so the tests that expect them have both clients on one node.
 */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MqttSubjectsIT {
    private static final String FALLBACK = "holdfast-mqtt";
    private static final int QUOTA_EXCEEDED = 0x97;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(
                3,
                List.of(RunningCluster.MQTT, RunningCluster.NATS, RunningCluster.AMQP, "limits.retained-size=256KiB"));
        client = HoldfastClient.connect(cluster.address(1));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldStoreInTheHomeOrElseInTheFallbackTopicAndReachSubscribersOnce() throws IOException {
        client.topics()
                .create(
                        "homed",
                        TopicConfig.builder().subjects(List.of("homed.>")).build());
        try (Device device = device(1);
                Subscription loose = client.subjects().subscribe("loose.>");
                Subscription homed = client.subjects().subscribe("homed.>")) {
            for (String name : List.of("loose/1.2", "homed/1.2")) {
                for (int qos = 0; qos <= 2; qos++) {
                    device.publish(qos, name + "=qos" + qos);
                }
                device.publish(1, name + "=end");
            }

            for (String text : List.of("qos0", "qos1", "qos2", "end")) {
                assertThat(loose.poll(PATIENCE))
                        .returns("loose.1%2E2", ReceivedMessage::subject)
                        .returns(text, ReceivedMessage::text);
                assertThat(homed.poll(PATIENCE)).returns(text, ReceivedMessage::text);
            }
        }
        await(
                "three stored records",
                PATIENCE,
                () -> client.topics().offsets(FALLBACK, Position.latest()).equals(List.of(3L)));
        assertThat(client.topics().get(FALLBACK).config().retainFor()).isEqualTo(Duration.ofDays(7));
    }

    @Test
    @Order(2)
    void shouldAnswerARequestOfNats() throws Exception {
        Connection nats = Nats.connect("nats://" + cluster.natsAddress(2));
        try (Device device = device(2)) {
            device.subscribe("ask/+", 1);
            CompletableFuture<Message> reply = nats.requestWithTimeout("ask.a/b", "?".getBytes(UTF_8), PATIENCE);

            Device.Received request = device.next();
            Object replyTo = request.properties()
                    .getProperty(MqttProperties.RESPONSE_TOPIC)
                    .value();
            MqttProperties properties = new MqttProperties();
            properties.add(new MqttProperties.UserProperty("unit", "C"));
            assertThat(device.tryToPublish(replyTo + "=21", false, properties)).isZero();

            assertThat(request).hasToString("ask/a%2Fb=?");
            assertThat(reply.get().getData()).asString(UTF_8).isEqualTo("21");
            assertThat(reply.get().getHeaders().get("unit")).containsExactly("C");
        } finally {
            nats.close();
        }
    }

    @Test
    @Order(3)
    void shouldMeetAmqpInItsTopicExchange() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + cluster.amqpAddress(3));
        try (com.rabbitmq.client.Connection amqp = factory.newConnection();
                Device device = device(3)) {
            Channel channel = amqp.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "up.#");
            BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
            channel.basicConsume(queue, true, (tag, delivery) -> deliveries.add(delivery), tag -> {});
            device.subscribe("down/#", 1);
            MqttProperties properties = new MqttProperties();
            properties.add(new MqttProperties.StringProperty(MqttProperties.CONTENT_TYPE, "text/plain"));
            properties.add(new MqttProperties.BinaryProperty(MqttProperties.CORRELATION_DATA, "c7".getBytes(UTF_8)));

            assertThat(device.tryToPublish("up/7=hello", false, properties)).isZero();
            Delivery up = deliveries.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            channel.basicPublish("amq.topic", "down.7", up.getProperties(), "back".getBytes(UTF_8));

            assertThat(up.getEnvelope().getRoutingKey()).isEqualTo("up.7");
            assertThat(up.getProperties().getContentType()).isEqualTo("text/plain");
            Device.Received down = device.next();
            assertThat(down).hasToString("down/7=back");
            assertThat(down.properties()
                            .getProperty(MqttProperties.CORRELATION_DATA)
                            .value())
                    .isEqualTo("c7".getBytes(UTF_8));
        }
    }

    @Test
    @Order(4)
    void shouldGiveANewSubscriberTheLastRetainedMessageOfEachName() throws IOException {
        try (Device first = device(1);
                Device second = device(2)) {
            first.publish(1, true, List.of("state/a=old"));
            second.publish(2, true, List.of("state/a=new"));
            first.publish(1, true, List.of("state/b=gone"));
            second.publish(1, true, List.of("state/b="));
            first.publish(1, "state/a=not retained");
            first.publish(0, true, List.of("state=at once"));

            first.subscribe("state/#", 1);

            assertThat(List.of(first.next(), first.next()))
                    .map(Object::toString)
                    .containsExactly("state=at once retained", "state/a=new retained");
            second.publish(1, "state/end=x");
            assertThat(first.next()).hasToString("state/end=x");
        }
    }

    @Test
    @Order(5)
    void shouldRetainAndStoreAWill() throws IOException {
        try (Device watcher = device(2)) {
            watcher.subscribe("status/+", 1);

            ConnectBuilder withWill = Device.withWill(Device.named("7", 0), "status/7", "offline", 0)
                    .willRetain(true);
            try (Device device = new Device(cluster.mqttAddress(1), withWill)) {
                device.publish(1, true, List.of("status/7=online"));
            }

            Device.Received last = watcher.next();
            while (last.text()
                    .equals("status/7=online")) { // it can also be the retained message of the new subscription
                last = watcher.next();
            }
            assertThat(last.text()).isEqualTo("status/7=offline");
        }
        try (Device late = device(3)) {
            late.subscribe("status/+", 0);
            assertThat(late.next()).hasToString("status/7=offline retained");
        }
    }

    @Test
    @Order(6)
    void shouldRefuseToRetainAboveTheLimit() throws IOException {
        try (Device device = device(1)) {
            assertThat(device.tryToPublish("large=" + "x".repeat(300_000), true, MqttProperties.NO_PROPERTIES))
                    .isEqualTo(QUOTA_EXCEEDED);

            device.subscribe("large", 0);
            device.publish(0, true, List.of("large=" + "y".repeat(300_000)));
            assertThat(device.next().text()).startsWith("large=y");
        }
    }

    @Test
    @Order(7)
    void shouldKeepRetainedMessagesThroughRestartsAndWithoutTheirTopic() throws IOException {
        try (Device device = device(1)) {
            device.publish(1, true, List.of("kept/a=1"));
        }
        client.topics().delete(FALLBACK);
        for (int node = 1; node <= 3; node++) {
            cluster.restart(node);
        }

        try (Device device = device(2)) {
            device.subscribe("kept/#", 1);
            assertThat(device.next()).hasToString("kept/a=1 retained");
            device.publish(1, "kept/b=2");
            assertThat(device.next()).hasToString("kept/b=2");
        }
    }

    private static Device device(int node) throws IOException {
        return new Device(
                        cluster.mqttAddress(node),
                        Device.named(UUID.randomUUID().toString(), 0))
                .accepted();
    }
}
