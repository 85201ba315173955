package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.holdfast.client.HoldfastClient;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** More queues than {@code partitions.open-max} allows to be active. */
@OnlyOnRatis
class OpenLimitIT {
    private static final int QUEUES = 12;

    @Test
    void shouldActivateOnlyTheQueuesThatGetMessages() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(
                        3, List.of(RunningCluster.AMQP, "partitions.open-max=2", "partitions.hibernate-after=300ms"));
                HoldfastClient client = cluster.connect();
                Connection connection = connect(cluster)) {
            Channel channel = connection.createChannel();
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            for (int i = 0; i < QUEUES; i++) {
                String queue =
                        channel.queueDeclare("q" + i, true, false, false, null).getQueue();
                channel.basicConsume(queue, true, (tag, message) -> received.add(queue), tag -> {});
            }

            for (String queue : List.of("q11", "q10", "q9", "q11")) {
                channel.basicPublish("", queue, null, new byte[1]);
                assertThat(received.poll(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isEqualTo(queue);
            }

            for (int i = 0; i < 9; i++) {
                assertThat(cluster.replicas(client, 1, "q" + i).get(0).term())
                        .as("elections of q%s", i)
                        .isZero();
            }
            cluster.passed();
        }
    }

    private static Connection connect(EmbeddedCluster cluster) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + cluster.amqpAddress(1));
        return factory.newConnection();
    }
}
