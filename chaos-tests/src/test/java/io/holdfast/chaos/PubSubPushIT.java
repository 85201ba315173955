package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.assertCode;
import static io.holdfast.chaos.PubSubProject.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PushConfig;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Status.Code;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Push subscriptions. The endpoint refuses its first request. */
class PubSubPushIT extends PubSubCluster {
    private record Request(Headers headers, String body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final PushConfig.Builder push = PushConfig.newBuilder();
    private HttpServer endpoint;

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of("push: {allowed-hosts: 127.0.0.1}"));
    }

    @BeforeEach
    void startEndpoint() throws IOException {
        endpoint = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        endpoint.createContext("/orders", exchange -> {
            try (exchange) {
                requests.add(new Request(
                        exchange.getRequestHeaders(),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
                exchange.sendResponseHeaders(requests.size() == 1 ? 500 : 204, -1);
            }
        });
        endpoint.start();
        push.setPushEndpoint("http://127.0.0.1:" + endpoint.getAddress().getPort() + "/orders");
    }

    @AfterEach
    void stopEndpoint() {
        project.topics.listTopicSubscriptions(topic).iterateAll().forEach(project.subscriptions::deleteSubscription);
        endpoint.stop(0);
    }

    @Test
    void shouldPushUntilTheEndpointAccepts() throws IOException {
        String subscription = subscribe(settings -> settings.setPushConfig(push));

        String id = project.publish(
                topic, message("a").putAttributes("kind", "order").setOrderingKey("key"));

        awaitSize(requests, 2);
        for (Request request : requests) {
            JsonNode body = new ObjectMapper().readTree(request.body());
            assertThat(request.headers().getFirst("Content-Type")).startsWith("application/json");
            assertThat(body.path("subscription").asString()).isEqualTo(subscription);
            assertThat(Stream.of("data", "attributes/kind", "orderingKey", "messageId", "message_id"))
                    .map(field -> body.at("/message/" + field).stringValue(null))
                    .containsExactly("YQ==", "order", "key", id, id);
            assertThat(Instant.parse(body.at("/message/publishTime").asString()))
                    .isAfter(Instant.EPOCH);
        }
    }

    @Test
    void shouldPushABacklogWithoutTheWrapper() {
        String subscription = subscribe();
        String id = project.publish(topic, message("a").putAttributes("kind", "order"));
        push.getNoWrapperBuilder().setWriteMetadata(true);

        project.subscriptions.modifyPushConfig(subscription, push.build());

        awaitSize(requests, 2);
        assertThat(requests.get(1).body()).isEqualTo("a");
        assertThat(Stream.of("kind", "x-goog-pubsub-message-id", "x-goog-pubsub-subscription-name"))
                .map(requests.get(1).headers()::getFirst)
                .containsExactly("order", id, subscription);
    }

    @Test
    void shouldChangeFromPushToPull() {
        String subscription = subscribe(settings -> settings.setPushConfig(push));

        project.subscriptions.modifyPushConfig(subscription, PushConfig.getDefaultInstance());

        assertDrained(subscription);
    }

    @Test
    void shouldRefuseAHostThatIsNotAllowed() {
        push.setPushEndpoint(push.getPushEndpoint().replace("127.0.0.1", "localhost"));

        assertCode(Code.INVALID_ARGUMENT, () -> subscribe(settings -> settings.setPushConfig(push)));
    }
}
