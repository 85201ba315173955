package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Temporary queues whose publishers and consumers are on other nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TemporaryQueuesIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith("temporary.queue-memory=4MiB");
    }

    /** A node drops messages for a queue that it has not learned of yet. A passive declaration makes it catch up. */
    private Channel publisher(int node, String queue) throws Exception {
        Channel channel = confirming(node);
        channel.queueDeclarePassive(queue);
        return channel;
    }

    private static String declare(Channel channel) throws IOException {
        return channel.queueDeclare("", false, false, true, null).getQueue();
    }

    private static void awaitNothingLeft() {
        for (int node : List.of(1, 2, 3)) {
            RunningCluster.await(
                    "no queues, bytes and link entries on node " + node,
                    PATIENCE,
                    () -> Stream.of("queues", "bytes", "link_entries")
                            .allMatch(name -> cluster.metric(node, "holdfast_temporary_" + name) == 0));
        }
    }

    @Test
    @Order(1)
    void shouldPassMessagesInOrderFromOneNodeThroughAnotherToAThird() throws Exception {
        String queue = declare(confirming(1));
        Channel publisher = publisher(2, queue);
        Channel consumer = confirming(3);
        consumer.basicQos(50);
        BlockingQueue<Delivery> deliveries = consume(consumer, queue, false);

        for (int i = 0; i < 2_000; i++) {
            publisher.basicPublish("", queue, null, Integer.toString(i).getBytes(UTF_8));
        }

        for (int i = 0; i < 2_000; i++) {
            Delivery delivery = next(deliveries);
            assertThat(delivery.getBody()).asString(UTF_8).isEqualTo(Integer.toString(i));
            consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }
        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isTrue();
        consumer.close();
        awaitNothingLeft();
    }

    @Test
    @Order(1)
    void shouldFanOutALargeMessageWhoseCopiesWouldFitNeitherALinkNorANode() throws Exception {
        Channel host = confirming(1);
        host.exchangeDeclare("board", "fanout");
        Channel consumer = confirming(3);
        List<BlockingQueue<Delivery>> subscribers = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            String queue = declare(host);
            host.queueBind(queue, "board", "");
            subscribers.add(consume(consumer, queue, false));
        }
        byte[] body = new byte[950_000];
        new Random(1).nextBytes(body);
        Channel publisher = confirming(2);

        publisher.basicPublish("board", "", null, body);

        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isTrue();
        for (BlockingQueue<Delivery> subscriber : subscribers) {
            assertThat(next(subscriber).getBody()).isEqualTo(body);
        }
        consumer.close();
        awaitNothingLeft();
    }

    @Test
    @Order(2)
    void shouldRefuseMessagesBeyondTheMemoryOfAQueue() throws Exception {
        String queue = declare(confirming(1));
        Channel publisher = publisher(2, queue);

        for (int i = 0; i < 10; i++) {
            publisher.basicPublish("", queue, null, new byte[512 << 10]);
        }

        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isFalse();
        assertThat(cluster.metric(1, "holdfast_temporary_refused_memory_total")).isEqualTo(3);
        assertThat(publisher.queueDelete(queue).getMessageCount()).isEqualTo(7);
        awaitNothingLeft();
    }

    @Test
    @Order(3)
    @Tag("slow")
    void shouldSlowAPublisherDownToItsConsumerInsteadOfRefusingMessages() throws Exception {
        String queue = declare(confirming(1));
        Channel publisher = publisher(2, queue);
        Channel consumer = confirming(3);
        consumer.basicQos(1);
        consumer.basicConsume(
                queue,
                (tag, delivery) -> consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false),
                tag -> {});

        for (int i = 0; i < 1_000; i++) {
            publisher.basicPublish("", queue, null, new byte[32 << 10]);
        }

        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isTrue();
    }

    @Test
    @Order(3)
    @Tag("slow")
    void shouldKeepNothingOfTenThousandQueuesThatCameAndWent() throws Exception {
        List<Callable<Void>> clients = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Channel declaring = confirming(i % 3 + 1);
            Connection using = amqp.connect(cluster.amqpAddress(i % 2 + 1));
            clients.add(() -> {
                for (int round = 0; round < 200; round++) {
                    useOnce(declare(declaring), using);
                }
                return null;
            });
        }

        ExecutorService threads = Executors.newFixedThreadPool(clients.size());
        try {
            for (Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }
        } finally {
            threads.shutdownNow();
        }

        awaitNothingLeft();
    }

    private static void useOnce(String queue, Connection connection) throws Exception {
        try (Channel channel = connection.createChannel()) {
            BlockingQueue<Delivery> deliveries = consume(channel, queue, false);
            channel.basicPublish("", queue, null, new byte[100]);
            next(deliveries);
        }
    }

    @Test
    @Order(3)
    void shouldKeepADeadLetterThatExceedsTheMemoryOfItsNextQueue() throws Exception {
        String target = declare(confirming(1));
        Channel channel = publisher(2, target);
        channel.queueDeclare(
                "source",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", target));
        channel.basicPublish("", "source", null, new byte[5 << 20]);
        channel.basicPublish("", "source", null, new byte[1]);
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());

        BlockingQueue<Delivery> deliveries = consume(channel, "source", false);
        channel.basicReject(next(deliveries).getEnvelope().getDeliveryTag(), false);
        channel.basicReject(next(deliveries).getEnvelope().getDeliveryTag(), false);

        assertThat(next(consume(channel, target, true)).getBody()).hasSize(1);
        awaitRecords("source.declared.dlq", 1);
        assertThat(client.deadLetters("source", "declared").list())
                .extracting(letter -> letter.record().value().length)
                .containsExactly(5 << 20);
        channel.queueDelete(target);
        awaitNothingLeft();
    }

    @Test
    @Order(4)
    void shouldReturnHeldMessagesAndCancelConsumersWhenTheOtherNodeStops() throws Exception {
        Channel staying = confirming(1);
        Channel leaving = confirming(3);
        String remaining = declare(staying);
        String vanishing = declare(leaving);
        BlockingQueue<String> cancelled = new LinkedBlockingQueue<>();
        String tag = staying.basicConsume(vanishing, (ignored, delivery) -> {}, cancelled::add);
        staying.basicPublish("", remaining, null, new byte[1]);
        next(consume(leaving, remaining, false));
        BlockingQueue<Delivery> returned = consume(staying, remaining, false);

        cluster.stop(3);

        assertThat(next(returned).getEnvelope().isRedeliver()).isTrue();
        assertThat(next(cancelled)).isEqualTo(tag);
    }
}
