package io.holdfast.chaos;

import static io.holdfast.chaos.workload.NsqSocket.sized;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.NsqSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Logins and tenants of NSQ. */
class TenantNsqIT extends TenantConnections {
    private final SecuredClients secured = new SecuredClients(cluster, tls());

    private static HttpResponse<String> http(String user, String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("https://" + cluster.nsqHttpAddress(NODE) + path))
                .header("Authorization", basic(user));
        return HttpsClients.send(
                HttpsClients.builder(tls()).build(),
                (body == null ? request : request.POST(HttpRequest.BodyPublishers.ofString(body))).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldDemandTlsAndAKey() throws Exception {
        assertThat(keep(new NsqSocket(cluster.nsqAddress(NODE), RunningCluster.PATIENCE))
                        .ask("AUTH\n" + sized("key")))
                .contains("TLS required");
        assertThat(keep(secured.nsq()).ask("AUTH\n" + sized("wrong"))).startsWith("E_AUTH_FAILED");
        for (String command : List.of("PUB shop.a\n" + sized("x"), "SUB shop.a shop.c\n")) {
            assertThat(keep(secured.nsq()).ask(command)).startsWith("E_AUTH_FIRST");
        }
        assertThat(http("nobody", "/topics", null).statusCode()).isEqualTo(401);
    }

    @Test
    void shouldKeepTopicsAndChannelsApart() throws Exception {
        NsqSocket bank = keep(secured.nsq(client, BANK));
        bank.subscribe("bank.jobs", "bank.c", 0);
        bank.publish("bank.jobs", "first");
        keep(secured.nsq(client, SHOP)).publish("shop.jobs", "own");

        for (String topic : List.of("bank.jobs", "bank.absent")) {
            for (String command : List.of(
                    "PUB " + topic + "\n" + sized("forged"),
                    "SUB " + topic + " bank.c\n",
                    "SUB " + topic + " shop.c#ephemeral\n")) {
                assertThat(keep(secured.nsq(client, SHOP)).ask(command))
                        .as(command)
                        .startsWith("E_UNAUTHORIZED");
            }
        }
        for (String path : List.of(
                "/pub",
                "/mpub",
                "/topic/create",
                "/topic/delete",
                "/topic/empty",
                "/topic/pause",
                "/channel/create",
                "/channel/delete",
                "/channel/empty",
                "/channel/pause")) {
            assertThat(http(SHOP, path + "?channel=bank.c&topic=bank.jobs", "forged")
                            .statusCode())
                    .as(path)
                    .isIn(403, 404)
                    .isEqualTo(http(SHOP, path + "?channel=bank.c&topic=bank.absent", "forged")
                            .statusCode());
        }
        for (String path : List.of("/topics", "/stats", "/nodes")) {
            assertThat(http(SHOP, path, null).body()).contains("shop.jobs").doesNotContain(BANK);
        }
        assertThat(http(BANK, "/stats", null).body())
                .contains("\"client_count\":1")
                .doesNotContain("remote_address");
        for (String path : List.of("/lookup", "/channels", "/stats")) {
            assertThat(http(SHOP, path + "?topic=bank.jobs", null).body()).doesNotContain("bank.c");
        }

        bank.publish("bank.jobs", "second");
        assertThat(List.of(bank.ask("RDY 2\n"), bank.next().text())).containsExactly("first", "second");
    }
}
