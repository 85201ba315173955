package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests that a node forwards never delay the calls of the cluster, nor each other by waiting. */
class NodePortTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** More than one connection of a client may have. */
    private static final int WAITING = 1_500;

    private final ExecutorService requests = Executors.newSingleThreadExecutor();
    private final CountDownLatch arrived = new CountDownLatch(WAITING);
    private ApiServer server;
    private NodeChannels channels;
    private String address;

    @BeforeEach
    void start() throws IOException {
        NodeConfig config = ConfigSource.load(
                null,
                Map.of(),
                List.of(
                        "listen.host=127.0.0.1",
                        "listen.api-port=" + ApiServerTest.free(),
                        "listen.node-port=" + ApiServerTest.free()));

        server = new ApiServer(
                config,
                requests,
                ApiServerTest.empty(NodeServiceGrpc.getServiceDescriptor()),
                new ClusterThreads(Runnable::run, Runnable::run),
                List.of(),
                null,
                TestInbound.ample().memory,
                TestResponses.ample());
        server.add(ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getRestoreBatchesMethod(), (context, request) -> {
                    arrived.countDown();
                    return new CompletableFuture<RestoreBatchesResponse>();
                })
                .build());
        channels = new NodeChannels(null, () -> "");
        address = "127.0.0.1:" + config.nodePort();
    }

    @AfterEach
    void stop() {
        channels.close();
        server.close();
        requests.shutdownNow();
    }

    @Test
    void shouldAcceptAllForwardedCallsThatWait() throws InterruptedException {
        assertThat(ping()).succeedsWithin(PATIENCE);

        for (int i = 0; i < WAITING; i++) {
            GrpcFutures.future(BackupServiceGrpc.newFutureStub(channels.forRequests(address))
                            .restoreBatches(RestoreBatchesRequest.getDefaultInstance()))
                    .exceptionally(cancelledAtTheEnd -> null);
        }

        assertThat(arrived.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(ping()).succeedsWithin(PATIENCE);
    }

    @Test
    void shouldAnswerPingsWhileAllThreadsForRequestsAreBusy() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        requests.execute(release::join);

        try {
            assertThat(ping()).succeedsWithin(PATIENCE);
        } finally {
            release.complete(null);
        }
    }

    private CompletableFuture<HelloResponse> ping() {
        return channels.ask(address, PATIENCE.toMillis(), stub -> stub.hello(HelloRequest.getDefaultInstance()));
    }
}
