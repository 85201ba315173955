package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GrpcDialect;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UploadBuffer;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.BackupServiceGrpc.BackupServiceFutureStub;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
import org.junit.jupiter.api.io.TempDir;

/** A client sends more large requests than the node has memory for. */
class CallMemoryTest {
    private static final int CALLS = 50;
    private static final int THREADS = 4;
    private static final int REQUEST_BYTES = 1 << 20;
    private static final int MEMORY = 8 * REQUEST_BYTES;
    private static final MethodDescriptor.Marshaller<BytesValue> BYTES =
            ProtoUtils.marshaller(BytesValue.getDefaultInstance());
    private static final MethodDescriptor<BytesValue, BytesValue> ECHO = MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("test/echo")
            .build();

    private TestInbound inbound;
    private RequestMemory memory;
    private final ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    /** The responses that the test owes. */
    private final BlockingQueue<CompletableFuture<RestoreBatchesResponse>> pending = new LinkedBlockingQueue<>();

    private UploadBuffer other;
    private NodeConfig config;
    private ApiServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start(@TempDir Path data) throws IOException {
        inbound = new TestInbound(2 * MEMORY, MEMORY, data.resolve("uploads"));
        inbound.allowFiles(1 << 30);
        inbound.disk = executor;
        memory = inbound.memory.requests();
        config = ConfigSource.load(
                null,
                Map.of(),
                List.of("listen.host=127.0.0.1", "listen.api-port=" + free(), "listen.node-port=" + free()));
        ApiService hello =
                ApiService.of(ServiceDescriptor.newBuilder("hello").build()).build();
        server = new ApiServer(
                config,
                executor,
                hello,
                new ClusterThreads(executor, executor),
                List.of(),
                null,
                inbound.memory,
                TestResponses.ample());
        server.add(ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getRestoreBatchesMethod(), (context, request) -> {
                    CompletableFuture<RestoreBatchesResponse> response = new CompletableFuture<>();
                    pending.add(response);
                    return response;
                })
                .build());
        server.addForeign(
                ApiService.of(new ServiceDescriptor("test", ECHO))
                        .streaming(ECHO, CallMemoryTest::echo)
                        .build(),
                GrpcDialect.OWN);
        server.started();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", config.apiPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        MoreExecutors.shutdownAndAwaitTermination(executor, Duration.ofMinutes(1));
        if (other != null) {
            other.release();
        }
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
        fillUploads();
        Files.createFile(inbound.folder);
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
    void shouldPassMessagesOfAllSizesInOrderWhileOtherUploadsHaveTheMemory() throws Exception {
        fillUploads();
        Random random = new Random(1);
        List<BytesValue> sent = new ArrayList<>();
        for (int size : new int[] {0, 1, 5_000, 17 << 20, 4_000, 16_380, 0, 70_000, 2}) {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            sent.add(BytesValue.of(ByteString.copyFrom(bytes)));
        }
        var call = ClientCalls.blockingBidiStreamingCall(
                channel,
                ECHO,
                CallOptions.DEFAULT
                        .withMaxInboundMessageSize(Integer.MAX_VALUE)
                        .withOnReadyThreshold(Integer.MAX_VALUE)
                        .withDeadlineAfter(2, TimeUnit.MINUTES));

        for (BytesValue message : sent) {
            call.write(message);
        }
        call.halfClose();

        for (BytesValue message : sent) {
            assertThat(message.equals(call.read())).isTrue();
        }
        assertThat(call.read()).isNull();
        assertThat(inbound.folder).exists();
    }

    @Test
    void shouldStopReadingWhileTheDiskStallsAndLetASlowUploadWaitForTheHeap() throws Exception {
        fillUploads();
        BlockingQueue<Runnable> diskWork = new LinkedBlockingQueue<>();
        inbound.disk = diskWork::add;
        Runnable release = inbound.exhaustRequests();
        var call = BackupServiceGrpc.newFutureStub(channel)
                .restoreBatches(RestoreBatchesRequest.newBuilder()
                        .addBatches(ByteString.copyFrom(new byte[REQUEST_BYTES]))
                        .build());

        Runnable write = diskWork.poll(2, TimeUnit.MINUTES);
        inbound.pass(Duration.ofMinutes(1));
        assertThat(inbound.memory.uploads().used()).isLessThan(MEMORY + 100_000);
        inbound.disk = executor;
        write.run();
        while (!call.isDone() && inbound.files.used() + inbound.memory.uploads().used() < MEMORY + REQUEST_BYTES) {
            Thread.sleep(5);
        }
        release.run();

        pending.poll(2, TimeUnit.MINUTES).complete(RestoreBatchesResponse.getDefaultInstance());
        assertThat(call.get()).isNotNull();
    }

    @Test
    void shouldCountARequestOfAnotherNodeUntilItsAnswer() throws Exception {
        channel.shutdownNow();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", config.nodePort())
                .usePlaintext()
                .build();
        var call = BackupServiceGrpc.newFutureStub(channel)
                .restoreBatches(RestoreBatchesRequest.newBuilder()
                        .addBatches(ByteString.copyFrom(new byte[REQUEST_BYTES]))
                        .build());

        CompletableFuture<RestoreBatchesResponse> response = pending.poll(2, TimeUnit.MINUTES);
        assertThat(inbound.memory.forwarded().used()).isGreaterThan(REQUEST_BYTES);
        response.complete(RestoreBatchesResponse.getDefaultInstance());
        call.get();

        assertThat(inbound.memory.forwarded().used()).isZero();
    }

    private void fillUploads() {
        other = inbound.memory
                .uploads()
                .open(() -> TestInbound.OTHER_PORT, null)
                .begin(ByteBufAllocator.DEFAULT, MEMORY);
        other.allocateAll();
    }

    private static RequestStream<BytesValue> echo(RequestContext context, ResponseStream<BytesValue> responses) {
        return new RequestStream<>() {
            @Override
            public void receive(BytesValue message) {
                responses.send(message);
            }

            @Override
            public void halfClose() {
                responses.end();
            }
        };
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
