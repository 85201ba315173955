package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** The publishers and stored sessions of MQTT in the matrix. */
final class MqttMatrixClients {
    private static final int PACKET_ID = 1;

    private final Environment environment;

    MqttMatrixClients(Environment environment) {
        this.environment = environment;
    }

    /** Version 3.1.1 has no negative acknowledgement of a PUBLISH, and its sessions do not expire. */
    private MqttSocket connect(int node, String id, boolean isClean) throws IOException {
        return MqttSocket.connect(
                environment,
                node,
                MqttMessageBuilders.connect()
                        .protocolVersion(MqttVersion.MQTT_3_1_1)
                        .clientId(id)
                        .cleanSession(isClean));
    }

    MatrixPublisher.Connector publisher(MqttQoS qos) {
        return (node, traffic) -> {
            try (MqttSocket socket = connect(node, "", true)) {
                traffic.sendWith((subject, value) -> publish(socket, qos, subject.replace('.', '/'), value));
            }
        };
    }

    private static void publish(MqttSocket socket, MqttQoS qos, String name, String value) throws IOException {
        socket.send(MqttMessageBuilders.publish()
                .topicName(name)
                .qos(qos)
                .messageId(PACKET_ID)
                .payload(Unpooled.wrappedBuffer(value.getBytes(US_ASCII)))
                .build());
        if (socket.await().fixedHeader().messageType() == MqttMessageType.PUBREC) {
            socket.send(MqttMessageType.PUBREL, PACKET_ID);
            socket.await();
        }
    }

    /** A session that subscribes once, to all names below these. */
    MatrixDestination session(String id, MqttQoS qos, List<String> roots) {
        return new MatrixDestination() {
            @Override
            public void create(int node) throws IOException {
                MqttMessageBuilders.SubscribeBuilder request =
                        MqttMessageBuilders.subscribe().messageId(PACKET_ID);
                roots.forEach(root -> request.addSubscription(qos, root + "/#"));
                try (MqttSocket socket = connect(node, id, false)) {
                    socket.send(request.build());
                    MqttMessage answer = socket.await();
                    while (answer instanceof MqttPublishMessage) {
                        answer = socket.await(); // without an acknowledgement, the message comes again
                    }
                    if (!((MqttSubAckMessage) answer)
                            .payload()
                            .reasonCodes()
                            .equals(Collections.nCopies(roots.size(), qos.value()))) {
                        throw new IOException("the subscription was not granted: " + answer);
                    }
                }
            }

            @Override
            public void receive(int node, Inbox inbox) throws IOException {
                try (MqttSocket socket = connect(node, id, false)) {
                    while (inbox.wantsMore()) {
                        receiveOne(socket, inbox);
                    }
                }
            }

            @Override
            public void delete(int node) throws IOException {
                connect(node, id, true).close();
            }
        };
    }

    private static void receiveOne(MqttSocket socket, MatrixDestination.Inbox inbox) throws IOException {
        MqttMessage packet = socket.poll();
        if (packet instanceof MqttPublishMessage message) {
            inbox.add(Workload.number(ByteBufUtil.getBytes(message.payload())));
            MqttQoS qos = message.fixedHeader().qosLevel();
            if (qos != MqttQoS.AT_MOST_ONCE) {
                socket.send(
                        qos == MqttQoS.EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK,
                        message.variableHeader().packetId());
            }
        } else if (packet != null) {
            socket.send(MqttMessageType.PUBCOMP, MqttClient.packetId(packet));
        }
    }
}
