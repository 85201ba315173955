package io.holdfast.chaos.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.memory.Script.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Clients of STOMP. Their subscriptions have the largest prefetch. */
final class SlowStomp extends ProtocolClients {
    private final String ownQueue = "destination:/queue/" + topic;
    private final String queues = "destination:/amq/queue/" + topic + "\\c\\c";

    SlowStomp(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        String subscribe = "SUBSCRIBE\nid:1\nack:client\nprefetch-count:65535\n";
        return Map.of(
                "queue",
                script(subscribe + queues + group, ""),
                "topic",
                script(subscribe + "receipt:r\ndestination:/topic/" + topic + SlowAmqp.BROADCAST, "")
                        .awaiting("RECEIPT"));
    }

    @Override
    List<Script> uploads(String body) {
        String send = "SEND\n" + ownQueue;
        return List.of(script(send, body), script(send + "\ncontent-length:" + body.length(), body));
    }

    private Script script(String head, String body) {
        return Script.of(
                cluster.stompAddress(NODE),
                head + "\n\n" + body + "\0",
                new Step("CONNECT\naccept-version:1.2\n\n\0", "CONNECTED"));
    }

    @Override
    void broadcast(List<String> bodies) throws Exception {
        new SlowAmqp(cluster, topic).broadcast(bodies); // a refusal would close a connection of STOMP
    }

    @Override
    void run(RoundTrip trip) throws IOException {
        try (StompWire wire = StompWire.connected(cluster.stompAddress(NODE))) {
            trip.bodies.forEach(
                    body -> wire.write("SEND", body, ownQueue, "receipt:r", "content-length:" + body.length()));
            for (int i = 0; i < trip.bodies.size(); i++) {
                StompWire.Frame answer = wire.next();
                if (!answer.command().equals("RECEIPT")) {
                    throw new IOException("refused: " + answer);
                }
            }
            trip.isAcknowledged = true;
            wire.write("SUBSCRIBE", "", "id:1", "ack:client-individual", ownQueue);
            while (trip.isWaiting()) {
                StompWire.Frame message = wire.next();
                assertThat(message.outcome()).isEqualTo("MESSAGE");
                trip.received(message.body());
                wire.write("ACK", "", "id:" + message.header("ack"));
            }
            wire.confirmed("DISCONNECT", "");
        }
    }
}
