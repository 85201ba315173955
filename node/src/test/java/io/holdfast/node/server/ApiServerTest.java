package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.SubmitMetadataRequest;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApiServerTest {
    private final AtomicReference<RequestContext> seen = new AtomicReference<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private NodeConfig config;
    private ApiServer server;

    @BeforeEach
    void start() throws IOException {
        config = ConfigSource.load(
                null,
                Map.of(),
                List.of("listen.host=127.0.0.1", "listen.api-port=" + free(), "listen.node-port=" + free()));
        server = new ApiServer(
                config,
                Runnable::run,
                empty(NodeServiceGrpc.getServiceDescriptor()),
                new ClusterThreads(Runnable::run, Runnable::run),
                List.of("google.pubsub.v1"),
                null,
                TestInbound.ample().memory,
                TestResponses.ample());
        server.add(ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getRestoreBatchesMethod(), (context, request) -> {
                    seen.set(context);
                    return CompletableFuture.completedFuture(RestoreBatchesResponse.getDefaultInstance());
                })
                .build());
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        server.close();
    }

    static int free() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** A service whose operations all have an empty answer. */
    static ApiService empty(ServiceDescriptor descriptor) {
        ApiService.Builder service = ApiService.of(descriptor);
        descriptor.getMethods().forEach(method -> addEmpty(service, method));
        return service.build();
    }

    private static <Q, R> void addEmpty(ApiService.Builder service, MethodDescriptor<Q, R> method) {
        R nothing = method.parseResponse(InputStream.nullInputStream());
        service.unary(method, (context, request) -> CompletableFuture.completedFuture(nothing));
    }

    private Channel channel(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        channels.add(channel);
        return channel;
    }

    @Test
    void shouldRefuseInternalCallsOnTheClientPort() {
        Channel clients = channel(config.apiPort());
        assertThatThrownBy(() -> NodeServiceGrpc.newBlockingStub(clients)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .submitMetadata(SubmitMetadataRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class);
        server.addInternal(empty(QueueNodeServiceGrpc.getServiceDescriptor()));
        server.started();
        assertThatThrownBy(() -> NodeServiceGrpc.newBlockingStub(clients)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .submitMetadata(SubmitMetadataRequest.getDefaultInstance()))
                .hasMessageContaining("UNIMPLEMENTED");
        assertThatThrownBy(() -> QueueNodeServiceGrpc.newBlockingStub(clients)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .settlePartition(SettlePartitionRequest.getDefaultInstance()))
                .hasMessageContaining("UNIMPLEMENTED");
    }

    @Test
    void shouldRefuseNodesOfAnotherClusterExceptForHello() throws IOException {
        server.belongTo("ours");
        String address = "127.0.0.1:" + config.nodePort();
        SubmitMetadataRequest request = SubmitMetadataRequest.getDefaultInstance();
        try (NodeChannels theirs = new NodeChannels(null, () -> "theirs");
                NodeChannels ours = new NodeChannels(null, () -> "ours")) {
            assertThatThrownBy(() -> theirs.node(address, 30_000).submitMetadata(request))
                    .hasMessageContaining("belongs to cluster ours");
            assertThatThrownBy(() -> BackupServiceGrpc.newBlockingStub(theirs.to(address))
                            .restoreBatches(RestoreBatchesRequest.getDefaultInstance()))
                    .hasMessageContaining("belongs to cluster ours");
            assertThat(theirs.node(address, 30_000).hello(HelloRequest.getDefaultInstance()))
                    .isNotNull();
            assertThat(ours.node(address, 30_000).submitMetadata(request)).isNotNull();
        }
        assertThat(NodeServiceGrpc.newBlockingStub(channel(config.nodePort())).submitMetadata(request))
                .as("an older version names no cluster")
                .isNotNull();
    }

    /** Also a forwarded request may come from a newer version. */
    @Test
    void shouldRefuseFieldsThatItDoesNotKnow() {
        RestoreBatchesRequest fromTheFuture = RestoreBatchesRequest.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(77, Field.newBuilder().addVarint(1).build())
                        .build())
                .build();
        for (int port : List.of(config.apiPort(), config.nodePort())) {
            assertThatThrownBy(() -> BackupServiceGrpc.newBlockingStub(channel(port))
                            .withDeadlineAfter(30, TimeUnit.SECONDS)
                            .restoreBatches(fromTheFuture))
                    .hasMessageContaining("field 77 of RestoreBatchesRequest");
        }
        assertThat(seen).hasValue(null);
    }

    @Test
    void shouldAnswerNodesWhileStarting() {
        assertThat(NodeServiceGrpc.newBlockingStub(channel(config.nodePort()))
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .hello(HelloRequest.getDefaultInstance()))
                .isNotNull();
    }

    @Test
    void shouldRefusePubSubWithoutDetailsWhileStarting() {
        var acknowledge = NodeServiceGrpc.getHelloMethod().toBuilder()
                .setFullMethodName("google.pubsub.v1.Subscriber/Acknowledge")
                .build();

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        channel(config.apiPort()),
                        acknowledge,
                        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
                        HelloRequest.getDefaultInstance()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                    assertThat(StatusProto.fromThrowable(refused).getDetailsList())
                            .isEmpty();
                });
    }

    @Test
    void shouldBelieveOnlyNodesForWhomACallWasForwarded() {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("holdfast-forwarded-for-bin", Metadata.BINARY_BYTE_MARSHALLER),
                "USER:alice".getBytes(StandardCharsets.UTF_8));

        restore(config.nodePort(), headers);
        assertThat(seen.get().principal()).isEqualTo(Principal.ofUser("alice"));
        assertThat(seen.get().isForwarded()).isTrue();

        restore(config.apiPort(), headers);
        assertThat(seen.get().principal()).isEqualTo(Principal.ANONYMOUS);
        assertThat(seen.get().isForwarded()).isFalse();
    }

    private void restore(int port, Metadata headers) {
        assertThat(BackupServiceGrpc.newBlockingStub(ClientInterceptors.intercept(
                                channel(port), MetadataUtils.newAttachHeadersInterceptor(headers)))
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .restoreBatches(RestoreBatchesRequest.getDefaultInstance()))
                .isNotNull();
    }
}
