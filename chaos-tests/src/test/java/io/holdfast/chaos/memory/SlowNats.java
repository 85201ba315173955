package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.Script.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Clients of NATS. The protocol has no prefetch. It delivers at most once, so the well-behaved client repeats after any failure. */
final class SlowNats extends ProtocolClients {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final Duration ARRIVAL = PATIENCE.dividedBy(4);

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
            for (List<String> window : trip.windows(WINDOW_BYTES)) {
                window.forEach(body -> connection.publish(topic, body.getBytes(ISO_8859_1)));
                connection.flush(PATIENCE);
                while (trip.isWaitingFor(window)) {
                    trip.received(Objects.requireNonNull(subscription.nextMessage(ARRIVAL), "no message")
                            .getData());
                }
            }
        }
    }
}
