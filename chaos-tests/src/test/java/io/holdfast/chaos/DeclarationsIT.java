package io.holdfast.chaos;

import static io.holdfast.chaos.AmqpClients.consume;
import static io.holdfast.chaos.AmqpClients.errorOf;
import static io.holdfast.chaos.AmqpClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** How namespaces, exchanges, queues and bindings begin and end, over HTTP and AMQP, on different nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeclarationsIT extends AmqpCluster {
    private static HttpCaller http;

    @BeforeAll
    static void start() throws IOException {
        shareWith();
        http = new HttpCaller(cluster);
    }

    private static JsonNode ok(HttpCaller.Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    /** @param json with single quotes */
    private static JsonNode post(String path, String json) {
        return ok(http.post(1, path, json.replace('\'', '"')));
    }

    /** Waits while the metadata group has no leader. */
    private static JsonNode list(String what, String query) {
        AtomicReference<HttpCaller.Answer> answer = new AtomicReference<>();
        await("a list of " + what, PATIENCE, () -> {
            answer.set(http.get(2, "/v1/" + what + "?linearizable=true&" + query));
            return answer.get().status() != 503;
        });
        return ok(answer.get());
    }

    private static List<String> names(String what) {
        return list(what, "namespace=/").findValuesAsString("name");
    }

    private static List<String> topics() {
        return list("topics", "").findValuesAsString("name");
    }

    private static void awaitGone(String queue) {
        await("the end of " + queue, PATIENCE, () -> !names("queues").contains(queue));
    }

    private static void send(String topic, String text) {
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(topic, null, text.getBytes(UTF_8))).join();
        }
    }

    @Test
    void shouldDeclarePublishPurgeAndDeleteOverHttp() {
        post("/v1/namespaces", "{'name': 'shop/eu'}");
        post("/v1/exchanges", "{'exchange': {'namespace': 'shop/eu', 'name': 'events', 'type': 'headers'}}");
        String declaration = "{'declaration': {'namespace': 'shop/eu', 'name': 'a b', 'durable': true,"
                + " 'arguments': {'x-max-length': 5, 'x-overflow': 'reject-publish'}}}";
        String topic = post("/v1/queues", declaration).at("/queue/logged/topic").asString();
        post(
                "/v1/bindings",
                "{'namespace': 'shop/eu', 'source': 'events', 'queue': 'a b', 'arguments': {'paid': false}}");
        String queue = "/v1/queues/a%20b?namespace=shop/eu";

        JsonNode published = post(
                "/v1/exchanges:publish",
                "{'namespace': 'shop/eu', 'exchange': 'events', 'headers': {'paid': false}, 'body': 'hello'}");

        assertThat(published.get("routed").asBoolean()).isTrue();
        assertThat(post("/v1/queues", declaration)
                        .at("/queue/declaration/arguments/x-overflow/text")
                        .asString())
                .isEqualTo("reject-publish");
        assertThat(http.send("DELETE", 2, queue + "&ifEmpty=true", "", "")
                        .json()
                        .get("reason")
                        .asString())
                .isEqualTo("IN_USE");
        assertThat(post("/v1/queues/a%20b:purge", "{'namespace': 'shop/eu'}")
                        .get("purged")
                        .asLong())
                .isEqualTo(1);
        assertThat(topics()).contains(topic);

        ok(http.send("DELETE", 3, "/v1/namespaces/shop%2Feu", "", ""));

        assertThat(topics()).doesNotContain(topic);
        assertThat(http.get(3, queue).json().get("reason").asString()).isEqualTo("NAMESPACE_NOT_FOUND");
    }

    @Test
    void shouldListInPagesAcrossNamespaces() {
        for (String namespace : List.of("pages-1", "pages-2")) {
            post("/v1/namespaces", "{'name': '" + namespace + "'}");
            for (String rest : List.of("'key': ''", "'key': 'a.b'", "'arguments': {'n': 1}")) {
                post(
                        "/v1/bindings",
                        "{'namespace': '" + namespace + "', 'source': 'amq.direct', 'exchange': 'amq.match', " + rest
                                + "}");
            }
        }

        for (String what : List.of("exchanges", "bindings")) {
            List<JsonNode> paged = new ArrayList<>();
            String token = "";
            do {
                JsonNode page = list(what, "pageSize=2&pageToken=" + token);
                page.get(what).forEach(paged::add);
                token = page.get("nextPageToken").asString();
            } while (!token.isEmpty());
            assertThat(paged)
                    .doesNotHaveDuplicates()
                    .filteredOn(row -> row.get("namespace").asString().startsWith("pages-"))
                    .hasSize(what.equals("bindings") ? 6 : 10);
        }
        assertThat(list("namespaces", "").get("names")).map(JsonNode::asString).contains("/", "pages-1", "pages-2");
        assertThat(http.get(1, "/v1/bindings?pageToken=x").status()).isEqualTo(400);
    }

    @Test
    void shouldMakeOneQueueOfConcurrentDeclarations() {
        String body = "{\"declaration\": {\"name\": \"raced\", \"durable\": true}}";

        List<CompletableFuture<JsonNode>> answers = IntStream.range(0, 6)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> ok(http.post(1 + i % 3, "/v1/queues", body)), task -> new Thread(task).start()))
                .toList();

        assertThat(answers.stream().map(answer -> answer.join().get("queue")).distinct())
                .hasSize(1);
    }

    @Test
    void shouldAttachToATopicAndLeaveIt() throws Exception {
        client.topics().create("existing", 2, 3);
        send("existing", "earlier");
        Channel channel = channel(2);

        channel.queueDeclare("existing", true, false, false, null);

        assertThat(next(consume(channel, "existing", true)).getBody())
                .asString(UTF_8)
                .isEqualTo("earlier");
        channel.queueDelete("existing");
        assertThat(topics()).contains("existing");
        assertThat(list("queueGroups", "").findValuesAsString("topic")).doesNotContain("existing");
    }

    @Test
    void shouldReachAnyGroupByItsName() throws Exception {
        client.topics().create("native", 1, 3);
        client.queueGroups()
                .create("native", "workers", QueueGroupConfig.builder().build());
        send("native", "job");
        Channel channel = channel(3);

        channel.queueDeclare("native::workers", true, false, false, null);

        assertThat(next(consume(channel, "native::workers", true)).getBody())
                .asString(UTF_8)
                .isEqualTo("job");
        assertThat(names("queues")).doesNotContain("native::workers");
        assertThat(errorOf(() -> channel.queueDelete("native::workers"))).startsWith("406");
    }

    @Test
    void shouldEndAQueueWithItsTopic() throws Exception {
        Channel channel = channel(1);
        channel.exchangeDeclare("short-lived", "fanout", true, true, null);
        channel.queueDeclare("doomed", true, false, false, null);
        channel.queueBind("doomed", "short-lived", "");

        client.topics().delete("doomed");

        assertThat(names("queues")).doesNotContain("doomed");
        assertThat(names("exchanges")).doesNotContain("short-lived");
    }

    @Test
    void shouldEndQueuesThatAreNotUsed() throws Exception {
        Channel channel = channel(1);
        Channel other = channel(2);
        channel.queueDeclare("expiring", true, false, false, Map.of("x-expires", 200));
        for (boolean isLogged : new boolean[] {true, false}) {
            String queue = "auto-" + isLogged;
            channel.queueDeclare(queue, isLogged, false, true, null);
            String first = channel.basicConsume(queue, true, (tag, delivery) -> {}, tag -> {});
            String second = other.basicConsume(queue, true, (tag, delivery) -> {}, tag -> {});

            channel.basicCancel(first);
            assertThat(channel.queueDeclarePassive(queue).getConsumerCount()).isEqualTo(1);
            other.basicCancel(second);

            awaitGone(queue);
        }
        awaitGone("expiring");
        assertThat(topics()).doesNotContain("expiring", "auto-true");
    }

    @Test
    void shouldKeepAnExclusiveQueueForItsConnection() throws Exception {
        Channel owner = amqp.connect(cluster.amqpAddress(1), factory -> factory.setVirtualHost("//"))
                .createChannel();
        owner.queueDeclare("mine", true, true, false, null);
        owner.queueBind("mine", "amq.fanout", "");
        for (int node = 1; node <= 2; node++) {
            int asked = node;
            assertThat(errorOf(() -> channel(asked).queueDeclare("mine", true, true, false, null)))
                    .startsWith("405");
            assertThat(errorOf(() -> channel(asked).queueBind("mine", "amq.direct", "")))
                    .startsWith("405");
            assertThat(errorOf(() -> channel(asked).queueDelete("mine"))).startsWith("405");
        }

        owner.getConnection().close();

        awaitGone("mine");
        assertThat(list("bindings", "queue=mine").get("bindings")).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldEndOnlyTheTemporaryQueuesOfANodeThatStops() throws Exception {
        Channel there = channel(3);
        there.queueDeclare("on-3", false, false, true, null);
        there.queueDeclare("lasting", true, false, false, null);
        channel(1).queueDeclare("on-1", false, false, true, null);

        cluster.restart(3);

        awaitGone("on-3");
        assertThat(names("queues")).contains("lasting", "on-1");
    }
}
