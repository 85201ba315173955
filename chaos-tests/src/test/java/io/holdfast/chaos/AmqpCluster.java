package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;

import com.rabbitmq.client.Channel;
import io.holdfast.client.Position;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Tests of a class that share three nodes that serve AMQP. Each test has connections of its own. */
abstract class AmqpCluster extends HealthyCluster {
    final AmqpClients amqp = new AmqpClients();

    /** To be called before all tests of the class. */
    static void shareWith(String... settings) throws IOException {
        cluster = EmbeddedCluster.startWith(
                3,
                Stream.concat(Stream.of(RunningCluster.AMQP), Stream.of(settings))
                        .toList());
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() {
        amqp.close();
    }

    /** Of a new connection. */
    Channel channel(int node) throws Exception {
        return amqp.connect(cluster.amqpAddress(node)).createChannel();
    }

    /** Of a new connection, with confirms. */
    Channel confirming(int node) throws Exception {
        Channel channel = channel(node);
        channel.confirmSelect();
        return channel;
    }

    static void awaitRecords(String topic, long count) {
        RunningCluster.await(
                count + " records in " + topic,
                PATIENCE,
                () -> !client.topics().list(topic).isEmpty()
                        && client.topics().offsets(topic, Position.latest()).get(0) == count);
    }
}
