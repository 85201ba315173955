package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.errorOf;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.DeclareNamespaceRequest;
import io.holdfast.v1.DeleteNamespaceRequest;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.ExchangeServiceGrpc.ExchangeServiceBlockingStub;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.Record;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The ways of a published message: through exchanges, to other nodes, to subjects, and in transactions. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class PublishingIT {
    private static final String DIRECT_REPLY = "amq.rabbitmq.reply-to";

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    private final AmqpClients amqp = new AmqpClients();
    private final NatsClients nats = new NatsClients();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(
                3,
                List.of(
                        RunningCluster.AMQP,
                        RunningCluster.NATS,
                        "limits.node-in-flight=2MiB",
                        "limits.scheduled-size=1MiB"));
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        amqp.close();
        nats.close();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    private Channel channel(int node) throws Exception {
        return amqp.connect(cluster.amqpAddress(node)).createChannel();
    }

    private static String logged(Channel channel, String name, Map<String, Object> arguments) throws IOException {
        return channel.queueDeclare(name, true, false, false, arguments).getQueue();
    }

    /** A declaration waits only a second for a busy node. A node that does not know a name refreshes its metadata. */
    private static void awaitDeclarations(Channel channel) throws IOException {
        Channel asking = channel.getConnection().createChannel();
        assertThat(errorOf(() -> asking.exchangeDeclarePassive("missing"))).startsWith("404");
    }

    private Channel informed(int node) throws Exception {
        Channel channel = channel(node);
        awaitDeclarations(channel);
        return channel;
    }

    private static boolean confirmed(
            Channel channel, String exchange, String key, BasicProperties properties, String text) throws Exception {
        channel.confirmSelect();
        channel.basicPublish(exchange, key, properties, text.getBytes(UTF_8));
        return channel.waitForConfirms(PATIENCE.toMillis());
    }

    private static BasicProperties headers(Map<String, Object> headers) {
        return new BasicProperties.Builder().headers(headers).build();
    }

    private static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    private static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
            texts.add(new String(got.getBody(), UTF_8));
        }
        return texts;
    }

    @Test
    void shouldRouteByAllKeysAndHideTheBlindOnes() throws Exception {
        Channel owner = channel(1);
        String first = logged(owner, "copied", null);
        String second = owner.queueDeclare().getQueue();
        Channel publisher = informed(2);

        BasicProperties copies = headers(Map.of("CC", List.of(first), "BCC", List.of(second)));
        assertThat(confirmed(publisher, "", first, copies, "a")).isTrue();
        boolean isRouted = ExchangeServiceGrpc.newBlockingStub(cluster.channel(2))
                .publishToExchange(PublishToExchangeRequest.newBuilder()
                        .setRoutingKey(first)
                        .setBody(ByteString.copyFromUtf8("b"))
                        .build())
                .getRouted();

        assertThat(isRouted).isTrue();
        assertThat(drain(owner, first)).containsExactly("a", "b");
        assertThat(owner.basicGet(second, true).getProps().getHeaders()).containsOnlyKeys("CC");
        assertThat(errorOf(() -> confirmed(publisher, "", first, null, "x".repeat(17 << 20))))
                .startsWith("406")
                .contains("larger than configured max size");
    }

    @Test
    void shouldStoreCopiesThatExceedTheMemoryOfTheNode() throws Exception {
        Channel channel = channel(1);
        List<String> queues = List.of("wide-1", "wide-2", "wide-3", "wide-4");
        for (String queue : queues) {
            channel.queueBind(logged(channel, queue, null), "amq.fanout", "");
        }
        String large = "x".repeat(1_000_000);
        channel.confirmSelect();

        channel.basicPublish("amq.fanout", "", null, large.getBytes(UTF_8));
        assertThat(confirmed(channel, "amq.fanout", "", null, "small")).isTrue();

        for (String queue : queues) {
            assertThat(drain(channel, queue)).extracting(String::length).containsExactly(1_000_000, 5);
        }
    }

    @Test
    void shouldLetADeadLetterCircleOnlyWhileAClientRejectsIt() throws Exception {
        Channel channel = channel(1);
        String work =
                logged(channel, "work", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "wait"));
        String wait = logged(channel, "wait", Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "again"));
        channel.exchangeDeclare("again", "fanout");
        channel.queueBind(wait, "again", "");
        channel.queueBind(work, "again", "");
        awaitDeclarations(channel(2));
        awaitDeclarations(channel(3));
        BlockingQueue<Delivery> deliveries = consume(channel, work, false);

        confirmed(channel, "", work, null, "task");
        channel.basicReject(next(deliveries).getEnvelope().getDeliveryTag(), false);
        channel.basicReject(next(deliveries).getEnvelope().getDeliveryTag(), false);

        List<?> deaths = (List<?>) next(deliveries).getProperties().getHeaders().get("x-death");
        assertThat(deaths.stream().map(death -> (Map<?, ?>) death))
                .map(death -> death.get("queue") + " " + death.get("reason") + " " + death.get("count"))
                .containsExactly("wait expired 2", "work rejected 2");
    }

    @Test
    void shouldKeepNamespacesApartAndEndTheConnectionsOfADeletedOne() throws Exception {
        ExchangeServiceBlockingStub exchanges = ExchangeServiceGrpc.newBlockingStub(cluster.channel(1));
        exchanges.declareNamespace(
                DeclareNamespaceRequest.newBuilder().setName("tenant").build());
        Channel tenant = amqp.connect(cluster.amqpAddress(1), factory -> factory.setVirtualHost("tenant"))
                .createChannel();
        BlockingQueue<ShutdownSignalException> signals = new LinkedBlockingQueue<>();
        tenant.getConnection().addShutdownListener(signals::add);
        Channel root = channel(1);
        String queue = root.queueDeclare().getQueue();
        root.queueBind(queue, "amq.topic", "tenant.#");

        confirmed(tenant, "amq.topic", "tenant.news", null, "private");
        exchanges.deleteNamespace(
                DeleteNamespaceRequest.newBuilder().setName("tenant").build());

        assertThat(drain(root, queue)).isEmpty();
        assertThat(AmqpClients.describe(next(signals))).startsWith("320").contains("'tenant' was deleted");
    }

    @Test
    void shouldFillAQueueToItsLimitAndSendTheRestToItsExchange() throws Exception {
        Channel channel = channel(1);
        String spilled = channel.queueDeclare().getQueue();
        String queue = logged(
                channel,
                "short",
                Map.of(
                        "x-max-length",
                        2,
                        "x-overflow",
                        "reject-publish-dlx",
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        spilled));
        channel.confirmSelect();

        for (int i = 0; i < 5; i++) {
            channel.basicPublish("", queue, null, ("" + i).getBytes(UTF_8));
        }

        assertThat(channel.waitForConfirms(PATIENCE.toMillis())).isFalse();
        assertThat(drain(channel, queue)).containsExactly("0", "1");
        Delivery letter = next(consume(channel, spilled, true));
        assertThat(text(letter)).isEqualTo("2");
        assertThat(letter.getProperties().getHeaders().get("x-first-death-reason"))
                .hasToString("maxlen");
    }

    @Test
    void shouldDelayAMessageForBothKindsOfQueue() throws Exception {
        Channel owner = channel(1);
        owner.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        List<String> queues =
                List.of(logged(owner, "delayed", null), owner.queueDeclare().getQueue());
        for (String queue : queues) {
            owner.queueBind(queue, "later", "");
        }
        Channel publisher = informed(2);
        long sentNanos = System.nanoTime();

        confirmed(publisher, "later", "", headers(Map.of("x-delay", 3_600_000)), "in an hour");
        confirmed(publisher, "later", "", headers(Map.of("x-delay", 500)), "soon");

        for (String queue : queues) {
            Delivery delivery = next(consume(owner, queue, true));
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos))
                    .isGreaterThan(400);
            assertThat(text(delivery)).isEqualTo("soon");
            assertThat(delivery.getProperties().getHeaders()).containsEntry("x-delay", -500);
        }
    }

    @Test
    void shouldTakeADirectReplyToAnotherNode() throws Exception {
        Channel server = channel(1);
        String queue = server.queueDeclare().getQueue();
        BlockingQueue<Delivery> requests = consume(server, queue, true);
        BasicProperties asking =
                new BasicProperties.Builder().replyTo(DIRECT_REPLY).build();
        Channel deaf = informed(2);
        assertThat(errorOf(() -> confirmed(deaf, "", queue, asking, "lost"))).startsWith("406");
        Channel caller = channel(2);
        BlockingQueue<Delivery> replies = consume(caller, DIRECT_REPLY, true);

        confirmed(caller, "", queue, asking, "question");
        String address = next(requests).getProperties().getReplyTo();
        RunningCluster.await("the address to be known", PATIENCE, () -> exists(address));
        server.basicPublish("", address, headers(Map.of("n", 7)), "answer".getBytes(UTF_8));

        Delivery reply = next(replies);
        assertThat(text(reply)).isEqualTo("answer");
        assertThat(reply.getProperties().getHeaders()).isEqualTo(Map.of("n", 7));
        caller.close();
        RunningCluster.await("the address to be gone", PATIENCE, () -> !exists(address));
    }

    private boolean exists(String queue) {
        try (AmqpClients own = new AmqpClients()) {
            return own.connect(cluster.amqpAddress(1))
                            .createChannel()
                            .queueDeclarePassive(queue)
                            .getConsumerCount()
                    == 1;
        } catch (Exception notFound) {
            return false;
        }
    }

    @Test
    void shouldPassEachMessageOnceBetweenSubjectsAndQueues() throws Exception {
        client.topics()
                .create(
                        "shop",
                        TopicConfig.builder().partitions(1).subjects("shop.>").build());
        cluster.leaderOf(client, "shop", 0);
        Channel owner = channel(1);
        String home = logged(owner, "shop", null);
        String bound = logged(owner, "shop.new", null);
        String unbound = logged(owner, "news", null);
        for (String queue : List.of(home, bound)) {
            owner.queueBind(queue, "amq.topic", "shop.#");
        }
        Channel publisher = informed(2);
        awaitDeclarations(channel(3));
        Connection subjects = nats.connect(cluster.natsAddress(2));
        Subscription heard = subjects.subscribe("shop.*");
        subjects.flush(PATIENCE);
        BlockingQueue<Delivery> deliveries = consume(owner, bound, true);

        confirmed(publisher, "amq.topic", unbound, null, "for no queue");
        confirmed(publisher, "amq.topic", "shop.new", null, "amqp");
        subjects.publish("shop.new", "nats".getBytes(UTF_8));
        List<String> got = new ArrayList<>(List.of(text(next(deliveries)), text(next(deliveries))));
        subjects.flush(PATIENCE);
        LogServiceGrpc.newBlockingStub(cluster.channel(3))
                .publish(PublishRequest.newBuilder()
                        .setTopic("shop")
                        .addRecords(Record.newBuilder().setSubject("shop.new").setValue(ByteString.copyFromUtf8("log")))
                        .build());
        got.add(text(next(deliveries)));

        assertThat(got).containsExactly("amqp", "nats", "log");
        assertThat(drain(owner, home)).isEqualTo(got);
        assertThat(drain(owner, unbound)).isEmpty();
        assertThat(deliveries).isEmpty();
        assertThat(NatsClients.next(heard).getData()).asString(UTF_8).isEqualTo("amqp");
        assertThat(NatsClients.next(heard).getData()).asString(UTF_8).isEqualTo("nats");
    }

    @Test
    void shouldKeepTheSizeLimitOfAQueueForSubjectsAndHiddenKeys() throws Exception {
        Channel owner = channel(1);
        String queue = logged(owner, "slim", Map.of("x-dead-letter-exchange", ""));
        client.topics().update(queue, config -> config.maxMessageBytes(1_000));
        owner.queueBind(queue, "amq.topic", "slender.*"); // so the node knows the earlier limit too
        Connection subjects = nats.connect(cluster.natsAddress(1));

        subjects.publish("slender.x", new byte[2_000]);
        subjects.publish("slender.x", "fits".getBytes(UTF_8));

        assertThat(text(next(consume(owner, queue, true)))).isEqualTo("fits");
        assertThat(nats.nextError()).contains("send a smaller message");
        BasicProperties hidden = headers(Map.of("BCC", Collections.nCopies(10, "k".repeat(200))));
        assertThat(errorOf(() -> confirmed(owner, "", queue, hidden, "x")))
                .contains("max_message_bytes of topic 'slim'");
    }

    @Test
    void shouldAnswerARequestOfNatsFromAQueue() throws Exception {
        Channel worker = channel(1);
        String queue = worker.queueDeclare().getQueue();
        worker.queueBind(queue, "amq.topic", "ask.*");
        Connection caller = nats.connect(cluster.natsAddress(1));
        Subscription replies = caller.subscribe(caller.createInbox());

        caller.publish("ask.time", replies.getSubject(), null);
        Delivery request = next(consume(worker, queue, true));
        worker.basicPublish("", request.getProperties().getReplyTo(), null, "noon".getBytes(UTF_8));

        assertThat(request.getEnvelope().getRoutingKey()).isEqualTo("ask.time");
        assertThat(NatsClients.next(replies).getData()).asString(UTF_8).isEqualTo("noon");
    }

    @Test
    void shouldCommitToAllQueuesOrToNone() throws Exception {
        Channel owner = channel(1);
        String in = logged(owner, "tx-in", null);
        String out = logged(owner, "tx-out", null);
        String full = logged(owner, "tx-full", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        String temporary = owner.queueDeclare().getQueue();
        owner.exchangeDeclare("tx-later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        owner.queueBind(out, "tx-later", "");
        confirmed(owner, "", in, null, "task");
        confirmed(owner, "", full, null, "first");
        BasicProperties toAll = headers(Map.of("CC", List.of(full, temporary)));
        Channel failing = informed(2);
        failing.txSelect();
        failing.basicAck(failing.basicGet(in, false).getEnvelope().getDeliveryTag(), false);
        failing.basicPublish("", out, toAll, "refused".getBytes(UTF_8));
        assertThat(errorOf(failing::txCommit)).startsWith("406");
        assertThat(drain(owner, full)).containsExactly("first");
        Channel worker = channel(2);
        worker.txSelect();
        String large = "x".repeat(300_000);

        worker.basicAck(next(consume(worker, in, false)).getEnvelope().getDeliveryTag(), false);
        worker.basicPublish("", out, toAll, "result".getBytes(UTF_8));
        for (int i = 0; i < 3; i++) {
            worker.basicPublish("", out, null, large.getBytes(UTF_8));
        }
        worker.basicPublish("tx-later", "", headers(Map.of("x-delay", 1)), "delayed".getBytes(UTF_8));
        worker.txCommit();
        worker.close();

        BlockingQueue<Delivery> results = consume(owner, out, true);
        for (String expected : List.of("result", large, large, large, "delayed")) {
            assertThat(text(next(results))).isEqualTo(expected);
        }
        assertThat(text(next(consume(owner, full, true)))).isEqualTo("result");
        assertThat(drain(owner, temporary)).containsExactly("result");
        assertThat(drain(owner, in)).isEmpty();
    }

    @Test
    void shouldDeliverNoDelayedCopyOfACommitThatFails() throws Exception {
        Channel owner = channel(1);
        owner.exchangeDeclare("tx-delays", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        for (String queue : List.of("tx-roomy", "tx-crowded")) {
            owner.queueBind(logged(owner, queue, null), "tx-delays", queue);
        }
        for (int i = 0; i < 2; i++) {
            confirmed(owner, "tx-delays", "tx-crowded", headers(Map.of("x-delay", 3_600_000)), "x".repeat(600_000));
        }
        BasicProperties soon = headers(Map.of("x-delay", 1));
        Channel failing = informed(2);
        failing.txSelect();

        failing.basicPublish("tx-delays", "tx-roomy", soon, "rolled back".getBytes(UTF_8));
        failing.basicPublish("tx-delays", "tx-crowded", soon, "refused".getBytes(UTF_8));

        assertThat(errorOf(failing::txCommit)).startsWith("406");
        confirmed(owner, "tx-delays", "tx-roomy", soon, "later");
        assertThat(text(next(consume(owner, "tx-roomy", true)))).isEqualTo("later");
    }

    @Test
    void shouldRefuseACommitOfTooManyCopiesHoweverSmallTheyAre() throws Exception {
        Channel owner = channel(1);
        owner.exchangeDeclare("tx-wide", "fanout");
        List<String> queues = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            queues.add(owner.queueDeclare().getQueue());
            owner.queueBind(queues.get(i), "tx-wide", "");
        }
        Channel publisher = channel(1);
        publisher.txSelect();

        for (int i = 0; i < 3000; i++) {
            publisher.basicPublish("tx-wide", "", null, new byte[0]);
        }

        assertThat(errorOf(publisher::txCommit)).startsWith("406").contains("limits.node-in-flight");
        assertThat(owner.messageCount(queues.get(0))).isZero();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldStoreEachMessageOnceAndInOrderWhileTheLeaderStops() throws Exception {
        String queue = logged(channel(1), "steady", null);
        int leader = cluster.leaderOf(client, queue, 0);
        Channel publisher = informed(leader % 3 + 1);
        publisher.confirmSelect();
        List<String> sent = new ArrayList<>();
        Thread stopping = new Thread(() -> cluster.stop(leader));

        stopping.start();
        do {
            for (int i = 0; i < 50; i++) {
                sent.add("" + sent.size());
                publisher.basicPublish(
                        "", queue, null, sent.get(sent.size() - 1).getBytes(UTF_8));
            }
            publisher.waitForConfirmsOrDie(PATIENCE.toMillis());
        } while (stopping.isAlive() && sent.size() < 20_000);
        stopping.join();
        sent.add("last");
        confirmed(publisher, "", queue, null, "last");

        BlockingQueue<Delivery> deliveries = consume(publisher, queue, true);
        for (String expected : sent) {
            assertThat(text(next(deliveries))).isEqualTo(expected);
        }
    }
}
