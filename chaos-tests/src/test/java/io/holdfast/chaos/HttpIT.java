package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.HttpCaller.Answer;
import io.holdfast.chaos.HttpCaller.Event;
import io.holdfast.chaos.HttpCaller.Events;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What people do with curl. */
@Tag("smoke")
class HttpIT extends HealthyCluster {
    private static final int KEYS = 100;
    private static HttpCaller http;

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
        http = new HttpCaller(cluster);
    }

    private static JsonNode ok(Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    @Test
    void shouldPublishReadLeaseAndSettle() {
        ok(http.post(1, "/v1/topics", "{\"name\":\"jobs\",\"config\":{\"partitions\":2}}"));
        JsonNode stored = ok(http.send("POST", 2, "/v1/topics/jobs/partitions/1/records?key=a", "text/plain", "hello"));
        assertThat(stored.at("/results/0/offset").asString()).isEqualTo("0");
        ok(http.post(3, "/v1/topics/jobs/partitions/1/records", "{\"records\":[{\"value\":{\"id\":7}}]}"));

        for (int node = 1; node <= 3; node++) {
            JsonNode read = ok(http.get(node, "/v1/topics/jobs/partitions/1/records?start=earliest&format=json"));
            assertThat(read.at("/records/0/record/key").asString()).isEqualTo("a");
            assertThat(read.at("/records/0/record/value").asString()).isEqualTo("hello");
            assertThat(read.at("/records/1/record/value/id").asInt()).isEqualTo(7);
        }

        JsonNode polled = ok(http.post(
                1,
                "/v1/topics/jobs/queueGroups/mail:poll",
                "{\"member\":\"me\",\"recordsMax\":2,\"createWith\":{},\"wait\":\"60s\"}"));
        assertThat(polled.at("/deliveries/0/record/record/value").asString()).isEqualTo("hello");
        String settlement =
                "{\"leaseToken\":\"" + polled.at("/deliveries/0/leaseToken").asString() + "\",\"outcome\":\"ACCEPT\"}";
        JsonNode settled =
                ok(http.post(2, "/v1/topics/jobs/queueGroups/mail:settle", "{\"settlements\":[" + settlement + "]}"));
        assertThat(settled.at("/results/0").has("error")).isFalse();
        JsonNode explained = ok(http.get(3, "/v1/topics/jobs/partitions/1/records/0:explain?group=mail"));
        assertThat(explained.get("phase").asString()).isEqualTo("SETTLED");

        JsonNode changed = ok(http.send("PATCH", 1, "/v1/topics/jobs", "application/json", "{\"retainFor\":\"60s\"}"));
        assertThat(changed.at("/topic/config/retainFor").asString()).isEqualTo("60s");
        ok(http.send("DELETE", 1, "/v1/topics/jobs", "", ""));
        cluster.await(
                "the deletion",
                RunningCluster.PATIENCE,
                () -> http.get(2, "/v1/topics/jobs").status() == 404);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET  | /v1/topics/none                         |            |      | 404 | TOPIC_NOT_FOUND",
                "GET  | /v1/topics/none/records                 |            |      | 404 | TOPIC_NOT_FOUND",
                "GET  | /v1/none                                |            |      | 404 | INVALID_REQUEST",
                "PUT  | /v1/topics                              |            |      | 405 | INVALID_REQUEST",
                "GET  | /v1/topics?size=5                       |            |      | 400 | INVALID_REQUEST",
                "GET  | /v1/topics?pageSize=-5                  |            |      | 400 | INVALID_REQUEST",
                "POST | /v1/topics/none/records                 | text/plain | a    | 404 | TOPIC_NOT_FOUND",
                "POST | /v1/topics/none/records?delay=soon      | text/plain | a    | 400 | INVALID_REQUEST",
                "POST | /v1/topics                              | text/json  | {    | 400 | INVALID_REQUEST",
                "POST | /v1/topics/none/records                 | application/x-www-form-urlencoded | a | 415 |"
                        + " INVALID_REQUEST",
                "POST | /v1/topics/none/records                 | application/x-www-form-urlencoded | {\"id\":7} | 400"
                        + " | INVALID_REQUEST",
                "POST | /v1/topics/none/records                 | application/x-www-form-urlencoded |"
                        + " {\"records\":[{}]} | 404 | TOPIC_NOT_FOUND",
                "POST | /v1/topics/none/partitions/x/records    | text/plain | a    | 400 | INVALID_REQUEST",
                "POST | /v1/topics/none/queueGroups/none:poll   | text/json  | {}   | 400 | INVALID_REQUEST"
            })
    void shouldExplainErrors(String method, String path, String type, String body, int status, String reason) {
        AtomicReference<Answer> last = new AtomicReference<>();
        cluster.await("an answer of a node that has time", RunningCluster.PATIENCE, () -> {
            last.set(http.send(method, 1, path, type == null ? "" : type, body == null ? "" : body));
            return last.get().status() != 503;
        });
        Answer answer = last.get();
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(status);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().get("reason").asString()).isEqualTo(reason);
        assertThat(answer.json().get("outcome").asString()).isEqualTo("NOT_APPLIED");
    }

    @Test
    void shouldRefuseBodiesThatItWouldStoreEncoded() {
        ok(http.post(1, "/v1/topics", "{\"name\":\"encoded\"}"));
        Answer answer = http.with("Content-Encoding", "br")
                .send("POST", 1, "/v1/topics/encoded/records", "text/plain", "compressed");
        assertThat(answer.status()).isEqualTo(415);
    }

    @Test
    void shouldRefuseOtherSites() {
        assertThat(http.with("Origin", "http://example.com")
                        .post(1, "/v1/topics", "{\"name\":\"foreign\"}")
                        .status())
                .isEqualTo(403);
        assertThat(http.with("Sec-Fetch-Site", "cross-site")
                        .post(1, "/v1/topics", "{\"name\":\"foreign\"}")
                        .status())
                .isEqualTo(403);
        assertThat(http.get(1, "/v1/topics/foreign").status()).isEqualTo(404);
    }

    @Test
    void shouldFollowWhatTheClusterDoes() throws IOException {
        ok(http.post(1, "/v1/topics", "{\"name\":\"event-one\"}"));
        String last;
        try (Events events = http.follow(2, "/v1/cluster/events")) {
            last = find(events, "event-one").id();
        }
        ok(http.post(1, "/v1/topics", "{\"name\":\"event-two\"}"));
        try (Events events = http.with("Last-Event-ID", last).follow(3, "/v1/cluster/events")) {
            Event next = events.next();
            assertThat(next.data().get("text").asString()).contains("event-two");
        }
    }

    @Test
    void shouldKeepTheOrderOfKeysThatMoveToNewPartitions() throws IOException {
        ok(http.post(1, "/v1/topics", "{\"name\":\"grown\",\"config\":{\"partitioner\":\"RANGES\"}}"));
        publishForKeys("grown", 0);
        ok(http.send("PATCH", 1, "/v1/topics/grown", "application/json", "{\"partitions\":4}"));
        cluster.await("the new partitions", RunningCluster.PATIENCE, () -> {
            JsonNode routes = ok(http.get(1, "/v1/routes?topics=grown")).get("routes");
            return routes.size() == 4 && routes.get(3).has("splitOff");
        });
        publishForKeys("grown", KEYS);

        Map<String, Integer> last = new HashMap<>();
        Set<Integer> partitions = new HashSet<>();
        try (Events events = http.follow(1, "/v1/topics/grown/records?from=earliest")) {
            for (int i = 0; i < 2 * KEYS; ) {
                Event event = events.next();
                if (event.name().isEmpty()) {
                    i++;
                    partitions.add(event.data().get("partition").asInt());
                    int value = event.data().at("/record/value").asInt();
                    assertThat(last.put(event.data().at("/record/key").asString(), value))
                            .isEqualTo(value < KEYS ? null : (Integer) (value - KEYS));
                }
            }
        }
        assertThat(partitions).hasSize(4);
    }

    private static void publishForKeys(String topic, int first) {
        String records = IntStream.range(first, first + KEYS)
                .mapToObj(value -> "{\"key\":\"k" + value % KEYS + "\",\"value\":" + value + "}")
                .collect(Collectors.joining(","));
        ok(http.post(2, "/v1/topics/" + topic + "/records", "{\"records\":[" + records + "]}"));
    }

    private static Event find(Events events, String text) throws IOException {
        while (true) {
            Event event = events.next();
            if (event.data().get("text").asString().contains(text)) {
                return event;
            }
        }
    }
}
