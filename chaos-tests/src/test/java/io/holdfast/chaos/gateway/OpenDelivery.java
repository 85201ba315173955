package io.holdfast.chaos.gateway;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.PubSubProject;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.Permission.ResourceType;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.BaseCommand;

/** How a client of each protocol keeps receiving the messages of a {@link Scene}, whose name is a topic, a queue group and a subject. */
enum OpenDelivery {
    GRPC(ResourceType.SUBJECT, "DENIED"),
    HTTP(ResourceType.SUBJECT, "DENIED"),
    KAFKA(ResourceType.TOPIC, "DENIED"),
    AMQP(ResourceType.SUBJECT, "403"),
    STOMP(ResourceType.EXCHANGE, "access_refused"),
    MQTT(ResourceType.SUBJECT, "87"),
    NATS(ResourceType.SUBJECT, "Permissions Violation"),
    OPENWIRE(ResourceType.SUBJECT, "permission"),
    AMQP10(ResourceType.EXCHANGE, "amqp:unauthorized-access"),
    NSQ(ResourceType.GROUP, "E_UNAUTHORIZED"),
    ROCKETMQ(ResourceType.TOPIC, "code 16"),
    PULSAR(ResourceType.GROUP, "AuthorizationError"),
    PULSAR_READER(ResourceType.TOPIC, "AuthorizationError"),
    PUBSUB(ResourceType.GROUP, "PERMISSION_DENIED");

    /** One of the kinds of resources on which the client needs {@code consume}. */
    final ResourceType needed;

    /** A part of the protocol's error for a missing permission. */
    final String denial;

    OpenDelivery(ResourceType needed, String denial) {
        this.needed = needed;
        this.denial = denial;
    }

    /** Blocks until the node refuses or ends the delivery, and returns its error. */
    String receive(Login login, Scene scene, Runnable onMessage) throws Exception {
        return switch (this) {
            case GRPC -> subscribe(Protocol.GRPC, login, scene.name, onMessage);
            case HTTP -> subscribe(Protocol.HTTP, login, scene.name, onMessage);
            case KAFKA -> kafka(login, scene.name, onMessage);
            case AMQP -> amqp(login, scene.name, onMessage);
            case STOMP -> stomp(login, scene.name, onMessage);
            case MQTT -> mqtt(login, scene.name, onMessage);
            case NATS -> nats(login, scene.name, onMessage);
            case OPENWIRE -> jms(login, JmsLibrary.OPENWIRE, scene.name, onMessage);
            case AMQP10 -> jms(login, JmsLibrary.QPID, scene.name, onMessage);
            case NSQ -> nsq(login, scene, onMessage);
            case ROCKETMQ -> rocketMq(login, scene, onMessage);
            case PULSAR ->
                pulsar(login, scene, (id, topic) -> PulsarCommand.subscribe(id, topic, scene.name), onMessage);
            case PULSAR_READER -> pulsar(login, scene, PulsarCommand::reader, onMessage);
            case PUBSUB -> pubSub(login, scene, onMessage);
        };
    }

    private static String subscribe(Protocol protocol, Login login, String subject, Runnable onMessage) {
        try (SubjectGateway gateway = (SubjectGateway) protocol.open(login);
                Stream<String> values = gateway.subscribe(subject)) {
            values.forEach(value -> onMessage.run());
            return "no error";
        } catch (Refused refused) {
            return refused.getMessage();
        }
    }

    private static String kafka(Login login, String topic, Runnable onMessage) {
        try (Gateway gateway = Protocol.KAFKA.open(login)) {
            while (!Thread.interrupted()) {
                gateway.read(topic).forEach(value -> onMessage.run());
            }
            return "no error";
        } catch (Refused refused) {
            return refused.getMessage();
        }
    }

    private static String amqp(Login login, String key, Runnable onMessage) throws Exception {
        try (AmqpClients amqp = new AmqpClients()) {
            Channel channel = login.amqp(amqp).createChannel();
            CompletableFuture<String> error = new CompletableFuture<>();
            channel.addShutdownListener(signal -> error.complete(AmqpClients.describe(signal)));
            String queue = channel.queueDeclare().getQueue();
            if (catchThrowable(() -> channel.queueBind(queue, "amq.topic", key)) == null) {
                channel.basicConsume(queue, true, (tag, delivery) -> onMessage.run(), tag -> {});
            }
            return error.get();
        }
    }

    private static String stomp(Login login, String key, Runnable onMessage) throws IOException {
        try (StompWire wire = login.stomp()) {
            wire.write("SUBSCRIBE", "", "id:1", "destination:/topic/" + key);
            StompWire.Frame frame = wire.next();
            for (; frame.command().equals("MESSAGE"); frame = wire.next()) {
                onMessage.run();
            }
            return frame.outcome();
        }
    }

    private static String mqtt(Login login, String filter, Runnable onMessage) throws IOException {
        try (MqttDialogue device = login.mqtt()) {
            String packet = device.send("82 0001 [ ] '" + filter + " 01").next();
            for (;
                    packet.startsWith("3") || packet.equals(MqttDialogue.hex("90 0001 [ ] 01"));
                    packet = device.next()) {
                if (packet.startsWith("3")) {
                    onMessage.run();
                }
            }
            // The reason code ends a SUBACK, and begins a DISCONNECT.
            return packet.startsWith("90") ? packet.substring(packet.length() - 2) : packet.substring(2, 4);
        }
    }

    private static String nats(Login login, String subject, Runnable onMessage) throws Exception {
        try (NatsClients nats = new NatsClients()) {
            login.nats(nats).createDispatcher(message -> onMessage.run()).subscribe(subject);
            return nats.nextError();
        }
    }

    private static String pubSub(Login login, Scene scene, Runnable onMessage) throws IOException {
        try (PubSubProject project = login.pubSub(scene.client)) {
            return Throwables.getRootCause(catchThrowable(
                            () -> project.listenUntilFailure(project.name("subscriptions/" + scene.name), onMessage)))
                    .toString();
        }
    }

    private static String jms(Login login, JmsLibrary library, String topic, Runnable onMessage) throws Exception {
        CompletableFuture<Exception> error = new CompletableFuture<>();
        try (var connection = login.jms(library)) {
            connection.setExceptionListener(error::complete);
            connection.start();
            var session = connection.createSession();
            session.createConsumer(session.createTopic(topic)).setMessageListener(message -> onMessage.run());
            error.get();
        } catch (JMSException e) {
            error.complete(e);
        }
        return error.get().toString();
    }

    private static String rocketMq(Login login, Scene scene, Runnable onMessage) {
        try (RocketMqSocket socket = login.rocketMq(scene.client)) {
            socket.ask(RocketMqSocket.Request.heartbeat("member", scene.name, scene.name))
                    .confirmed();
            long offset = 0;
            while (true) {
                RocketMqSocket.Pulled pulled = socket.pull(scene.name, scene.name, 0, offset, Duration.ofSeconds(1));
                pulled.bodies().forEach(body -> onMessage.run());
                offset = pulled.nextOffset();
            }
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** The command that closes a consumer has no reason. A client learns it when it subscribes again. */
    private static String pulsar(
            Login login, Scene scene, BiFunction<Integer, String, PulsarCommand> subscribe, Runnable onMessage) {
        List<String> suffixes = scene.pulsarSuffixes();
        try (PulsarSocket socket = login.pulsar(scene.client)) {
            while (true) {
                for (int id = 0; id < suffixes.size(); id++) {
                    socket.ask(subscribe.apply(id, scene.name + suffixes.get(id)))
                            .expect(BaseCommand.Type.SUCCESS);
                }
                for (int id = 0; id < suffixes.size(); id++) {
                    socket.write(PulsarCommand.flow(id, 2500));
                }
                PulsarCommand frame = socket.next();
                for (; frame.command().hasMessage(); frame = socket.next()) {
                    onMessage.run();
                }
                frame.expect(BaseCommand.Type.CLOSE_CONSUMER);
            }
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static String nsq(Login login, Scene scene, Runnable onMessage) throws IOException {
        try (NsqSocket socket = login.nsq(scene.client)) {
            String text = socket.ask("SUB " + scene.name + " " + scene.name + "\nRDY 2500\n");
            for (; !text.startsWith("E_"); text = socket.next().text()) {
                if (!text.equals("OK")) {
                    onMessage.run();
                }
            }
            return text;
        }
    }
}
