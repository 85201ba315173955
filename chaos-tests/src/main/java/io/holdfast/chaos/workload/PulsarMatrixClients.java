package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.PARTITIONS;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;

/** The producers and the shared subscription of Pulsar in the matrix. */
record PulsarMatrixClients(Environment environment) implements MatrixDestination {
    private static final String SUBSCRIPTION = "pulsar";
    private static final int PERMITS = 200;

    private PulsarSocket connect(int node) throws IOException {
        return new PulsarSocket(
                environment.pulsarAddress(node), MatrixWorkload.TIMEOUT, WorkloadTls.context(environment), "");
    }

    void publish(int node, MatrixPublisher.Traffic traffic) throws Exception {
        try (PulsarSocket socket = connect(node)) {
            traffic.sendWith((subject, value) ->
                    socket.publish(partition(MatrixWorkload.topicOf(subject), value.hashCode()), value));
        }
    }

    private static String partition(String topic, int number) {
        return topic + "-partition-" + Math.floorMod(number, PARTITIONS);
    }

    @Override
    public void create(int node) throws IOException {
        try (PulsarSocket socket = connect(node)) {
            subscribe(socket);
        }
    }

    private static List<Long> subscribe(PulsarSocket socket) throws IOException {
        List<Long> consumers = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            consumers.add(socket.subscribe(partition(MatrixWorkload.TOPIC, i), SUBSCRIPTION));
        }
        return consumers;
    }

    @Override
    public void receive(int node, MatrixDestination.Inbox inbox) throws IOException {
        try (PulsarSocket socket = connect(node)) {
            for (long consumer : subscribe(socket)) {
                socket.write(PulsarCommand.flow(consumer, PERMITS));
            }
            while (inbox.wantsMore()) {
                Workload.pause(MatrixWorkload.POLL.toMillis());
                for (PulsarCommand frame = socket.poll(); frame != null; frame = socket.poll()) {
                    inbox.add(Long.parseLong(frame.expect(Type.MESSAGE).body()));
                    socket.finish(frame);
                }
            }
        }
    }
}
