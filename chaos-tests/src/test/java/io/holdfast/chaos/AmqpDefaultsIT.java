package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.errorOf;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What programs get from RabbitMQ 4 with its default settings: large messages, ignored arguments and quorum queues. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AmqpDefaultsIT extends AmqpCluster {
    private static final int BODY_BYTES_MAX = 16 << 20;

    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    @Test
    void shouldPassTheLargestMessageThroughADelayAndTheDeadLettersOfBothKindsOfQueue() throws Exception {
        Channel owner = channel(1);
        durable(owner, "large-first", expiringInto("large-second"));
        owner.queueDeclare("large-second", false, true, false, expiringInto("large-last"));
        durable(owner, "large-last", Map.of());
        byte[] body = largestBody();

        publishDelayed("large-first", 100, body);

        assertNextBody(channel(3), "large-last", body);
    }

    @Test
    void shouldCommitTheLargestMessageAndRefuseALargerOne() throws Exception {
        Channel owner = channel(1);
        List<String> queues = List.of(
                durable(owner, "committed", Map.of()), owner.queueDeclare().getQueue());
        for (String queue : queues) {
            owner.queueBind(queue, "amq.topic", "scans.large");
        }
        byte[] body = largestBody();
        Channel publisher = channel(2);
        publisher.txSelect();

        publisher.basicPublish("amq.topic", "scans.large", null, body);
        publisher.basicPublish("", "committed", null, new byte[1]);
        publisher.txCommit();

        for (String queue : queues) {
            assertNextBody(owner, queue, body);
        }
        assertThat(errorOf(() -> publish(confirming(2), "", "committed", null, new byte[BODY_BYTES_MAX + 1])))
                .startsWith("406");
    }

    @Test
    @Order(1) // so that the backup has no queues of other tests
    void shouldRestoreLargeMessagesThatAreReadyOrDelayed(@TempDir Path folder) throws Exception {
        Channel channel = confirming(1);
        String queue = durable(channel, "saved", Map.of());
        byte[] body = largestBody();
        publish(channel, "", queue, null, body);
        publishDelayed(queue, 86_400_000, body);
        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", cluster.address(1));
        channel.queueDelete(queue);

        CommandLineRun.run(0, "backup", "restore", folder.toString(), "--topic", queue, "-a", cluster.address(1));

        assertNextBody(channel, queue, body);
        assertThat(client.topics().get(queue).config().maxMessageBytes()).isNull();
    }

    @Test
    void shouldAcceptArgumentsThatHaveNoEffectAndRefuseThoseOfStreams() throws Exception {
        Channel channel = channel(1);
        for (int value : List.of(1, 2)) {
            Map<String, Object> ignored =
                    Map.of("x-attempts", value, "x-ha-policy", "nodes", "x-delayed-type", value, "note", value);
            channel.exchangeDeclare("annotated", "topic", true, false, ignored);
            channel.basicConsume(
                    durable(channel, "annotated", ignored), true, ignored, (tag, delivery) -> {}, tag -> {});
        }

        assertThat(errorOf(() -> channel.basicConsume(
                        "annotated", true, Map.of("x-stream-offset", "first"), (tag, delivery) -> {}, tag -> {})))
                .startsWith("406");
    }

    @Test
    void shouldCountTheReturnsToAQuorumQueueAndEndThemAfterTwenty() throws Exception {
        Channel channel = confirming(1);
        durable(channel, "given-up", Map.of());
        String queue = quorum(
                channel, "counting", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "given-up"));

        requeue(channel, queue, 21);

        assertThat(next(consume(channel, "given-up", true))
                        .getProperties()
                        .getHeaders()
                        .get("x-first-death-reason"))
                .hasToString("delivery_limit");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 5_000})
    void shouldLetAQuorumQueueHaveAnotherDeliveryLimit(int limit) throws Exception {
        Channel channel = confirming(2);
        String queue = quorum(channel, "patient" + limit, Map.of("x-delivery-limit", limit));

        requeue(channel, queue, 23);

        assertThat(errorOf(() -> quorum(channel, queue, Map.of()))).contains("inequivalent arg 'x-delivery-limit'");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldDeliverTwoHighPrioritiesOfAQuorumQueueForEachNormalOne(int prefetch) throws Exception {
        Channel channel = confirming(3);
        String queue = quorum(channel, "ranked-" + prefetch, Map.of());
        List<Integer> published = List.of(0, 4, 1, 2, 5, 9, 6, 200, 7);
        for (int priority : published) {
            publish(
                    channel,
                    "",
                    queue,
                    new BasicProperties.Builder().priority(priority).build(),
                    new byte[0]);
        }

        channel.basicQos(prefetch);
        BlockingQueue<Delivery> deliveries = consume(channel, queue, false);
        List<Integer> delivered = new ArrayList<>();
        while (delivered.size() < published.size()) {
            Delivery delivery = next(deliveries);
            delivered.add(delivery.getProperties().getPriority());
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }

        assertThat(delivered).containsExactly(5, 9, 0, 6, 200, 4, 7, 1, 2);
    }

    @Test
    void shouldIgnoreWhatAQuorumQueueOfRabbitMqIgnores() throws Exception {
        Channel channel = channel(1);
        quorum(channel, "lenient", Map.of("x-delivery-limit", "5", "x-consumer-timeout", "never"));
        quorum(channel, "lenient", Map.of("x-max-priority", 5));
        for (String tag : List.of("first", "second")) {
            channel.basicConsume("lenient", true, tag, false, true, null, new DefaultConsumer(channel));
        }

        assertThat(channel.consumerCount("lenient")).isEqualTo(2);
    }

    @Test
    void shouldCloseAPublisherWithoutConfirmsOnlyIfTheNodeHasNoRoom() throws Exception {
        Channel owner = channel(1);
        Channel publisher = channel(2);
        Map<String, Object> rejecting = Map.of("x-max-length", 5, "x-overflow", "reject-publish");
        String temporary = owner.queueDeclare("", false, true, false, rejecting).getQueue();
        for (String queue : List.of(temporary, durable(owner, "rejecting", rejecting))) {
            for (int i = 0; i < 7; i++) {
                publisher.basicPublish("", queue, null, new byte[1]);
            }
        }
        assertThat(publisher.messageCount("rejecting")).isEqualTo(5);
        owner.queuePurge(temporary);

        assertThat(errorOf(() -> {
                    for (int i = 0; i < 4; i++) {
                        publisher.basicPublish("", temporary, null, new byte[BODY_BYTES_MAX]);
                    }
                    publisher.messageCount("rejecting");
                }))
                .startsWith("506");
    }

    @Test
    void shouldRefuseAQuorumQueueWithoutANameOrWithAnArgumentOfClassicQueues() {
        assertThat(errorOf(() -> quorum(channel(1), "", Map.of()))).startsWith("406");
        assertThat(errorOf(() -> quorum(channel(1), "mixed", Map.of("x-max-priority", 5))))
                .contains("invalid arg 'x-max-priority'");
    }

    private static void requeue(Channel channel, String queue, int times) throws Exception {
        publish(channel, "", queue, withHeaders(Map.of("own", 1)), "poison".getBytes(UTF_8));
        BlockingQueue<Delivery> deliveries = consume(channel, queue, false);
        for (long returns = 0; returns < times; returns++) {
            Delivery delivery = next(deliveries);
            assertThat(delivery.getProperties().getHeaders().get("x-delivery-count"))
                    .isEqualTo(returns == 0 ? null : returns);
            channel.basicReject(delivery.getEnvelope().getDeliveryTag(), true);
        }
    }

    private static String quorum(Channel channel, String name, Map<String, Object> others) throws IOException {
        Map<String, Object> arguments = new HashMap<>(others);
        arguments.put("x-queue-type", "quorum");
        return durable(channel, name, arguments);
    }

    private static String durable(Channel channel, String name, Map<String, Object> arguments) throws IOException {
        return channel.queueDeclare(name, true, false, false, arguments).getQueue();
    }

    private static Map<String, Object> expiringInto(String queue) {
        return Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue);
    }

    private void publishDelayed(String queue, int delayMs, byte[] body) throws Exception {
        Channel channel = confirming(2);
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        channel.queueBind(queue, "later", queue);
        publish(channel, "later", queue, withHeaders(Map.of("x-delay", delayMs)), body);
    }

    private static void publish(Channel channel, String exchange, String key, BasicProperties properties, byte[] body)
            throws Exception {
        channel.basicPublish(exchange, key, properties, body);
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    private static BasicProperties withHeaders(Map<String, Object> headers) {
        return new BasicProperties.Builder().headers(headers).build();
    }

    private static byte[] largestBody() {
        byte[] body = new byte[BODY_BYTES_MAX];
        new Random(1).nextBytes(body);
        return body;
    }

    private static void assertNextBody(Channel channel, String queue, byte[] body) throws Exception {
        assertThat(Arrays.mismatch(next(consume(channel, queue, true)).getBody(), body))
                .isEqualTo(-1);
    }
}
