package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UploadMemory;
import io.holdfast.node.request.UploadMemory.Upload;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.BackupServiceGrpc.BackupServiceFutureStub;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client sends more large requests than the node has memory for. */
class CallMemoryTest {
    private static final int CALLS = 50;
    private static final int THREADS = 4;
    private static final int REQUEST_BYTES = 1 << 20;
    private static final int MEMORY = 8 * REQUEST_BYTES;

    private final TestInbound inbound = new TestInbound(2 * MEMORY, MEMORY);
    private final RequestMemory memory = inbound.memory.requests();
    private final ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    /** The responses that the test owes. */
    private final BlockingQueue<CompletableFuture<RestoreBatchesResponse>> pending = new LinkedBlockingQueue<>();

    private ApiServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        NodeConfig config = ConfigSource.load(
                null,
                Map.of(),
                List.of("listen.host=127.0.0.1", "listen.api-port=" + free(), "listen.node-port=" + free()));
        ApiService hello =
                ApiService.of(ServiceDescriptor.newBuilder("hello").build()).build();
        server = new ApiServer(config, executor, hello, List.of(), null, inbound.memory, TestResponses.ample());
        server.add(ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getRestoreBatchesMethod(), (context, request) -> {
                    CompletableFuture<RestoreBatchesResponse> response = new CompletableFuture<>();
                    pending.add(response);
                    return response;
                })
                .build());
        server.started();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", config.apiPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        executor.shutdownNow();
    }

    private static int free() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Test
    void shouldRefuseRequestsAboveTheLimit() throws Exception {
        sendTooMany(BackupServiceGrpc.newFutureStub(channel));
    }

    /** A small request may be large after decompression. */
    @Test
    void shouldCountWhatIsInCompressedRequests() throws Exception {
        sendTooMany(BackupServiceGrpc.newFutureStub(channel).withCompression("gzip"));
    }

    /** A channel ends only after it has sent all its data. */
    @Test
    void shouldLetAClientFinishARefusedRequestThatExceedsTheWindow() throws Exception {
        Upload other = inbound.memory.uploads().open(() -> TestInbound.OTHER_PORT, null);
        other.begin(0);
        other.add(2 * MEMORY);
        assertThat(other.tryRead(2 * MEMORY)).isTrue();
        RestoreBatchesRequest request = RestoreBatchesRequest.newBuilder()
                .addBatches(ByteString.copyFrom(new byte[11 << 20]))
                .build();

        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> BackupServiceGrpc.newBlockingStub(channel).restoreBatches(request))
                    .hasMessageContaining("try again in a moment");
        }

        assertThat(channel.shutdown().awaitTermination(2, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void shouldAcceptASmallRequestWhileUploadsHaveAllTurns() {
        UploadMemory uploads = inbound.memory.uploads();
        for (int bytes : new int[] {MEMORY, 2 * REQUEST_BYTES, 100_000}) {
            Upload upload = uploads.open(() -> TestInbound.OTHER_PORT, null);
            upload.begin(0);
            upload.add(bytes);

            assertThat(upload.tryRead(bytes)).isTrue();
        }
    }

    /** A call reads nothing until it has a thread. */
    @Test
    void shouldCloseAConnectionWhoseUnreadBytesHaveNoMemory() throws Exception {
        MemoryShare windows = inbound.memory.grpcWindows();
        CompletableFuture<Void> busy = new CompletableFuture<>();
        for (int i = 0; i < THREADS; i++) {
            executor.execute(busy::join);
        }
        ListenableFuture<RestoreBatchesResponse> call = BackupServiceGrpc.newFutureStub(channel)
                .restoreBatches(RestoreBatchesRequest.newBuilder()
                        .addBatches(ByteString.copyFrom(new byte[REQUEST_BYTES]))
                        .build());

        try {
            windows.take(windows.bytesMax());
            assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).isInstanceOf(ExecutionException.class);
            assertThat(windows.used()).isEqualTo(windows.bytesMax());
        } finally {
            busy.complete(null);
        }
    }

    private void sendTooMany(BackupServiceFutureStub stub) throws Exception {
        RestoreBatchesRequest request = RestoreBatchesRequest.newBuilder()
                .addBatches(ByteString.copyFrom(new byte[REQUEST_BYTES]))
                .build();
        List<ListenableFuture<RestoreBatchesResponse>> calls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            calls.add(stub.withDeadlineAfter(60, TimeUnit.SECONDS).restoreBatches(request));
        }
        int refused = 0;
        while (pending.size() + refused < CALLS) {
            refused = (int) calls.stream().filter(ListenableFuture::isDone).count();
            assertThat(memory.used()).isLessThan(MEMORY + REQUEST_BYTES); // counts a part before it refuses it
            Thread.sleep(5);
        }
        // On a busy machine, parts of all requests may fill the memory, so that none is complete.
        assertThat(pending).hasSizeLessThanOrEqualTo(MEMORY / REQUEST_BYTES);

        pending.forEach(response -> response.complete(RestoreBatchesResponse.getDefaultInstance()));

        int answered = 0;
        for (ListenableFuture<RestoreBatchesResponse> call : calls) {
            try {
                call.get();
                answered++;
            } catch (ExecutionException e) {
                assertThat(e).hasMessageContaining("RESOURCE_EXHAUSTED: try again in a moment");
            }
        }
        assertThat(answered).isEqualTo(pending.size());
        for (int i = 0; i < 6000 && inbound.used() > 0; i++) { // a call gives its memory back after its response
            Thread.sleep(5);
        }
        assertThat(inbound.used()).isZero();
        pending.clear();
        ListenableFuture<RestoreBatchesResponse> next =
                stub.withDeadlineAfter(60, TimeUnit.SECONDS).restoreBatches(request);
        CompletableFuture<RestoreBatchesResponse> response = pending.poll(30, TimeUnit.SECONDS);
        assertThat(response).isNotNull();
        response.complete(RestoreBatchesResponse.getDefaultInstance());
        assertThat(next.get()).isNotNull();
    }
}
