package io.holdfast.chaos.memory;

import com.google.common.primitives.Bytes;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.chaos.workload.RocketMqSocket.Pulled;
import io.holdfast.chaos.workload.RocketMqSocket.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Clients of RocketMQ. The prefetch of a reader is several pulls at once. */
final class SlowRocketMq extends ProtocolClients {
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final int WINDOW_BYTES = 100_000;

    private final String address = cluster.rocketMqAddress(NODE);

    SlowRocketMq(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) throws IOException {
        byte[] pull = Request.pull(topic, group, 0, 0, WAIT).frame();
        return Map.of("pull", Script.of(address, Bytes.concat(pull, pull, pull)));
    }

    @Override
    List<Script> uploads(String body) throws IOException {
        return List.of(Script.of(address, Request.send(topic, 0, body).frame()));
    }

    @Override
    void run(RoundTrip trip) throws IOException {
        try (RocketMqSocket socket = new RocketMqSocket(address, RunningCluster.PATIENCE)) {
            for (List<String> window : trip.windows(WINDOW_BYTES)) {
                for (String body : window) {
                    socket.write(Request.send(topic, 0, body));
                }
                for (int i = 0; i < window.size(); i++) {
                    socket.next().confirmed();
                }
            }
            trip.isAcknowledged = true;
            for (long offset = trip.offset; trip.isWaiting(); ) {
                Pulled pulled = socket.pull(topic, OWN_GROUP, 0, offset, WAIT);
                pulled.bodies().forEach(trip::received);
                offset = pulled.nextOffset();
            }
        }
    }
}
