package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.Return;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Time to live, length limits, dead-letter exchanges and priorities of durable queues, with RabbitMQ's Java client. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AmqpBacklogIT extends AmqpCluster {
    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    /** Its dead letters go to a queue whose name ends with "-dead". */
    private static void declareWithDead(Channel channel, String queue, Map<String, Object> arguments)
            throws IOException {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putAll(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue + "-dead"));
        channel.queueDeclare(queue + "-dead", true, false, false, null);
        channel.queueDeclare(queue, true, false, false, all);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    /** Returns whether all were accepted. */
    private static boolean publish(Channel channel, String queue, List<String> texts) throws Exception {
        for (String text : texts) {
            channel.basicPublish("", queue, null, text.getBytes(UTF_8));
        }
        return channel.waitForConfirms(PATIENCE.toMillis());
    }

    private static List<String> getAll(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
            texts.add(new String(got.getBody(), UTF_8));
        }
        return texts;
    }

    /** The text and the reason. */
    private static String death(Delivery letter) {
        return new String(letter.getBody(), UTF_8) + " "
                + letter.getProperties().getHeaders().get("x-first-death-reason");
    }

    @Test
    void shouldSendEachKindOfDeadLetterToTheExchangeAndCreateNoTopic() throws Exception {
        Channel channel = confirming(1);
        declareWithDead(channel, "kinds", Map.of("x-max-length", 2, "x-delivery-limit", 1));
        BlockingQueue<Delivery> dead = consume(confirming(2), "kinds-dead", true);

        publish(channel, "kinds", List.of("a", "b", "c"));
        assertThat(channel.messageCount("kinds")).isEqualTo(2);
        assertThat(death(next(dead))).isEqualTo("a maxlen");
        channel.basicReject(channel.basicGet("kinds", false).getEnvelope().getDeliveryTag(), false);
        assertThat(death(next(dead))).isEqualTo("b rejected");
        for (int i = 0; i < 2; i++) {
            channel.basicReject(channel.basicGet("kinds", false).getEnvelope().getDeliveryTag(), true);
        }
        assertThat(death(next(dead))).isEqualTo("c delivery_limit");
        channel.basicPublish(
                "", "kinds", new AMQP.BasicProperties.Builder().expiration("50").build(), "d".getBytes(UTF_8));

        assertThat(death(next(dead))).isEqualTo("d expired");
        assertThat(client.topics().list()).extracting(Topic::name).noneMatch(name -> name.matches("kinds.*dlq.*"));
    }

    @Test
    void shouldKeepTheMessagesThatTheExchangeRoutesNowhere() throws Exception {
        Channel channel = confirming(2);
        channel.queueDeclare("lost", true, false, false, Map.of("x-dead-letter-exchange", "none", "x-max-length", 1));
        for (int i = 0; i < 3; i++) {
            publish(channel, "lost", List.of("dropped", "rejected " + i));
            channel.basicReject(channel.basicGet("lost", false).getEnvelope().getDeliveryTag(), false);
        }

        awaitFloor("lost", 6);

        assertThat(client.deadLetters("lost", "declared").list())
                .extracting(letter -> new String(letter.record().value(), UTF_8))
                .containsExactly("dropped", "rejected 0", "dropped", "rejected 1", "dropped", "rejected 2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendADeadLetterThatItsHistoryMakesLargerThanAMessageMayBe(boolean isLogged) throws Exception {
        Channel channel = confirming(1);
        String queue = "largest-" + isLogged;
        channel.queueDeclare(queue + "-dead", true, false, false, null);
        channel.queueDeclare(
                queue,
                isLogged,
                !isLogged,
                false,
                Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue + "-dead"));
        byte[] body = new byte[(1 << 20) - 50];

        channel.basicPublish("", queue, null, body);
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());

        assertThat(next(consume(channel, queue + "-dead", true)).getBody()).hasSameSizeAs(body);
    }

    @Test
    void shouldKeepAnExpiredMessageThatIsTooLargeForTheQueueOfDeadLetters() throws Exception {
        Channel channel = confirming(2);
        channel.queueDeclare("narrow-dead", true, false, false, null);
        client.topics().update("narrow-dead", config -> config.maxMessageBytes(1_000));
        declareWithDead(channel, "narrow", Map.of("x-message-ttl", 0));
        for (int node = 1; node <= 3; node++) {
            channel(node).queueDeclarePassive("narrow"); // so it knows the earlier limit too
        }

        publish(channel, "narrow", List.of("x".repeat(100_000), "small"));

        assertThat(death(next(consume(channel, "narrow-dead", true)))).isEqualTo("small expired");
        awaitFloor("narrow", 2);
        assertThat(client.deadLetters("narrow", "declared").list())
                .extracting(letter -> letter.record().value().length)
                .containsExactly(100_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRouteADeadLetterByKeysThatNoConsumerSees(boolean isLogged) throws Exception {
        Channel channel = confirming(3);
        String queue = "blind-" + isLogged;
        String hidden = channel.queueDeclare().getQueue();
        channel.queueDeclare(queue, isLogged, !isLogged, false, Map.of("x-dead-letter-exchange", ""));
        channel.queueBind(queue, "amq.direct", "to-" + queue);
        AMQP.BasicProperties blind = new AMQP.BasicProperties.Builder()
                .headers(Map.of("BCC", List.of(hidden)))
                .build();
        channel.basicPublish("amq.direct", "to-" + queue, blind, new byte[1]);

        Delivery first = next(consume(channel, queue, false));
        channel.basicReject(first.getEnvelope().getDeliveryTag(), false);

        assertThat(first.getProperties().getHeaders()).isNullOrEmpty();
        assertThat(next(consume(channel, hidden, true)).getProperties().getHeaders())
                .containsKey("x-death")
                .asString()
                .doesNotContain(hidden);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReturnAMessageThatArrivesWhileItsEmptyQueueIsDeleted(boolean isLogged) throws Exception {
        Connection deleter = channel(1).getConnection();
        Channel publisher = confirming(2);
        BlockingQueue<Return> returned = new LinkedBlockingQueue<>();
        publisher.addReturnListener(returned::add);
        for (int round = 0; round < 30; round++) {
            Channel channel = deleter.createChannel();
            String queue = "raced-" + isLogged + round;
            channel.queueDeclare(queue, isLogged, false, !isLogged, null);
            publish(publisher, queue, List.of("opens the way"));
            channel.queuePurge(queue);

            CompletableFuture<Command> deletion = channel.asyncCompletableRpc(
                    new AMQP.Queue.Delete.Builder().queue(queue).ifEmpty().build());
            channel.addShutdownListener(deletion::completeExceptionally);
            LockSupport.parkNanos(round * 200_000L);
            publisher.basicPublish("", queue, true, null, new byte[1]);
            publisher.waitForConfirmsOrDie(PATIENCE.toMillis());

            if (deletion.handle((ok, notEmpty) -> notEmpty == null).join()) {
                assertThat(returned.poll()).as("the return in round " + round).isNotNull();
            } else {
                assertThat(deleter.createChannel().queueDelete(queue).getMessageCount())
                        .isOne();
            }
        }
    }

    @Test
    void shouldRefuseExactlyWhatDoesNotFitOfABurst() throws Exception {
        Channel channel = confirming(3);
        declareWithDead(channel, "full", Map.of("x-max-length", 7, "x-overflow", "reject-publish-dlx"));

        assertThat(publish(channel, "full", numbers(0, 20))).isFalse();

        assertThat(getAll(channel, "full")).isEqualTo(numbers(0, 7));
        BlockingQueue<Delivery> dead = consume(channel, "full-dead", true);
        for (String text : numbers(7, 20)) {
            assertThat(death(next(dead))).isEqualTo(text + " maxlen");
        }
    }

    /** Whether a waiting consumer gets a message in time depends on the machine; BacklogSweepTest has that case. */
    @Test
    void shouldKeepNoMessageWithATimeToLiveOfZero() throws Exception {
        Channel channel = confirming(1);
        channel.queueDeclare("zero", true, false, false, Map.of("x-message-ttl", 0));

        publish(channel, "zero", numbers(0, 3));

        assertThat(channel.messageCount("zero")).isZero();
        assertThat(getAll(channel, "zero")).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldLoseNoDelayedMessageWhenTheLeaderStops() throws Exception {
        declareWithDead(confirming(1), "delay", Map.of("x-message-ttl", 2000));
        int leader = cluster.leaderOf(client, "delay", 0);
        Channel channel = confirming(1 + leader % 3);
        List<String> texts = numbers(0, 8000);
        assertThat(publish(channel, "delay", texts)).isTrue();
        BlockingQueue<Delivery> dead = consume(channel, "delay-dead", false);
        Set<String> arrived = new HashSet<>(Set.of(new String(next(dead).getBody(), UTF_8)));

        cluster.stop(leader);

        while (arrived.size() < texts.size()) {
            arrived.add(new String(next(dead).getBody(), UTF_8));
        }
        assertThat(arrived).isEqualTo(Set.copyOf(texts));
    }

    private static void awaitFloor(String queue, long floor) {
        RunningCluster.await(
                "the dead letters",
                PATIENCE,
                () -> client.queueGroups().describe(queue, "declared").partitions().stream()
                        .allMatch(partition -> partition.error() == null && partition.floor() == floor));
    }
}
