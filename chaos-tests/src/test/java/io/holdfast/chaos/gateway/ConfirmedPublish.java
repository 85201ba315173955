package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.PubSubProject;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.Permission.ResourceType;
import io.nats.client.Connection;

/** How a client publishes the value c to the topic of a {@link Scene}, in each protocol that is no {@link Gateway}. */
enum ConfirmedPublish {
    AMQP(ResourceType.SUBJECT, "403"),
    STOMP(ResourceType.SUBJECT, "access_refused"),
    MQTT(ResourceType.SUBJECT, "40000187"),
    NATS(ResourceType.SUBJECT, "Permissions Violation"),
    OPENWIRE(ResourceType.SUBJECT, "permission"),
    AMQP10(ResourceType.SUBJECT, "amqp:unauthorized-access"),
    NSQ(ResourceType.TOPIC, "E_UNAUTHORIZED"),
    ROCKETMQ(ResourceType.TOPIC, "code 16"),
    PULSAR(ResourceType.TOPIC, "AuthorizationError"),
    PUBSUB(ResourceType.TOPIC, "PERMISSION_DENIED");

    /** The kind of resource on which the client needs {@code publish}. */
    final ResourceType needed;

    /** A part of the protocol's error for a missing permission. */
    final String denial;

    ConfirmedPublish(ResourceType needed, String denial) {
        this.needed = needed;
        this.denial = denial;
    }

    /**
     * Throws the node's error.
     *
     * @param target a subject of the topic; for Pub/Sub, NSQ, Pulsar and RocketMQ, its name
     * @param isRefused whether to wait for an error: NATS does not tie it to a message
     */
    void send(Login login, Scene scene, String target, boolean isRefused) throws Exception {
        switch (this) {
            case AMQP -> amqp(login, target);
            case STOMP -> stomp(login, target);
            case MQTT -> mqtt(login, target.replace('.', '/'));
            case NATS -> nats(login, target, isRefused);
            case OPENWIRE -> jms(login, JmsLibrary.OPENWIRE, target);
            case AMQP10 -> jms(login, JmsLibrary.QPID, target);
            case NSQ -> nsq(login, scene, target);
            case ROCKETMQ -> rocketMq(login, scene, target);
            case PULSAR -> pulsar(login, scene, target);
            case PUBSUB -> pubSub(login, scene, target);
        }
    }

    private static void amqp(Login login, String key) throws Exception {
        try (AmqpClients amqp = new AmqpClients()) {
            Channel channel = login.amqp(amqp).createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", key, null, "c".getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }
    }

    private static void stomp(Login login, String key) throws Exception {
        try (StompWire wire = login.stomp()) {
            StompWire.Frame answer = wire.ask("SEND", "c", "destination:/topic/" + key);
            assertThat(answer.command())
                    .as("%s: %s", answer.outcome(), answer.body())
                    .isEqualTo("RECEIPT");
        }
    }

    private static void mqtt(Login login, String name) throws Exception {
        try (MqttDialogue device = login.mqtt()) {
            assertThat(device.send("32 '" + name + " 0001 [ ] 63").next()).matches("400001([01].*)?");
        }
    }

    private static void nats(Login login, String subject, boolean isRefused) throws Exception {
        try (NatsClients nats = new NatsClients()) {
            Connection connection = login.nats(nats);
            connection.publish(subject, "c".getBytes(UTF_8));
            if (isRefused) {
                throw new IllegalStateException(nats.nextError());
            }
            connection.flush(RunningCluster.PATIENCE);
        }
    }

    private static void pubSub(Login login, Scene scene, String topic) throws Exception {
        try (PubSubProject project = login.pubSub(scene.client)) {
            project.publish(project.name("topics/" + topic), PubSubProject.message("c"));
        }
    }

    private static void jms(Login login, JmsLibrary library, String topic) throws Exception {
        try (var connection = login.jms(library)) {
            var session = connection.createSession();
            session.createProducer(session.createTopic(topic)).send(session.createTextMessage("c"));
        }
    }

    private static void rocketMq(Login login, Scene scene, String topic) throws Exception {
        try (RocketMqSocket socket = login.rocketMq(scene.client)) {
            socket.publish(topic, 0, "c");
        }
    }

    private static void pulsar(Login login, Scene scene, String topic) throws Exception {
        try (PulsarSocket socket = login.pulsar(scene.client)) {
            socket.publish(topic + scene.pulsarSuffixes().get(0), "c");
        }
    }

    private static void nsq(Login login, Scene scene, String topic) throws Exception {
        try (NsqSocket socket = login.nsq(scene.client)) {
            socket.publish(topic, "c");
        }
    }
}
