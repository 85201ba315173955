package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.workload.NsqSocket.sized;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Maps;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.chaos.workload.NsqSocket.Frame;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Clients of NSQ with connections to different nodes. */
@Tag("smoke")
class NsqIT {
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private final List<NsqSocket> sockets = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.NSQ, RunningCluster.NSQ_HTTP));
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (NsqSocket socket : sockets) {
            socket.close();
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    private NsqSocket connect(int node) throws IOException {
        NsqSocket socket = new NsqSocket(cluster.nsqAddress(node), PATIENCE);
        sockets.add(socket);
        return socket;
    }

    private NsqSocket reader(int node, String topic, String channel, int ready) throws IOException {
        NsqSocket socket = connect(node);
        socket.subscribe(topic, channel, ready);
        return socket;
    }

    /** The status and the body. A GET has no body. */
    private static String http(String path, String body) {
        return http(1, path, body);
    }

    private static String http(int node, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + cluster.nsqHttpAddress(node) + path))
                .version(HttpClient.Version.HTTP_1_1);
        HttpResponse<String> response = HttpClient.newHttpClient()
                .sendAsync(
                        (body == null ? request : request.POST(HttpRequest.BodyPublishers.ofString(body))).build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        return response.statusCode() + " " + response.body();
    }

    @Test
    void shouldGiveTheBacklogOnlyToTheFirstChannel() throws IOException {
        NsqSocket writer = connect(1);
        writer.publish("backlog", "old");
        NsqSocket first = reader(2, "backlog", "first", 5);
        NsqSocket second = reader(3, "backlog", "second", 5);
        writer.publish("backlog", "new");

        assertThat(List.of(
                        first.next().text(), first.next().text(), second.next().text()))
                .containsExactly("old", "new", "new");
    }

    /** The clients for Rust fail if one is missing. */
    @Test
    void shouldAnswerIdentifyWithAllFieldsOfNsqd() throws IOException {
        String answer = connect(1).ask("IDENTIFY\n" + sized("{\"feature_negotiation\":true}"));

        assertThat(new ObjectMapper().readTree(answer).propertyNames())
                .containsExactlyInAnyOrder(
                        ("max_rdy_count version max_msg_timeout msg_timeout tls_v1 deflate deflate_level"
                                        + " max_deflate_level snappy sample_rate auth_required output_buffer_size output_buffer_timeout")
                                .split(" "));
    }

    @Test
    void shouldRequeueWithoutALimitAndTimeOut() throws IOException {
        connect(1).publish("retry", "x");
        NsqSocket reader = connect(2);
        reader.confirm("IDENTIFY\n" + sized("{\"msg_timeout\":1000}"));
        reader.subscribe("retry", "c", 1);
        Frame first = reader.next();
        assertThat(reader.next()).isEqualTo(new Frame(first.id(), 2, first.nanos(), "x"));
        assertThat(stats(2, "topic=retry")
                        .at("/topics/0/channels/0/timeout_count")
                        .asLong())
                .isPositive();
        reader.close();

        reader = reader(3, "retry", "c", 1);
        while (reader.next().attempts() < 15) {
            reader.write("TOUCH " + first.id() + "\nREQ " + first.id() + " 10\n");
        }
        reader.finish(first);
        assertThat(reader.ask("FIN " + first.id() + "\n")).startsWith("E_FIN_FAILED");
        assertThat(reader.ask("CLS\n")).isEqualTo("CLOSE_WAIT");
        assertThat(Instant.ofEpochSecond(0, first.nanos()))
                .isBetween(Instant.now().minus(PATIENCE), Instant.now());
    }

    @Test
    void shouldKeepTheLongDelayOfARequeue() throws IOException {
        NsqSocket reader = reader(1, "patient", "c", 1);
        connect(1).publish("patient", "x");

        reader.write("REQ " + reader.next().id() + " " + Duration.ofDays(400).toMillis() + "\n");

        await(
                "a delay of 9,600 hours",
                PATIENCE,
                () -> client.queueGroups()
                        .explain(TopicPartition.of("patient", 0), 0, "c")
                        .explanation()
                        .toString()
                        .matches(".*again in 9(599|600)h.*"));
    }

    @Test
    void shouldKeepTheOrderOfABurstAndTakeTheLargestBodies() throws IOException {
        NsqSocket writer = connect(1);
        String largest = "x".repeat(1 << 20);
        writer.write(IntStream.range(0, 500)
                        .mapToObj(i -> "PUB burst\n" + sized("" + i))
                        .collect(Collectors.joining()) + "MPUB burst\n"
                + sized("\0\0\0\4" + sized(largest).repeat(4)) + "WRONG\n");
        for (int i = 0; i <= 500; i++) {
            assertThat(writer.next().text()).isEqualTo("OK");
        }
        assertThat(writer.next().text()).startsWith("E_INVALID");

        NsqSocket reader = reader(2, "burst", "c", 100);
        for (int i = 0; i < 504; i++) {
            assertThat(reader.finish(reader.next())).isEqualTo(i < 500 ? "" + i : largest);
        }
        assertThat(http("/mpub?topic=many", "a\n".repeat(100_000))).isEqualTo("200 OK");
    }

    /** nsq#674 and nsq#755. */
    @Test
    void shouldKeepDeferredAndUnfinishedMessagesWhenTheirNodeRestarts() throws IOException {
        NsqSocket reader = reader(3, "kept", "c", 2);
        NsqSocket writer = connect(3);
        writer.publish("kept", "in flight");
        long before = System.currentTimeMillis();
        writer.confirm("DPUB kept 2000\n" + sized("deferred"));
        writer.confirm("DPUB kept 3600000\n" + sized("in an hour"));
        reader.next();
        cluster.restart(3);

        reader = reader(2, "kept", "c", 5);
        assertThat(List.of(reader.next().text(), reader.next().text()))
                .containsExactlyInAnyOrder("in flight", "deferred");
        assertThat(System.currentTimeMillis() - before).isGreaterThanOrEqualTo(2000);
    }

    @Test
    void shouldEndWhatIsEphemeralWithItsLastReader() throws IOException {
        NsqSocket first = reader(1, "short#ephemeral", "c#ephemeral", 0);
        NsqSocket last = reader(2, "short#ephemeral", "c#ephemeral", 1);
        first.close();
        connect(3).publish("short#ephemeral", "x");
        assertThat(last.next().text()).isEqualTo("x");
        assertThat(http("/channels?topic=short%23ephemeral", null)).contains("c#ephemeral");

        last.close();
        await("the end of the topic", PATIENCE, () -> !http("/topics", null).contains("short"));
    }

    @Test
    void shouldServeTheHttpApi() throws IOException {
        assertThat(http("/lookup?topic=web", null)).isEqualTo("404 {\"message\":\"TOPIC_NOT_FOUND\"}");
        assertThat(http("/pub?topic=web", "")).isEqualTo("400 {\"message\":\"MSG_EMPTY\"}");
        assertThat(http("/pub?topic=web", "emptied")).isEqualTo("200 OK");
        assertThat(http("/stats?topic=web", null)).contains("\"topic_name\":\"web\",\"depth\":1,");
        assertThat(http("/topic/empty?topic=web", "")).isEqualTo("200 ");
        http("/channel/create?topic=web&channel=c", "");
        http("/mpub?topic=web", "a\n\nb");
        http("/topic/pause?topic=web", "");
        assertThat(http("/stats?topic=web", null)).contains("\"channel_name\":\"c\",\"depth\":2,", "\"paused\":true");

        http("/channel/empty?topic=web&channel=c", "");
        http("/channel/unpause?topic=web&channel=c", "");
        http("/mpub?topic=web&binary=true", "\0\0\0\1" + sized("a\nb"));
        NsqSocket reader = reader(2, "web", "c", 1);
        assertThat(reader.next().text()).isEqualTo("a\nb");
        assertThat(http("/channel/delete?topic=web&channel=c", "")).isEqualTo("200 ");
        assertThat(reader.next().text()).startsWith("E_SUB_FAILED");
        assertThat(http("/topic/delete?topic=web", "")).isEqualTo("200 ");
    }

    @Test
    void shouldReportFiguresThatAddUpOverTheNodes() throws IOException {
        http("/pub?topic=summed", "before the channel");
        http("/channel/create?topic=summed&channel=first", "");
        NsqSocket reader = connect(2);
        reader.confirm("IDENTIFY\n" + sized("{\"client_id\":\"w1\",\"hostname\":\"w1.example\"}"));
        reader.subscribe("summed", "c", 1);
        http("/mpub?topic=summed", "job\n".repeat(100));
        connect(3).confirm("DPUB summed 3600000\n" + sized("later"));
        reader.finish(reader.next());
        reader.write("REQ " + reader.next().id() + " 3600000\n");
        reader.next();

        Map<String, Integer> sums = Map.of(
                "depth",
                97,
                "in_flight_count",
                1,
                "deferred_count",
                2,
                "message_count",
                101,
                "requeue_count",
                1,
                "client_count",
                1);
        await("the sums " + sums, PATIENCE, () -> {
            List<JsonNode> channels = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> stats(node, "topic=summed&channel=c").at("/topics/0/channels/0"))
                    .toList();
            return sums.equals(Maps.toMap(
                    sums.keySet(),
                    field -> channels.stream()
                            .mapToInt(channel -> channel.path(field).asInt())
                            .sum()));
        });
        assertThat(stats(2, "topic=summed&channel=c")
                        .at("/topics/0/channels/0/clients/0")
                        .toString())
                .contains(
                        "\"hostname\":\"w1.example\"",
                        "\"in_flight_count\":1,\"message_count\":3,\"finish_count\":1,\"requeue_count\":1");
        assertThat(stats(3, "topic=summed").toString())
                .contains("\"message_bytes\":5", "{\"topic\":\"summed\",\"count\":1}");
        assertThat(stats(2, "topic=summed&include_clients=false").toString())
                .contains("\"client_count\":1")
                .doesNotContain("w1");
        assertThat(stats(1, "topic=summed&channel=absent").get("topics")).isEmpty();
    }

    private static JsonNode stats(int node, String query) {
        return new ObjectMapper()
                .readTree(http(node, "/stats?format=json&" + query, null).substring("200 ".length()));
    }

    @Test
    void shouldEndOnlyTheConnectionWithBadInput() throws IOException {
        Map<String, String> errors = Map.of(
                "PUB a/b\n" + sized("x"),
                "E_BAD_TOPIC",
                "PUB t\n\177\0\0\0",
                "E_BAD_MESSAGE",
                "MPUB t\n" + sized("\0\0\0\2" + sized("x")),
                "E_BAD_MESSAGE",
                "SUB t " + "c".repeat(65) + "\n",
                "E_BAD_CHANNEL",
                "RDY 1\n",
                "E_INVALID",
                "IDENTIFY\n" + sized("[".repeat(10_000)),
                "E_BAD_BODY",
                "IDENTIFY\n" + sized("{\"sample_rate\":5}"),
                "E_BAD_BODY",
                "x".repeat(600),
                "E_INVALID");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            NsqSocket socket = connect(1);
            assertThat(socket.ask(error.getKey())).startsWith(error.getValue());
            assertThatThrownBy(socket::next).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void shouldServeNsqjsThroughALookup(@TempDir Path folder) throws IOException {
        Path programs = Path.of("compat/nsq/clients").toAbsolutePath();
        assumeTrue(Files.exists(programs.resolve("node_modules")), "needs npm ci in chaos-tests/compat/nsq/clients");
        ProcessBuilder command = new ProcessBuilder(
                "node", programs.resolve("nsqjs.mjs").toString(), cluster.nsqAddress(1), cluster.nsqHttpAddress(2));
        try (StartedProgram nsqjs = StartedProgram.start(command, folder, "nsqjs")) {
            nsqjs.await("(?m)^passed$");
        }
        String documented = DocumentedSection.of("protocols/nsq.md", "Publish and read")
                .code("js")
                .replace("127.0.0.1:4150", cluster.nsqAddress(1))
                .replace("127.0.0.1:4151", cluster.nsqHttpAddress(2));
        try (StartedProgram example = StartedProgram.start(
                new ProcessBuilder("node", "--input-type=module", "--eval", documented).directory(programs.toFile()),
                folder,
                "nsqjs")) {
            example.await("got order 1, attempt 1");
        }
    }

    @Test
    void shouldKeepAGroupThatOnlyHasTheNameOfAnEphemeralOne() throws IOException {
        String name = "old_-23ephemeral";
        client.topics()
                .create(
                        name,
                        TopicConfig.builder()
                                .partitions(1)
                                .settled(SettledRetention.INTEREST)
                                .build());
        client.queueGroups().create(name, name, QueueGroupConfig.builder().build());
        connect(1).publish("old#ephemeral", "x");
        for (int attempt = 1; attempt <= 2; attempt++) {
            try (NsqSocket reader = reader(attempt, "old#ephemeral", "old#ephemeral", 1)) {
                assertThat(reader.next().attempts()).isEqualTo(attempt);
            }
        }
        assertThatThrownBy(() -> client.topics().update(name, config -> config.ephemeral(true)))
                .hasMessageContaining("create another topic");
        assertThatThrownBy(() -> client.queueGroups().update(name, name, config -> config.ephemeral(true)))
                .hasMessageContaining("create another group");

        client.queueGroups().delete(name, name);
        assertThat(client.topics().list(name)).hasSize(1);
    }

    /** nsq#883. */
    @Test
    void shouldServeAReaderThatReturnsWhileItsEphemeralChannelEnds() throws IOException {
        reader(1, "race", "lasting", 0);
        NsqSocket writer = connect(1);
        for (int i = 0; i < 20; i++) {
            try (NsqSocket reader = reader(1 + i % 3, "race", "c#ephemeral", 5)) {
                writer.publish("race", "" + i);
                for (String text = ""; !text.equals("" + i); ) {
                    text = reader.finish(reader.next());
                    assertThat(text).containsOnlyDigits();
                }
            }
        }
    }

    /** nsq#1288 and nsq#407. */
    @Test
    void shouldKeepEphemeralMessagesOverQuickRequeuesAndTouches() throws IOException {
        NsqSocket reader = reader(2, "quick", "c#ephemeral", 50);
        http("/mpub?topic=quick", "x\n".repeat(50));
        Set<String> finished = new HashSet<>();
        while (finished.size() < 50) {
            Frame message = reader.next();
            assertThat(message.text()).isEqualTo("x");
            if (message.attempts() < 5) {
                reader.write(("TOUCH " + message.id() + "\n").repeat(2) + "REQ " + message.id() + " 0\n");
            } else {
                reader.finish(message);
                assertThat(finished.add(message.id())).isTrue();
            }
        }
    }

    @Test
    void shouldListAndCloseAConnection() throws IOException {
        NsqSocket socket = connect(2);
        socket.confirm("IDENTIFY\n" + sized("{\"client_id\":\"worker-7\"}"));
        socket.publish("listed", "x");
        socket.subscribe("listed", "c", 1);
        socket.next();

        ListedConnections.closeHolderOfOneMessage(client, "worker-7", "nsq", "it hangs");
        assertThat(socket.next().text()).contains("it hangs");
    }
}
