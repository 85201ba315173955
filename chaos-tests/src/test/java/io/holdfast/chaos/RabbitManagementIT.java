package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import com.rabbitmq.client.Channel;
import io.holdfast.testing.EmbeddedNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** RabbitMQ's management API, with rabbitmqadmin beside RabbitMQ itself, and with the requests of KEDA and Flower. */
@Timeout(600)
class RabbitManagementIT {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static EmbeddedNode node;

    @TempDir
    Path folder;

    @BeforeEach
    void start() {
        node = EmbeddedNode.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void shouldGiveRabbitmqadminTheResultsOfRabbitMq() throws Exception {
        int theirs = FreePort.find();
        int ours = HostAndPort.fromString(node.gatewayAddress("rabbitmq-http")).getPort();
        try (RabbitServer rabbit = RabbitServer.start(
                        folder,
                        List.of("rabbitmq_management"),
                        List.of(
                                "management.tcp.ip=127.0.0.1",
                                "management.tcp.port=" + theirs,
                                "collect_statistics_interval=500"));
                AmqpClients amqp = new AmqpClients()) {
            List<String> servers = List.of(rabbit.address(), node.gatewayAddress("amqp"));
            for (String line : Files.readAllLines(Path.of("compat/amqp/rabbitmqadmin.txt"))) {
                if (line.equals("CONSUME")) {
                    for (String server : servers) {
                        consume(amqp, server);
                    }
                } else if (line.startsWith("!")) {
                    assertThat(List.of(admin(theirs, line.substring(2)), admin(ours, line.substring(2))))
                            .as(line)
                            .allMatch(result -> result.startsWith("failed"));
                } else if (!line.startsWith("#")) {
                    long until = System.nanoTime() + (line.matches(".*(list|show) .*") ? PATIENCE.toNanos() : 0);
                    List<String> results;
                    do {
                        results = List.of(admin(theirs, line), admin(ours, line));
                    } while (!results.get(0).equals(results.get(1)) && System.nanoTime() < until);
                    assertThat(results.get(1))
                            .as(line)
                            .isEqualTo(results.get(0))
                            .doesNotStartWith("failed");
                }
            }
        }
    }

    private static void consume(AmqpClients amqp, String server) throws Exception {
        Channel channel = amqp.connect(server, factory -> {
                    factory.setVirtualHost("shop");
                    factory.setAutomaticRecoveryEnabled(false);
                    factory.getClientProperties().put("connection_name", "worker");
                })
                .createChannel();
        channel.basicQos(1);
        channel.basicConsume("orders", false, "tag", (tag, message) -> {}, tag -> {});
    }

    /** Leaves out RabbitMQ's exchange for traces, which Holdfast does not have. */
    private String admin(int port, String line) throws Exception {
        String connection = line.contains("CONNECTION")
                ? admin(port, "list connections name").lines().toList().get(1)
                : "";
        List<String> words = new ArrayList<>(List.of("rabbitmqadmin", "-H", "127.0.0.1", "-P", "" + port, "-f", "tsv"));
        Splitter.on(' ')
                .split(line)
                .forEach(word -> words.add(word.replace("CONNECTION", connection)
                        .replace("FILE", folder.resolve("definitions.json").toString())));
        // Through a file, because the locale may not let Java pass all characters as arguments.
        Path script = Files.writeString(
                folder.resolve("admin.sh"),
                words.stream().collect(Collectors.joining("' '", "LC_ALL=C.UTF-8 exec '", "'")));
        try (StartedProgram program =
                StartedProgram.start(new ProcessBuilder("sh", script.toString()), folder, "rabbitmqadmin")) {
            return (program.process().waitFor() == 0 ? "" : "failed: ")
                    + Files.readString(program.outputFile()).replaceAll(".*amq.rabbitmq.trace.*\n", "");
        }
    }

    private static HttpResponse<String> call(String method, String path, String body) {
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(
                                        URI.create("http://" + node.gatewayAddress("rabbitmq-http") + "/api/" + path))
                                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static String get(String path) {
        return call("GET", path, "").body().replace('"', '\'');
    }

    private static void publish() {
        call("POST", "exchanges/%2F//publish", "{'routing_key':'jobs.a','payload':'x','payload_encoding':'string'}");
    }

    @Test
    void shouldAnswerAutoscalersAndMonitors() {
        Stream.of("jobs.a", "jobs.b", "other")
                .forEach(name -> assertThat(call("PUT", "queues/%2F/" + name, "{'durable':true}")
                                .statusCode())
                        .isEqualTo(201));
        publish();

        assertThat(get("queues/%2F/jobs.a")).contains("'messages':1,'messages_ready':1,'messages_unacknowledged':0");
        assertThat(
                        get(
                                "queues/%2F?page=1&use_regex=true&pagination=false&name=%5Ejobs&page_size=100&columns=name,messages"))
                .contains(
                        "'total_count':3",
                        "'page_count':1",
                        "'items':[{'name':'jobs.a','messages':1},{'name':'jobs.b','messages':0}]");
        assertThat(get("queues//?columns=consumers")).isEqualTo("[{'consumers':0},{'consumers':0},{'consumers':0}]");
        assertThat(List.of(
                        "aliveness-test/%2F",
                        "healthchecks/node", "health/checks/alarms", "health/checks/protocol-listener/amqp"))
                .allMatch(path -> get(path).contains("'ok'"));
        await("a rate", PATIENCE, () -> {
            publish();
            return get("queues/%2F/jobs.a").matches(".*'publish_details':\\{'rate':[0.]*[1-9].*");
        });
    }

    @Test
    void shouldRefuseBadRequestsWithTheirCause() {
        call("PUT", "queues/%2F/contents", "");

        assertThat(get("users")).contains("holdfast user");
        assertThat(get("queues?page=0")).contains("set page to");
        assertThat(get("queues?page=1&use_regex=true&name=(")).contains("regular expression");
        assertThat(call("PUT", "queues/%2F/q", "{'durable':").body()).contains("not_json", "column");
        assertThat(call("PUT", "queues/%2F/q", "{'arguments':" + "[".repeat(100))
                        .body())
                .contains("24 levels");
        assertThat(call("POST", "definitions", "{'policies':[{}],'queues':[{'name':'q','vhost':'/'}]}")
                        .body())
                .contains("holdfast apply");
        assertThat(call("POST", "definitions", "{'queues':[{'name':'q','vhost':'/'},{'vhost':'/'}]}")
                        .body())
                .contains("key_missing");
        assertThat(call("DELETE", "queues/%2F//contents", "").statusCode()).isEqualTo(400);
        assertThat(get("queues?columns=name")).isEqualTo("[{'name':'contents'}]");
    }
}
