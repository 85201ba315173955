package io.holdfast.chaos.subject;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.RecordHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A delay that no bound queue can obey. It needs a cluster of its own, because a topic takes such a record only while no binding exists. */
class OverlongDelayIT {
    @Test
    void shouldMakeDeadLettersOfARecordThatIsOlderThanItsBindings() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(1, List.of(RunningCluster.AMQP));
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer();
                AmqpClients amqp = new AmqpClients()) {
            client.topics()
                    .create(
                            "reminders",
                            TopicConfig.builder()
                                    .subjects(List.of("reminder.>"))
                                    .build());
            PreparedRecord old = producer.prepare("shop", delayed(400)).join();
            Channel channel = amqp.connect(cluster.amqpAddress(1)).createChannel();
            channel.queueDeclare("yearly", true, false, false, Map.of());
            channel.queueBind("yearly", "amq.topic", "reminder.#");
            channel.queueBind(channel.queueDeclare().getQueue(), "amq.topic", "reminder.#");

            client.schedules().commit(old);
            producer.send(delayed(0)).join();

            for (String letters : List.of("yearly.declared.dlq", "amq.temporary.declared.dlq")) {
                await(
                        "the dead letter in " + letters,
                        PATIENCE,
                        () -> values(client, letters).contains("400 days"));
            }
            await("the next record", PATIENCE, () -> values(client, "yearly").equals(List.of("0 days")));
            assertThat(client.schedules().list("yearly", "", 1).totalRecords()).isZero();
            cluster.passed();
        }
    }

    private static ProducerRecord delayed(int days) {
        byte[] ms = Long.toString(Duration.ofDays(days).toMillis()).getBytes(UTF_8);
        List<RecordHeader> headers = List.of(new RecordHeader("holdfast-delay-ms", ms));
        return new ProducerRecord("reminders", null, null, (days + " days").getBytes(UTF_8), headers, 0)
                .withSubject("reminder.a");
    }

    private static List<String> values(HoldfastClient client, String topic) {
        if (client.topics().list(topic).isEmpty()) {
            return List.of();
        }
        try (Reader reader = client.newReader(
                ReaderSettings.builder(topic).from(Position.earliest()).build())) {
            return Streams.stream(reader)
                    .map(one -> new String(one.value(), UTF_8))
                    .toList();
        }
    }
}
