package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.errorOf;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReplicaRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Consumers of one logged queue on different nodes. Idle partitions hibernate soon, so their terms change often. */
class AmqpConsumersIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith("partitions.hibernate-after=1s");
    }

    private Channel declare(String queue, Map<String, Object> arguments) throws Exception {
        Channel channel = channel(1);
        channel.queueDeclare(queue, true, false, false, arguments);
        return channel;
    }

    private static void publish(Channel channel, String queue, String... texts) throws Exception {
        channel.confirmSelect();
        for (String text : texts) {
            channel.basicPublish("", queue, null, text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    private static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    private static AMQP.Queue.DeclareOk counts(Channel channel, String queue) {
        try {
            return channel.queueDeclarePassive(queue);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldCountAndServeTheConsumersOfAllNodesAlsoAfterHibernation() throws Exception {
        Channel publisher = declare("spread", Map.of());
        BlockingQueue<Integer> servedNodes = new LinkedBlockingQueue<>();
        for (int node : List.of(1, 2, 3)) {
            channel(node).basicConsume("spread", true, (tag, delivery) -> servedNodes.add(node), tag -> {});
        }
        await("all to be counted", PATIENCE, () -> counts(publisher, "spread").getConsumerCount() == 3);
        if (!"shared".equals(System.getenv("HOLDFAST_PARTITIONS_ENGINE"))) {
            await(
                    "hibernation",
                    PATIENCE,
                    () -> cluster.replicas(client, 1, "spread").values().stream()
                            .allMatch(replica -> replica.role() == ReplicaRole.HIBERNATED));
        }
        assertThat(counts(publisher, "spread").getConsumerCount()).isEqualTo(3);

        Set<Integer> served = new HashSet<>();
        for (int sent = 0; served.size() < 3; sent++) {
            assertThat(sent).as("messages until each node has got one").isLessThan(1000);
            publish(publisher, "spread", "m");
            served.add(next(servedNodes));
        }
    }

    @Test
    void shouldCountGetAndPurgeOnlyWhatNobodyHolds() throws Exception {
        publish(declare("purged", Map.of()), "purged", "a", "b", "c");
        Channel holder = channel(2);
        Channel other = channel(3);
        assertThat(counts(other, "purged").getMessageCount()).isEqualTo(3);

        GetResponse held = holder.basicGet("purged", false);
        assertThat(held.getMessageCount()).isEqualTo(2);
        assertThat(other.queuePurge("purged").getMessageCount()).isEqualTo(2);
        assertThat(other.basicGet("purged", true)).isNull();
        holder.close();

        GetResponse again = other.basicGet("purged", true);
        assertThat(again.getBody()).asString(UTF_8).isEqualTo("a");
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
    }

    @Test
    void shouldRequeueAMessageToItsPlaceMoreOftenThanAGroupAllowsByDefault() throws Exception {
        publish(declare("requeued", Map.of()), "requeued", "first", "second");
        Channel channel = channel(2);
        channel.basicQos(1);
        BlockingQueue<Delivery> deliveries = consume(channel, "requeued", false);

        for (int returned = 0; returned < 12; returned++) {
            Delivery delivery = next(deliveries);
            assertThat(text(delivery)).isEqualTo("first");
            assertThat(delivery.getEnvelope().isRedeliver()).isEqualTo(returned > 0);
            channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
        }
    }

    @Test
    void shouldKeepAnExclusiveConsumerAlone() throws Exception {
        declare("exclusive", Map.of());
        Channel first = channel(2);
        String tag = first.basicConsume("exclusive", true, "", false, true, null, (t, delivery) -> {}, t -> {});

        assertThat(errorOf(() -> consume(channel(3), "exclusive", true))).startsWith("403");
        first.basicCancel(tag);
        consume(channel(3), "exclusive", true);
        assertThat(errorOf(() -> first.basicConsume("exclusive", true, "", false, true, null, (t, d) -> {}, t -> {})))
                .startsWith("403");
    }

    @Test
    void shouldHandOverOnlyWhenTheSingleActiveConsumerLeaves() throws Exception {
        Channel publisher = declare("single", Map.of("x-single-active-consumer", true));
        Channel active = channel(2);
        active.basicQos(1);
        BlockingQueue<Delivery> first = consume(active, "single", false);
        BlockingQueue<Delivery> second = consume(channel(3), "single", true);
        publish(publisher, "single", "a", "b", "c");

        active.basicAck(next(first).getEnvelope().getDeliveryTag(), false);
        assertThat(text(next(first))).isEqualTo("b");
        assertThat(second).isEmpty();
        active.close();

        assertThat(List.of(text(next(second)), text(next(second)))).containsExactly("b", "c");
    }

    @Test
    void shouldNotLetAGetThatFoundNothingKeepTheTurnOfASingleActiveConsumer() throws Exception {
        Channel publisher = declare("turn", Map.of("x-single-active-consumer", true));
        assertThat(channel(2).basicGet("turn", true)).isNull();

        publish(publisher, "turn", "a");

        assertThat(channel(3).basicGet("turn", true)).isNotNull();
    }

    @Test
    void shouldAcknowledgeAndPublishInOneTransaction() throws Exception {
        Channel publisher = declare("orders", Map.of());
        declare("invoices", Map.of());
        publish(publisher, "orders", "a", "b");
        Channel worker = channel(2);
        worker.basicQos(1);
        worker.txSelect();
        BlockingQueue<Delivery> orders = consume(worker, "orders", false);

        worker.basicAck(next(orders).getEnvelope().getDeliveryTag(), false);
        worker.basicPublish("", "invoices", null, "for a".getBytes(UTF_8));
        worker.txCommit();
        worker.basicAck(next(orders).getEnvelope().getDeliveryTag(), false);
        worker.close();

        Delivery uncommitted = next(consume(channel(3), "orders", true));
        assertThat(text(uncommitted)).isEqualTo("b");
        assertThat(uncommitted.getEnvelope().isRedeliver()).isTrue();
        assertThat(text(next(consume(channel(3), "invoices", true)))).isEqualTo("for a");
    }

    @Test
    void shouldShareTheCreditOfAChannelBetweenQueues() throws Exception {
        Channel publisher = declare("idle", Map.of());
        declare("busy", Map.of());
        Channel worker = channel(2);
        worker.basicQos(1, true);
        BlockingQueue<Delivery> idle = consume(worker, "idle", false);
        BlockingQueue<Delivery> busy = consume(worker, "busy", false);

        publish(publisher, "busy", "a");
        assertThat(text(next(busy))).isEqualTo("a");
        publish(publisher, "idle", "b");
        await("b to be ready", PATIENCE, () -> counts(publisher, "idle").getMessageCount() == 1);
        assertThat(idle).isEmpty();
        worker.basicQos(2, true);

        assertThat(next(idle).getEnvelope().isRedeliver()).isFalse();
    }

    @Test
    void shouldDeleteAnAutoDeleteQueueWithItsLastConsumer() throws Exception {
        channel(1).queueDeclare("passing", true, false, true, null);
        Channel first = channel(2);
        Channel last = channel(3);
        consume(first, "passing", true);
        consume(last, "passing", true);

        first.close();
        assertThat(counts(last, "passing").getConsumerCount()).isEqualTo(1);
        last.close();

        await(
                "the deletion",
                PATIENCE,
                () -> client.topics().list().stream()
                        .noneMatch(topic -> topic.name().equals("passing")));
    }

    @Test
    void shouldCloseAChannelThatHoldsAMessageForTooLong() throws Exception {
        Channel publisher = declare("timed", Map.of("x-consumer-timeout", 100));
        publish(publisher, "timed", "a");
        Channel slow = channel(2);
        BlockingQueue<ShutdownSignalException> signals = new LinkedBlockingQueue<>();
        slow.addShutdownListener(signals::add);

        consume(slow, "timed", false);

        assertThat(AmqpClients.describe(next(signals))).startsWith("406");
        await("its return", PATIENCE, () -> counts(publisher, "timed").getMessageCount() == 1);
    }

    @Test
    void shouldConsumeAnyQueueGroupInAllItsPartitions() throws Exception {
        client.topics().create("wide", 4, 3);
        client.queueGroups().create("wide", "g", QueueGroupConfig.builder().build());
        List<String> sent = new ArrayList<>();
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 40; i++) {
                sent.add("v" + i);
                producer.send(ProducerRecord.of("wide", ("k" + i).getBytes(UTF_8), ("v" + i).getBytes(UTF_8)));
            }
            producer.flush();
        }
        Channel channel = channel(2);
        assertThat(counts(channel, "wide::g").getMessageCount()).isEqualTo(40);
        channel.basicQos(3);

        BlockingQueue<Delivery> deliveries = consume(channel, "wide::g", false);

        List<String> received = new ArrayList<>();
        while (received.size() < sent.size()) {
            Delivery delivery = next(deliveries);
            received.add(text(delivery));
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    }
}
