package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.node.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group whose host a node does not allow, after a restart and after a restore. */
@Tag("ci")
class PushRestoreTest {
    private final String host = OneNode.newHost();
    private final BlockingQueue<String> posts = new LinkedBlockingQueue<>();
    private HttpServer server;
    private String endpoint;
    private String allowed;

    @TempDir
    Path directory;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            posts.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        endpoint = "http://127.0.0.1:" + server.getAddress().getPort() + "/g";
        allowed = "push.allowed-hosts=127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static void publish(Node node) {
        try (HoldfastClient client = HoldfastClient.connect(node.address());
                Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("t", null, new byte[1])).join();
        }
    }

    @Test
    void shouldKeepItsRecordsUntilTheHostIsAllowed() throws Exception {
        Path first = directory.resolve("first");
        Path second = directory.resolve("second");
        String backup = directory.resolve("backup").toString();
        try (Node node = OneNode.start(first, host, allowed)) {
            CommandRun.output("topic", "create", "t", "--partitions", "1", "-a", node.address());
            CommandRun.output("queue", "create", "t", "g", "--push-endpoint", endpoint, "-a", node.address());
            publish(node);
            assertThat(posts.take()).isEqualTo("/g");
        }
        try (Node node = OneNode.start(first, host, allowed.replace("127.0.0.1", "localhost"))) {
            publish(node);
            CommandRun.output("queue", "update", "t", "g", "--lease", "1m", "-a", node.address());
            CommandRun.output("backup", "create", backup, "-a", node.address());
            String witness = endpoint.replace("127.0.0.1", "localhost") + "2";
            CommandRun.output("queue", "create", "t", "g2", "--push-endpoint", witness, "-a", node.address());
            assertThat(List.of(posts.take(), posts.take())).containsOnly("/g2");
        }
        try (Node node = OneNode.start(second, host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            assertThat(CommandRun.of("backup", "restore", backup, "-a", node.address())
                            .err())
                    .contains("push.allowed-hosts", "--resume");
            assertThat(client.mirrors().describe("t").status().isReadOnly()).isTrue();
            assertThat(StoredState.values(client, "t")).hasSize(2);
            assertThat(CommandRun.of("mirror", "status", "-a", node.address()).out())
                    .asString(UTF_8)
                    .contains("its restore has not finished");
        }
        assertThat(posts).isEmpty();

        try (Node node = OneNode.start(second, host, allowed)) {
            CommandRun.output("backup", "restore", backup, "--resume", "-a", node.address());
            assertThat(posts.take()).isEqualTo("/g");
        }
        Node restarted = OneNode.start(first, host, allowed);
        try (restarted) {
            assertThat(posts.take()).isEqualTo("/g");
        }
    }
}
