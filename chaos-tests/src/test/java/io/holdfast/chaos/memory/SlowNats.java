package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.Script.Step;
import java.util.List;
import java.util.Map;

/** Clients of NATS. The protocol has no prefetch: the node sends each message at once. */
final class SlowNats extends ProtocolClients {
    SlowNats(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        return Map.of(
                "subscription",
                script("SUB " + topic + " 1"),
                "queue group",
                script("SUB " + topic + " " + group + " 1"));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(script("PUB " + topic + " " + body.length() + "\r\n" + body));
    }

    private Script script(String command) {
        return Script.of(
                cluster.natsAddress(NODE),
                command + "\r\n",
                new Step("CONNECT {\"verbose\":false}\r\nPING\r\n", "PONG"));
    }

    @Override
    void run(RoundTrip trip) throws Exception {
        try (NatsClients clients = new NatsClients()) {
            var connection = clients.connect(
                    cluster.natsAddress(NODE),
                    options -> options.noReconnect().socketWriteTimeout(PATIENCE.multipliedBy(2)));
            var subscription = connection.subscribe(topic);
            trip.bodies.forEach(body -> connection.publish(topic, body.getBytes(ISO_8859_1)));
            connection.flush(PATIENCE);
            while (trip.isWaiting()) {
                trip.received(NatsClients.next(subscription).getData());
            }
        }
    }
}
