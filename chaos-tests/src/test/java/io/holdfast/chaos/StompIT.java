package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.holdfast.chaos.StompWire.Frame;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.DeclareNamespaceRequest;
import io.holdfast.v1.DeleteNamespaceRequest;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** STOMP clients with connections to different nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class StompIT {
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    private final List<StompWire> wires = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.STOMP, RunningCluster.NATS, RunningCluster.AMQP));
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (StompWire wire : wires) {
            wire.close();
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    private StompWire connect(int node, String... headers) throws IOException {
        StompWire wire = StompWire.connected(cluster.stompAddress(node), headers);
        wires.add(wire);
        return wire;
    }

    private static List<String> bodies(StompWire wire, int count) {
        return Stream.generate(wire::next).limit(count).map(Frame::body).toList();
    }

    @Test
    void shouldKeepMessagesUntilTheyAreAcknowledged() throws IOException {
        String queue = "destination:/queue/orders";
        String large = "x".repeat(200_000);
        StompWire producer = connect(1, "host:localhost", "login:guest", "passcode:guest");
        producer.write("SEND", "a\0ÿ", queue, "content-length:3", "persistent:true", "priority:4", "k\\c:v\\n");
        producer.write("SEND", large, queue);
        producer.confirmed("SEND", "c", queue);

        StompWire first = connect(2);
        first.confirmed("SUBSCRIBE", "", "id:1", queue, "ack:client-individual", "prefetch-count:1");
        Frame a = first.next();
        assertThat(a.body()).isEqualTo("a\0ÿ");
        assertThat(a.headers())
                .containsAllEntriesOf(Map.of(
                        "destination", "/queue/orders",
                        "persistent", "true",
                        "priority", "4",
                        "k\\c", "v\\n",
                        "redelivered", "false"));
        first.write("NACK", "", "id:" + a.header("ack"));
        Frame again = first.next();
        assertThat(List.of(again.body(), again.header("redelivered"))).containsExactly(a.body(), "true");
        first.write("ACK", "", "id:" + again.header("ack"));
        assertThat(first.next().body()).isEqualTo(large);
        first.confirmed("DISCONNECT", "");

        StompWire second = connect(3);
        second.confirmed("SUBSCRIBE", "", "id:1", "destination:/amq/queue/orders");
        assertThat(bodies(second, 2)).containsExactly(large, "c");
        assertThat(cluster.metric(1, "holdfast_stomp_messages_in_total")).isGreaterThanOrEqualTo(3);
    }

    @Test
    void shouldStoreWhatAClientSendsRightBeforeItCloses() throws IOException {
        try (StompWire hasty = StompWire.connected(cluster.stompAddress(1))) {
            hasty.write("SEND", "a", "destination:/queue/hasty");
            hasty.write("SEND", "b", "destination:/queue/hasty");
        }

        StompWire consumer = connect(2);
        consumer.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/hasty");
        assertThat(bodies(consumer, 2)).containsExactly("a", "b");
    }

    @Test
    void shouldCommitMessagesAndAcknowledgementsTogether() throws IOException {
        StompWire worker = connect(1);
        worker.confirmed("SEND", "order", "destination:/queue/in");
        worker.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/in", "ack:client");
        String ack = "id:" + worker.next().header("ack");
        for (String end : List.of("ABORT", "COMMIT")) {
            worker.write("BEGIN", "", "transaction:t");
            worker.write("SEND", end, "destination:/queue/out", "transaction:t");
            worker.write("ACK", "", ack, "transaction:t");
            worker.confirmed(end, "", "transaction:t");
        }
        worker.confirmed("DISCONNECT", "");

        StompWire reader = connect(2);
        reader.confirmed("SUBSCRIBE", "", "id:out", "destination:/queue/out");
        assertThat(reader.next().body()).isEqualTo("COMMIT");
        reader.confirmed("SEND", "later", "destination:/queue/in");
        reader.confirmed("SUBSCRIBE", "", "id:in", "destination:/queue/in");
        assertThat(reader.next().body()).isEqualTo("later");
    }

    @Test
    void shouldShareTopicsWithNats() throws Exception {
        StompWire stomp = connect(1);
        stomp.confirmed("SUBSCRIBE", "", "id:1", "destination:/topic/prices.>");
        try (NatsClients nats = new NatsClients()) {
            Connection other = nats.connect(cluster.natsAddress(1));
            Subscription prices = other.subscribe("prices.eu.*");
            other.publish("prices.us.oil", "70".getBytes(UTF_8));
            other.flush(PATIENCE);
            assertThat(stomp.next())
                    .returns("70", Frame::body)
                    .returns("/topic/prices.us.oil", frame -> frame.header("destination"));

            stomp.confirmed("SEND", "30", "destination:/topic/prices.eu.gas");

            assertThat(NatsClients.next(prices).getData()).asString(UTF_8).isEqualTo("30");
            assertThat(stomp.next().body()).isEqualTo("30");
        }
    }

    @Test
    void shouldKeepDurableSubscriptionsInBothStyles() throws IOException {
        List<String[]> styles = List.of(
                new String[] {"id:a", "destination:/topic/news", "durable:true", "auto-delete:false"},
                new String[] {"id:b", "destination:/topic/news", "activemq.subscriptionName:all"});
        StompWire before = connect(1, "client-id:reader");
        styles.forEach(headers -> before.confirmed("SUBSCRIBE", "", headers));
        before.confirmed("DISCONNECT", "");
        StompWire publisher = connect(2);
        publisher.confirmed("SEND", "missed", "destination:/topic/news");

        StompWire after = connect(3, "client-id:reader");
        for (String[] headers : styles) {
            after.confirmed("SUBSCRIBE", "", headers);
            assertThat(after.next().body()).isEqualTo("missed");
            after.confirmed("UNSUBSCRIBE", "", headers);
        }
        publisher.confirmed("SEND", "unwanted", "destination:/topic/news");
        styles.forEach(headers -> after.confirmed("SUBSCRIBE", "", headers));
        publisher.confirmed("SEND", "new", "destination:/topic/news");
        assertThat(bodies(after, 2)).containsExactly("new", "new");
    }

    @Test
    void shouldTakeRepliesToTemporaryQueues() throws IOException {
        StompWire service = connect(1);
        service.confirmed("SUBSCRIBE", "", "id:1", "destination:/exchange/amq.direct/ask");
        StompWire caller = connect(2);
        caller.confirmed("SUBSCRIBE", "", "id:own", "destination:/temp-queue/subscribed");

        for (String name : List.of("implied", "subscribed")) {
            caller.write("SEND", name, "destination:/exchange/amq.direct/ask", "reply-to:/temp-queue/" + name);
            Frame request = service.next();
            assertThat(request.header("reply-to")).startsWith("/reply-queue/");
            service.write("SEND", request.body() + "!", "destination:" + request.header("reply-to"));

            assertThat(caller.next())
                    .returns(name + "!", Frame::body)
                    .returns(
                            name.equals("implied") ? "/temp-queue/implied" : "own",
                            reply -> reply.header("subscription"));
        }
    }

    @Test
    void shouldExpireMessagesIntoADeadLetterExchange() throws IOException {
        StompWire wire = connect(1);
        wire.confirmed("SUBSCRIBE", "", "id:1", "destination:/exchange/amq.fanout");

        wire.confirmed(
                "SEND",
                "late",
                "destination:/queue/urgent",
                "x-dead-letter-exchange:amq.fanout",
                "expires:" + (System.currentTimeMillis() + 100));

        assertThat(wire.next())
                .returns("late", Frame::body)
                .returns("expired", dead -> dead.header("x-first-death-reason"));
        wire.confirmed("SUBSCRIBE", "", "id:2", "destination:/queue/urgent");
        assertThat(wire.ask("SUBSCRIBE", "", "id:3", "destination:/queue/urgent", "x-max-length:1")
                        .outcome())
                .isEqualTo("precondition_failed");
    }

    @Test
    void shouldAnswerAnAmqpClientInAVirtualHostUntilThatIsDeleted() throws Exception {
        var exchanges = ExchangeServiceGrpc.newBlockingStub(cluster.channel(1));
        exchanges.declareNamespace(
                DeclareNamespaceRequest.newBuilder().setName("shop").build());
        StompWire service = connect(2, "host:shop");
        service.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/ask", "durable:false");
        try (AmqpClients amqp = new AmqpClients()) {
            Channel caller = amqp.connect(cluster.amqpAddress(3), factory -> factory.setVirtualHost("shop"))
                    .createChannel();
            BlockingQueue<Delivery> replies = AmqpClients.consume(caller, "amq.rabbitmq.reply-to", true);
            AMQP.BasicProperties asking = new AMQP.BasicProperties.Builder()
                    .replyTo("amq.rabbitmq.reply-to")
                    .correlationId("c")
                    .headers(Map.of("count", 3, "tags", List.of("a"), "subscription", "forged"))
                    .build();
            caller.basicPublish("", "ask", asking, new byte[0]);

            Frame request = service.next();
            assertThat(request.headers())
                    .containsAllEntriesOf(Map.of("correlation-id", "c", "count", "3", "subscription", "1"))
                    .containsKey("tags");
            service.write("SEND", "", "destination:" + request.header("reply-to"), "correlation-id:c");
            assertThat(AmqpClients.next(replies).getProperties().getCorrelationId())
                    .isEqualTo("c");
        }
        StompWire idle = connect(2, "host:shop");

        exchanges.deleteNamespace(
                DeleteNamespaceRequest.newBuilder().setName("shop").build());

        assertThat(idle.next().outcome()).isEqualTo("not_found");
    }

    @Test
    void shouldRefuseWhatDoesNotExist() throws IOException {
        assertThat(List.of(
                        connect(1).ask("SEND", "", "destination:/exchange/missing/a"),
                        connect(2).ask("SUBSCRIBE", "", "id:1", "destination:/exchange/missing/a"),
                        connect(3).ask("SUBSCRIBE", "", "id:1", "destination:/amq/queue/missing")))
                .allMatch(error ->
                        error.outcome().equals("not_found") && error.body().contains("missing"));
    }

    private static WebSocket.Builder webSocket() {
        return HttpClient.newHttpClient().newWebSocketBuilder();
    }

    private static URI webSocketUri() {
        return URI.create(cluster.httpUrl(1).replaceFirst("^http", "ws")).resolve("/ws");
    }

    @Test
    void shouldServeWebSocketOnTheHttpPort() throws Exception {
        WebSocketMessages messages = new WebSocketMessages();
        WebSocket socket = webSocket()
                .subprotocols("v10.stomp", "v11.stomp", "v12.stomp")
                .buildAsync(webSocketUri(), messages)
                .join();
        String large = "é".repeat(100_000);
        assertThat(socket.getSubprotocol()).isEqualTo("v12.stomp");

        socket.sendText("CONNECT\naccept-version:1.2\n\n\0SUBSCRIBE\nid:1\ndestination:/topic/web\n\n\0", true)
                .join();
        socket.sendText("SEND\ndestination:/topic/web\ncontent-length:200000\n\n" + large + "\0", true)
                .join();
        socket.sendBinary(ISO_8859_1.encode("SEND\ndestination:/topic/web\n\nÿ\0"), true)
                .join();

        assertThat(messages.next()).startsWith("text CONNECTED\n");
        assertThat(messages.next()).startsWith("text MESSAGE\n").endsWith("\n\n" + large + "\0\n");
        assertThat(messages.next()).startsWith("binary MESSAGE\n").endsWith("\n\nÿ\0\n");
        socket.sendText("DISCONNECT\nreceipt:r\n\n\0", true).join();
        assertThat(List.of(messages.next(), messages.next()))
                .containsExactly("text RECEIPT\nreceipt-id:r\n\n\0\n", "close 1000");
    }

    @Test
    void shouldRefuseWebSocketForOtherSitesAndOtherProtocols() {
        Map<Integer, WebSocket.Builder> refused = Map.of(
                403,
                webSocket().header("Origin", "https://other.example"),
                400,
                webSocket().subprotocols("chat"));

        refused.forEach((status, builder) -> assertThatThrownBy(
                        () -> builder.buildAsync(webSocketUri(), new WebSocketMessages())
                                .join())
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        failure ->
                                assertThat(failure.getResponse().statusCode()).isEqualTo(status)));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldGiveTheMessagesOfAStoppedNodeToOthers() throws IOException {
        StompWire leaving = connect(3);
        leaving.confirmed("SEND", "a", "destination:/queue/jobs");
        leaving.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/jobs", "ack:client");
        assertThat(leaving.next().body()).isEqualTo("a");

        cluster.stop(3);

        assertThat(leaving.next().outcome()).isEqualTo("connection_forced");
        StompWire staying = connect(1);
        staying.confirmed("SUBSCRIBE", "", "id:1", "destination:/amq/queue/jobs");
        assertThat(staying.next().body()).isEqualTo("a");
    }
}
