package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.FreePorts;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishMessagesResponse;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.SubjectServiceGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only initial node, and what it takes for a first start. */
class NodeStartTest {
    @TempDir
    private Path folder;

    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private List<String> settings;
    private NodeConfig config;

    @BeforeEach
    void configure() throws IOException {
        List<Integer> ports = FreePorts.find(3);
        settings = List.of(
                "node.data-dir=" + folder.resolve("data"),
                "listen.api-port=" + ports.get(0),
                "listen.raft-port=" + ports.get(1),
                "listen.node-port=" + ports.get(2),
                "listen.http-port=0",
                "advertise.api=log.invalid:17400",
                "cluster.initial-nodes=1@127.0.0.1:" + ports.get(2),
                "shutdown.timeout=0s");
        config = ConfigSource.loadForDevelopment(System.getenv(), settings);
    }

    private Node start() throws Exception {
        return Node.start(config, "test", fatal::add);
    }

    @Test
    void shouldRefuseToStartWithoutItsStateTables() throws Exception {
        start().close();
        Files.move(config.dataDirectory().resolve("state"), folder.resolve("lost"));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> start().close())
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("state tables that belong to it are missing");
        }
    }

    @Test
    void shouldNotServeAClusterThatWasFoundToBeASecondOne() throws Exception {
        start().close();
        Files.writeString(config.dataDirectory().resolve("other-cluster"), "first\n");

        assertThatThrownBy(() -> start().close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("--rejoin");

        try (NodeRepair repair = NodeRepair.open(config.dataDirectory())) {
            repair.carryOut(repair.plan(true));
        }
        start().close();
    }

    @Test
    void shouldGiveClientsItsAdvertisedAddress() throws Exception {
        try (Node node = start();
                NodeChannels channels = new NodeChannels(null, () -> "")) {
            GetRoutesResponse routes = RouteServiceGrpc.newBlockingStub(channels.to(node.address()))
                    .getRoutes(GetRoutesRequest.getDefaultInstance());

            assertThat(routes.getNodes(0).getAddress()).isEqualTo("log.invalid:17400");
        }
    }

    @Test
    void shouldPublishToSubjectsWithoutProtocols() throws Exception {
        try (Node node = start();
                NodeChannels channels = new NodeChannels(null, () -> "")) {
            PublishMessagesRequest.Builder request = PublishMessagesRequest.newBuilder();
            request.addRecordsBuilder().setSubject("news");

            PublishMessagesResponse response = SubjectServiceGrpc.newBlockingStub(channels.to(node.address()))
                    .publishMessages(request.build());

            assertThat(response.getResultsList()).containsExactly(MessageResult.getDefaultInstance());
        }
    }

    @Test
    void shouldFormAClusterOnCommandAndOnlyOnce() throws Exception {
        config = ConfigSource.load(null, Map.of(), settings);
        FutureTask<Node> starting = new FutureTask<>(this::start);
        Thread.ofPlatform().daemon().start(starting);

        ClusterInit.Outcome first = ClusterInit.run(config, missing -> {});

        try (Node node = starting.get()) {
            assertThat(first).isEqualTo(new ClusterInit.Outcome(node.state().clusterId(), true));
            assertThat(ClusterInit.run(config, missing -> {}))
                    .isEqualTo(new ClusterInit.Outcome(first.clusterId(), false));
        }
        start().close();
    }

    @Test
    void shouldServeNoHttpOnTheGrpcPortIfHttpIsOff() throws Exception {
        try (Node node = start()) {
            HttpRequest list = HttpRequest.newBuilder(
                            URI.create("http://" + node.address() + "/v1/projects/shop/topics"))
                    .build();

            assertThatThrownBy(() -> HttpClient.newHttpClient().send(list, BodyHandlers.discarding()))
                    .isInstanceOf(IOException.class);
        }
    }
}
