package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.HttpCaller.Answer;
import io.holdfast.chaos.HttpCaller.Event;
import io.holdfast.chaos.HttpCaller.Events;
import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Users, permissions and sessions over HTTP. */
class HttpSecurityIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";
    private static HttpCaller http;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(3, List.of());
        http = HttpCaller.trusting(cluster);
        client.topics().create("orders", 1, 3);
    }

    /** A client with the cookie of a new session. */
    private static HttpCaller logIn(String credentials) {
        Answer answer = http.post(1, "/v1/session", credentials);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        String cookie = answer.header("Set-Cookie");
        assertThat(cookie).startsWith("__Host-").contains("; Path=/", "; Secure", "; HTTPOnly", "; SameSite=Strict");
        return http.with("Cookie", cookie.substring(0, cookie.indexOf(';')));
    }

    @Test
    void shouldAskForCredentials() {
        Answer anonymous = http.get(1, "/v1/topics");
        assertThat(anonymous.status()).isEqualTo(401);
        assertThat(anonymous.header("WWW-Authenticate")).startsWith("Basic");
        assertThat(http.with("Sec-Fetch-Mode", "cors").get(1, "/v1/topics").header("WWW-Authenticate"))
                .isEmpty();
        assertThat(http.get(1, "/v1/session").json().get("secured").asBoolean()).isTrue();
        assertThat(http.get(1, "/v1/session").json().get("user").asString()).isEmpty();
        assertThat(http.with("Authorization", "Bearer session.x.y.z")
                        .get(1, "/v1/topics")
                        .status())
                .isEqualTo(401);
    }

    @Test
    void shouldAcceptASessionOnAllNodesUntilThePasswordChanges() {
        client.security().createUser("ann", PASSWORD, List.of());
        assertThat(http.post(1, "/v1/session", "{\"user\":\"ann\",\"password\":\"wrong\"}")
                        .status())
                .isEqualTo(401);

        HttpCaller ann = logIn("{\"user\":\"ann\",\"password\":\"" + PASSWORD + "\"}");

        for (int node = 1; node <= 3; node++) {
            assertThat(ann.get(node, "/v1/session").json().get("user").asString())
                    .isEqualTo("ann");
            assertThat(ann.get(node, "/v1/topics").json().get("topics")).isEmpty();
            assertThat(ann.get(node, "/v1/topics/orders").status()).isEqualTo(403);
        }
        client.security().grant(List.of(new Permission("ann", Action.CONSUME, ResourceType.TOPIC, "orders")));
        cluster.await(
                "the permission",
                RunningCluster.PATIENCE,
                () -> ann.get(2, "/v1/topics/orders").status() == 200);

        client.security().updateUser("ann", user -> user.password(PASSWORD + "!"));
        cluster.await(
                "the end of the session",
                RunningCluster.PATIENCE,
                () -> ann.get(3, "/v1/topics/orders").status() == 401);
        assertThat(http.send("DELETE", 1, "/v1/session", "", "").header("Set-Cookie"))
                .contains("Max-Age=0");
    }

    @Test
    void shouldKnowUsersByTheirCertificates() throws IOException {
        client.security().createUser("auditor", null, List.of("administrator"));
        Path certificate =
                CertificateAuthority.open(cluster.certificates()).createClient("auditor", Duration.ofDays(1));
        HttpCaller auditor = HttpCaller.trusting(cluster, certificate);
        cluster.await(
                "the user",
                RunningCluster.PATIENCE,
                () -> auditor.get(2, "/v1/topics/orders").status() == 200);
        assertThat(auditor.get(2, "/v1/session").json().get("user").asString()).isEqualTo("auditor");
    }

    @Test
    void shouldLimitTheConnectionsOfAUser() {
        client.security().createUser("root", null, List.of("administrator"));
        String root = client.security().createApiKey("root", "for a test", null).secret();
        client.security().createUser("greedy", null, List.of());
        String greedy = "Bearer "
                + client.security().createApiKey("greedy", "for a test", null).secret();
        client.security().updateUser("greedy", user -> user.requestsPerSecond(1_000));
        String limits = "{\"limits\":{\"connections\":1}}";
        Answer changed = http.with("Authorization", "Bearer " + root)
                .send("PATCH", 1, "/v1/users/greedy", "application/json", limits);
        assertThat(changed.status()).as(changed.response().body()).isEqualTo(200);
        assertThat(changed.json().at("/user/limits/requestsPerSecond").asInt())
                .as("a limit that the body does not name")
                .isEqualTo(1_000);

        HttpCaller first = HttpCaller.trusting(cluster).with("Authorization", greedy);
        HttpCaller second = HttpCaller.trusting(cluster).with("Authorization", greedy);
        assertThat(first.get(1, "/v1/topics").status()).isEqualTo(200);
        cluster.await(
                "the limit",
                RunningCluster.PATIENCE,
                () -> second.get(1, "/v1/topics").status() == 429);
        assertThat(first.get(1, "/v1/topics").status()).isEqualTo(200);
    }

    @Test
    void shouldEndStreamsOfAUserThatIsDeleted() throws IOException {
        client.security().createUser("leaver", null, List.of("administrator"));
        String key =
                client.security().createApiKey("leaver", "for a test", null).secret();
        HttpCaller leaver = logIn("{\"token\":\"" + key + "\"}");
        try (Events events = leaver.follow(2, "/v1/topics/orders/records")) {
            assertThat(events.next().name()).isEqualTo("position");
            client.security().deleteUser("leaver");
            Event last = events.next();
            assertThat(last.name()).isEqualTo("problem");
            assertThat(last.data().get("reason").asString()).isEqualTo("UNAUTHENTICATED");
            assertThatThrownBy(events::next).isInstanceOf(IOException.class);
        }
    }
}
