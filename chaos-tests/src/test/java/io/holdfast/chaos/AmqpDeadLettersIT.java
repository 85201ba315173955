package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.RouteServiceGrpc;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each dead letter arrives somewhere, also if its queue ends first, or its next queue does not take it. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AmqpDeadLettersIT extends AmqpCluster {
    private static final Map<String, Object> AT_ONCE = Map.of("x-message-ttl", 0);
    private static final Map<String, Object> ONE_PLACE = Map.of("x-max-length", 1, "x-overflow", "reject-publish");
    private static final Map<String, Object> AT_LEAST_ONCE = Map.of(
            "x-message-ttl",
            0,
            "x-queue-type",
            "quorum",
            "x-overflow",
            "reject-publish",
            "x-dead-letter-strategy",
            "at-least-once");

    @BeforeAll
    static void start() throws IOException {
        shareWith();
    }

    private static String declare(Channel channel, String queue, Map<String, Object> arguments) throws IOException {
        return channel.queueDeclare(queue, true, false, false, arguments).getQueue();
    }

    private static Map<String, Object> to(String target, Map<String, Object> arguments) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putAll(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", target));
        return all;
    }

    private static List<String> publish(Channel channel, String queue, int count) throws Exception {
        List<String> texts =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        for (String text : texts) {
            channel.basicPublish("", queue, null, text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        return texts;
    }

    private static void assertArrival(Channel channel, String queue, List<String> texts) throws Exception {
        BlockingQueue<Delivery> deliveries = consume(channel, queue, true);
        Set<String> arrived = new HashSet<>();
        while (arrived.size() < texts.size()) {
            arrived.add(new String(next(deliveries).getBody(), UTF_8));
        }
        assertThat(arrived).isEqualTo(Set.copyOf(texts));
    }

    private static List<String> drainingTopics(int node) {
        return RouteServiceGrpc.newBlockingStub(cluster.channel(node))
                .getRoutes(GetRoutesRequest.getDefaultInstance())
                .getRoutesList()
                .stream()
                .map(route -> route.getPartition().getTopic())
                .filter(name -> name.startsWith("__holdfast-deleted-"))
                .toList();
    }

    private static void awaitDrained(int node) {
        RunningCluster.await(
                "the data of deleted queues to go",
                PATIENCE,
                () -> drainingTopics(node).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue", "topic"})
    void shouldSendAllThatWasDueAtTheDeletionOf(String what) throws Exception {
        Channel channel = confirming(1);
        String target = declare(channel, what + "-target", null);
        String queue = declare(channel, what + "-source", to(target, AT_ONCE));
        List<String> texts = publish(channel, queue, 7_000);

        if (what.equals("queue")) {
            channel.queueDelete(queue);
        } else {
            client.topics().delete(queue);
        }

        assertThat(channel.queueDeclare(queue, true, false, false, null).getMessageCount())
                .isZero();
        assertArrival(channel, target, texts);
        awaitDrained(1);
    }

    @Test
    void shouldSendWhatTheLastConsumerRejectedAndNothingElse() throws Exception {
        Channel channel = confirming(1);
        String target = declare(channel, "left-target", null);
        channel.queueDeclare("left", true, false, true, to(target, Map.of("x-message-ttl", 3_600_000)));
        publish(channel, "left", 201);
        Channel worker = channel(2);
        BlockingQueue<Delivery> deliveries = consume(worker, "left", false);

        for (int i = 0; i < 200; i++) {
            worker.basicReject(next(deliveries).getEnvelope().getDeliveryTag(), false);
        }
        worker.close();

        RunningCluster.await(
                "the queue to end", PATIENCE, () -> client.topics().list("left").size() == 1);
        awaitDrained(2);
        awaitRecords(target, 200);
    }

    @Test
    void shouldKeepTheLettersOfADeletedGroupUntilItsChosenTopicHasRoom() throws Exception {
        Channel channel = confirming(2);
        String target = declare(channel, "chosen", ONE_PLACE);
        String queue = declare(channel, "choosing", null);
        client.queueGroups().update(queue, "declared", config -> config.deadLetterTopic(target));
        List<String> texts = publish(channel, queue, 3);
        for (int i = 0; i < texts.size(); i++) {
            channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        }
        assertThat(channel.messageCount(queue)).isZero();

        client.queueGroups().delete(queue, "declared");
        client.topics().delete(queue);

        assertArrival(channel, target, texts);
        awaitDrained(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "full", "cycle"})
    void shouldKeepALetterThatNoQueueTakesBeyondTheEndOfItsQueue(String why) throws Exception {
        Channel channel = confirming(3);
        String queue = "for-" + why;
        if (why.equals("full")) {
            publish(channel, declare(channel, why, ONE_PLACE), 1);
        }
        declare(channel, queue, to(why.equals("cycle") ? queue : why, AT_ONCE));
        publish(channel, queue, 2);
        awaitRecords(queue + ".declared.dlq", 2);

        channel.queueDelete(queue);

        awaitDrained(3);
        assertThat(client.deadLetters(queue, "declared").list()).hasSize(2);
        assertThat(client.topics().get(queue + ".declared.dlq").config().retainBytes())
                .isZero();
    }

    @Test
    void shouldLimitTheTopicOfMessagesThatAreRejectedToDiscardThem() throws Exception {
        Channel channel = confirming(1);
        publish(channel, declare(channel, "discarding", null), 1);

        channel.basicReject(channel.basicGet("discarding", false).getEnvelope().getDeliveryTag(), false);

        awaitRecords("discarding.declared.dlq", 1);
        TopicConfig config = client.topics().get("discarding.declared.dlq").config();
        assertThat(config.retainFor()).hasDays(7);
        assertThat(config.retainBytes()).isEqualTo(1L << 30);
    }

    @Test
    void shouldKeepTheLettersOfATemporaryQueueThatNoQueueTakes() throws Exception {
        Channel channel = confirming(2);
        String queue = channel.queueDeclare("", false, true, true, to("missing", AT_ONCE))
                .getQueue();

        List<String> texts = publish(channel, queue, 3);
        channel.getConnection().close();

        awaitRecords("amq.temporary.declared.dlq", 3);
        assertThat(client.deadLetters("amq.temporary", "declared").list())
                .extracting(letter -> new String(letter.record().value(), UTF_8))
                .containsExactlyInAnyOrderElementsOf(texts);
    }

    @Test
    void shouldRepeatALetterOnlyForTheQueueThatIsFull() throws Exception {
        Channel channel = confirming(1);
        channel.queueBind(declare(channel, "tight", ONE_PLACE), "amq.fanout", "");
        channel.queueBind(declare(channel, "roomy", null), "amq.fanout", "");
        Map<String, Object> arguments = new HashMap<>(AT_LEAST_ONCE);
        arguments.put("x-dead-letter-exchange", "amq.fanout");

        List<String> texts = publish(channel, declare(channel, "fanning", arguments), 3);
        awaitRecords("roomy", 3);

        assertArrival(channel, "tight", texts);
        assertThat(channel.messageCount("roomy")).isEqualTo(3);
    }

    @Test
    void shouldLetOtherLettersPassOneThatWaitsForItsQueue() throws Exception {
        Channel channel = confirming(2);
        Map<String, Object> arguments = new HashMap<>(AT_LEAST_ONCE);
        arguments.put("x-dead-letter-exchange", "amq.direct");
        String queue = declare(channel, "passing", arguments);
        channel.queueBind(queue, "amq.match", "");
        channel.queueBind(declare(channel, "early", null), "amq.direct", queue);

        channel.basicPublish("amq.match", "late", null, "waits".getBytes(UTF_8));
        assertArrival(channel, "early", publish(channel, queue, 600));
        channel.queueBind(declare(channel, "late", null), "amq.direct", "late");

        assertArrival(channel, "late", List.of("waits"));
    }

    @Test
    void shouldSeeNoCycleInTheHistoryThatAClientSends() throws Exception {
        Channel channel = confirming(3);
        String work = channel.queueDeclare().getQueue();
        String first =
                declare(channel, "first-delay", to(declare(channel, "second-delay", to(work, AT_ONCE)), AT_ONCE));
        BlockingQueue<Delivery> jobs = consume(channel, work, true);
        publish(channel, first, 1);

        channel.basicPublish("", first, next(jobs).getProperties(), "again".getBytes(UTF_8));

        assertThat(next(jobs).getBody()).asString(UTF_8).isEqualTo("again");
    }

    @Test
    void shouldLetAnOperatorGiveUpTheLettersOfADeletedQueue() throws Exception {
        Channel channel = confirming(1);
        publish(channel, declare(channel, "stuck", to(declare(channel, "unread", ONE_PLACE), AT_LEAST_ONCE)), 2);
        channel.queueDelete("stuck");
        assertThat(drainingTopics(1)).hasSize(1);

        client.topics().delete(drainingTopics(1).get(0));

        awaitDrained(1);
    }

    @Test
    void shouldSendEachMessageOfABurstThatAFullQueueRejects() throws Exception {
        Channel channel = channel(2);
        String target = declare(channel, "spill", null);
        declare(channel, "closed", to(target, Map.of("x-max-length", 0, "x-overflow", "reject-publish-dlx")));

        for (int i = 0; i < 400; i++) {
            channel.basicPublish("", "closed", null, new byte[200_000]);
        }

        awaitRecords(target, 400);
    }

    @Test
    void shouldKeepTheWaitingLettersOfADeletedNamespace() throws Exception {
        client.exchanges().declareNamespace("gone");
        Channel channel = amqp.connect(cluster.amqpAddress(1), factory -> factory.setVirtualHost("gone"))
                .createChannel();
        channel.confirmSelect();
        publish(channel, declare(channel, "delay", to("missing", AT_LEAST_ONCE)), 2);

        client.exchanges().deleteNamespace("gone");

        awaitRecords("_ns.gone.delay.declared.dlq", 2);
        awaitDrained(1);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldSendTheLettersOfADeletedQueueFromItsNextLeader() throws Exception {
        Channel before = confirming(1);
        String target = declare(before, "slow", ONE_PLACE);
        List<String> texts = publish(before, declare(before, "orphan", to(target, AT_LEAST_ONCE)), 3);
        int leader = cluster.leaderOf(client, "orphan", 0);
        before.queueDelete("orphan");

        cluster.stop(leader);

        assertArrival(channel(1 + leader % 3), target, texts);
        awaitDrained(1 + leader % 3);
    }
}
