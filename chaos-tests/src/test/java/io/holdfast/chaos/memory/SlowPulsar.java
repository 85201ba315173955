package io.holdfast.chaos.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;

/** Clients of Pulsar, and uploaders to its admin API. */
final class SlowPulsar extends ProtocolClients {
    private static final int ID = 1;
    private static final int ADMIN_BODY_BYTES = 60_000;
    private static final int WINDOW_BYTES = 100_000;

    private final String address = cluster.pulsarAddress(NODE);

    SlowPulsar(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        PulsarCommand flow = PulsarCommand.flow(ID, 100_000);
        return Map.of(
                "subscription", script(PulsarCommand.subscribe(ID, topic, group), Type.SUCCESS, flow),
                "reader", script(PulsarCommand.reader(ID, topic), Type.SUCCESS, flow));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(
                script(PulsarCommand.producer(ID, topic), Type.PRODUCER_SUCCESS, PulsarCommand.send(ID, 0, body)));
    }

    @Override
    List<Script> otherUploads(String body) throws IOException {
        String path = "/admin/v2/persistent/public/default/" + topic + "/deduplicationEnabled";
        return List.of(Script.post(
                        cluster.pulsarHttpAddress(NODE),
                        path,
                        "application/json",
                        " ".repeat(Math.min(body.length(), ADMIN_BODY_BYTES)) + "false")
                .acceptedOnce());
    }

    private Script script(PulsarCommand opening, Type answer, PulsarCommand request) {
        return Script.of(
                address, request.bytes(), step(PulsarCommand.connect(""), Type.CONNECTED), step(opening, answer));
    }

    /** A command begins with its type. */
    private static Script.Step step(PulsarCommand sent, Type answer) {
        return new Script.Step(
                sent.bytes(), new String(PulsarCommand.of(answer).command().toByteArray(), ISO_8859_1));
    }

    @Override
    void run(RoundTrip trip) throws IOException {
        try (PulsarSocket socket = new PulsarSocket(address, RunningCluster.PATIENCE)) {
            long sequence = 0;
            for (List<String> window : trip.windows(WINDOW_BYTES)) {
                for (String body : window) {
                    socket.write(PulsarCommand.send(socket.producer(topic), sequence++, body));
                }
                for (int i = 0; i < window.size(); i++) {
                    socket.next().expect(Type.SEND_RECEIPT);
                }
            }
            trip.isAcknowledged = true;
            socket.write(PulsarCommand.flow(socket.subscribe(topic, OWN_GROUP), 1000));
            while (trip.isWaiting()) {
                trip.received(socket.finish(socket.next()));
            }
        }
    }
}
