package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.rabbitmq.client.Channel;
import io.holdfast.client.Permission;
import io.holdfast.node.gateway.Logins;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Who may see and close connections, in the node's API and in RabbitMQ's. */
@Timeout(120)
class ConnectionAccessIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";

    @BeforeAll
    static void start() throws IOException {
        shareSecured(
                1,
                List.of(
                        RunningCluster.AMQP,
                        RunningCluster.SCHEMA,
                        RunningCluster.PULSAR_HTTP,
                        "listen.rabbitmq-http-port=15672"));
        client.security().createUser("boss", PASSWORD, List.of("administrator"));
        client.security().createUser("watcher", PASSWORD, List.of());
        client.security().createUser("tenant", PASSWORD, List.of());
        client.security()
                .grant(List.of(
                        new Permission("watcher", Permission.Action.DESCRIBE, Permission.ResourceType.CLUSTER, "")));
    }

    private static HttpResponse<String> call(String user, String method, String path) throws Exception {
        String origin = path.startsWith("/api")
                ? "https://" + HostAndPort.fromString(cluster.amqpAddress(1)).getHost() + ":15672"
                : path.startsWith("/admin") ? "https://" + cluster.pulsarHttpAddress(1) : cluster.httpUrl(1);
        return HttpsClients.send(
                HttpsClients.builder(HttpCaller.trusting(cluster).tls()).build(),
                HttpRequest.newBuilder(URI.create(origin + path))
                        .header("Authorization", Logins.basic(user, PASSWORD))
                        .header("X-Reason", "a test")
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldLogInAndListAClientOfTheSchemaRegistry() throws Exception {
        SSLContext tls = HttpCaller.trusting(cluster).tls();
        String key =
                client.security().createApiKey("tenant", "for a test", null).secret();
        RegistryCaller registry = RegistryCaller.secured(cluster, tls, "Bearer " + key);
        registry.expect("GET /subjects", "", "[]");

        assertThat(call("watcher", "GET", "/v1/connections?protocols=schema").body())
                .contains("\"schema\"", "\"tenant\"");
        Reference.reachabilityFence(registry); // keeps its connection open
        RegistryCaller.secured(cluster, tls, "Bearer wrong").expectError("GET /subjects", "", 401);
    }

    @Test
    void shouldApplyThePermissionsOfATopicToPulsarsAdminApiAndSchemas() throws Exception {
        String topics = "/admin/v2/persistent/public/default";
        String schema = "/v1/schemas:get?subject=pulsar:typed";
        client.security()
                .grant(List.of(
                        new Permission("tenant", Permission.Action.CONSUME, Permission.ResourceType.TOPIC, "typed")));

        assertThat(call("stranger", "GET", topics).statusCode()).isEqualTo(401);
        assertThat(call("boss", "PUT", topics + "/typed").statusCode()).isEqualTo(204);
        assertThat(call("tenant", "GET", topics).body()).contains("typed");
        assertThat(call("watcher", "GET", topics).body()).doesNotContain("typed");
        assertThat(call("tenant", "DELETE", topics + "/typed").statusCode()).isEqualTo(403);
        assertThat(call("tenant", "GET", schema).statusCode()).isEqualTo(404);
        assertThat(call("tenant", "GET", schema + "-value").statusCode()).isEqualTo(403);
    }

    @Test
    void shouldCheckEachUserAndAuditTheClose() throws Exception {
        try (AmqpClients amqp = new AmqpClients()) {
            Channel channel = amqp.connect(cluster.amqpAddress(1), factory -> {
                        factory.useSslProtocol(HttpCaller.trusting(cluster).tls());
                        factory.setUsername("boss");
                        factory.setPassword(PASSWORD);
                    })
                    .createChannel();
            channel.queueDeclare("secret", true, false, false, null);
            AmqpClients.consume(channel, "secret", false);
            JsonNode listed = new ObjectMapper()
                    .readTree(call("watcher", "GET", "/api/connections").body())
                    .get(0);
            String connection =
                    "/api/connections/" + URLEncoder.encode(listed.path("name").asString(), UTF_8);

            assertThat(listed.toString()).contains("\"user\":\"boss\"", "\"ssl\":true");
            for (String path :
                    List.of("/v1/consumers", "/api/consumers", "/api/queues", "/api/definitions", "/api/bindings")) {
                assertThat(call("boss", "GET", path).body()).as(path).contains("secret");
                assertThat(call("watcher", "GET", path).body()
                                + call("tenant", "GET", path).body())
                        .as(path)
                        .doesNotContain("secret");
                assertThat(call("unknown", "GET", path).statusCode()).as(path).isNotEqualTo(200);
            }
            assertThat(call("watcher", "GET", "/v1/connections?search=secret").body())
                    .doesNotContain("boss");
            assertThat(List.of(
                            call("tenant", "GET", connection),
                            call("watcher", "DELETE", connection),
                            call("watcher", "DELETE", "/api/queues/%2F/secret")))
                    .allMatch(response -> response.statusCode() == 401);
            assertThat(call("boss", "DELETE", connection).statusCode()).isEqualTo(204);
            await(
                    "the event",
                    PATIENCE,
                    () -> client.cluster()
                            .events(0, Duration.ZERO)
                            .toString()
                            .matches("(?s).*CloseConnection \\S+ \\(amqp, user 'boss'.*a test.*"));
        }
    }
}
