package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.PARTITIONS;
import static io.holdfast.chaos.workload.MatrixWorkload.TOPIC;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.RocketMqSocket.Pulled;
import io.holdfast.chaos.workload.RocketMqSocket.Request;
import java.io.IOException;
import javax.net.ssl.SSLContext;

/** The producer and the consumer group of RocketMQ in the matrix. The consumer pulls from its committed offsets. */
record RocketMqMatrixClients(Environment environment) implements MatrixDestination {
    private static final String GROUP = "matrix-rocketmq";

    private RocketMqSocket connect(int node) throws IOException {
        SSLContext tls = WorkloadTls.context(environment);
        RocketMqSocket socket = new RocketMqSocket(environment.rocketMqAddress(node), MatrixWorkload.TIMEOUT);
        return tls == null ? socket : socket.secured(tls, "");
    }

    void publish(int node, MatrixPublisher.Traffic traffic) throws Exception {
        try (RocketMqSocket socket = connect(node)) {
            traffic.sendWith((subject, value) -> socket.publish(
                    MatrixWorkload.topicOf(subject), Math.floorMod(value.hashCode(), PARTITIONS), value));
        }
    }

    @Override
    public void create(int node) {
        // The topic is the destination.
    }

    @Override
    public void receive(int node, MatrixDestination.Inbox inbox) throws IOException {
        try (RocketMqSocket socket = connect(node)) {
            long[] offsets = new long[PARTITIONS];
            for (int queue = 0; queue < PARTITIONS; queue++) {
                offsets[queue] = socket.committed(TOPIC, GROUP, queue);
            }
            for (int queue = 0; inbox.wantsMore(); queue = (queue + 1) % PARTITIONS) {
                Pulled pulled = socket.pull(TOPIC, GROUP, queue, offsets[queue], MatrixWorkload.POLL);
                pulled.bodies().forEach(body -> inbox.add(Long.parseLong(body)));
                offsets[queue] = pulled.nextOffset();
            }
            for (int queue = 0; queue < PARTITIONS; queue++) {
                socket.ask(Request.commit(TOPIC, GROUP, queue, offsets[queue])).confirmed();
            }
        }
    }
}
