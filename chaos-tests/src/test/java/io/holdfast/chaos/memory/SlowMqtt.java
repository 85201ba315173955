package io.holdfast.chaos.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.Script.Step;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;

/** Clients of MQTT 5, with the largest Receive Maximum. {@link MqttDialogue} explains the notation. */
final class SlowMqtt extends ProtocolClients {
    private static final String CONNECT = "10 'MQTT 05 02 0000 [ 21 ffff ] '";
    private static final int WINDOW_BYTES = 1 << 20;
    private static final HexFormat HEX = HexFormat.of();

    SlowMqtt(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        return Map.of("QoS 0", script(subscribe(0)), "QoS 1", script(subscribe(1)), "QoS 2", script(subscribe(2)));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(script(publish(1, body)));
    }

    private Script script(String packet) {
        return Script.of(
                cluster.mqttAddress(NODE), MqttDialogue.packet(packet), new Step(MqttDialogue.packet(CONNECT), "\0\0"));
    }

    @Override
    void run(RoundTrip trip) throws Exception {
        try (MqttDialogue subscriber = connect();
                MqttDialogue publisher = connect()) {
            subscriber.send(subscribe(1)).expect("90 0001 [ ] 01");
            for (List<String> window : trip.windows(WINDOW_BYTES)) {
                trip.isAcknowledged = false;
                publishAll(publisher, window);
                trip.isAcknowledged = true;
                while (trip.isWaitingFor(window)) {
                    receive(subscriber, trip);
                }
            }
        }
    }

    private void publishAll(MqttDialogue publisher, List<String> bodies) throws IOException {
        for (int i = 0; i < bodies.size(); i++) {
            publisher.send(publish(i + 1, bodies.get(i)));
        }
        for (int i = 0; i < bodies.size(); i++) {
            String answer = publisher.next();
            if (!answer.matches("40....(00)*")) {
                throw new IOException("refused: " + answer);
            }
        }
    }

    private void receive(MqttDialogue subscriber, RoundTrip trip) throws IOException {
        String head = MqttDialogue.hex("32 '" + topic);
        String packet = subscriber.next();
        assertThat(packet).startsWith(head);
        ByteArrayInputStream rest = new ByteArrayInputStream(HEX.parseHex(packet.substring(head.length())));
        subscriber.send("40 " + HEX.formatHex(rest.readNBytes(Short.BYTES)));
        rest.skipNBytes(CodedInputStream.readRawVarint32(rest.read(), rest)); // the properties
        trip.received(rest.readAllBytes());
    }

    private MqttDialogue connect() throws IOException {
        return new MqttDialogue(cluster.mqttAddress(NODE), SocketFactory.getDefault())
                .send(CONNECT)
                .expectStart("20 00 00");
    }

    private String subscribe(int qos) {
        return "82 0001 [ ] '" + topic + " 0" + qos;
    }

    private String publish(int packetId, String body) {
        return "32 '" + topic + " " + HEX.toHexDigits((short) packetId) + " [ ] =" + body;
    }
}
