package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReplicaDescription;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the Raft entries between the publish of a message and its delivery. */
@Tag("both-engines")
class StandingCreditIT extends AmqpCluster {
    private static final int MESSAGES = 60;

    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    @Test
    void shouldNeedOneEntryForAConsumerOfAmqpOnAnotherNode() throws Exception {
        channel(1).queueDeclare("declared", true, false, false, Map.of());
        int leader = cluster.leaderOf(client, "declared", 0);
        Channel publisher = confirming(leader);
        BlockingQueue<Object> delivered = new LinkedBlockingQueue<>();
        channel(leader % 3 + 1).basicConsume("declared", false, (tag, delivery) -> delivered.add(delivery), tag -> {});

        assertOneEntryEach(
                "declared",
                () -> {
                    publisher.basicPublish("", "declared", null, new byte[10]);
                    return publisher.waitForConfirms(PATIENCE.toMillis());
                },
                () -> delivered.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Test
    void shouldNeedOneEntryForAStreamOfSeveralPartitions() throws Exception {
        client.topics().create("streamed", 3, 3);
        try (Producer producer = client.newProducer();
                QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of("streamed", "g"))) {
            assertOneEntryEach(
                    "streamed",
                    () -> producer.send(ProducerRecord.of("streamed", new byte[1], new byte[10]))
                            .get(),
                    () -> consumer.poll(PATIENCE));
        }
    }

    /** The margin is for the clock of leases, and for pauses that outlast the credit. Without credit, a message needs two entries. */
    private static void assertOneEntryEach(String topic, Callable<?> publish, Callable<?> receive) throws Exception {
        publish.call();
        assertThat(receive.call()).isNotNull();
        long before = entries(topic);

        for (int i = 0; i < MESSAGES; i += 2) {
            publish.call();
            publish.call();
            assertThat(receive.call()).isNotNull();
            assertThat(receive.call()).isNotNull();
        }

        assertThat(entries(topic) - before).isLessThan(MESSAGES * 5 / 4);
    }

    private static long entries(String topic) {
        return cluster.replicas(client, 1, topic).values().stream()
                .mapToLong(ReplicaDescription::appliedIndex)
                .sum();
    }
}
