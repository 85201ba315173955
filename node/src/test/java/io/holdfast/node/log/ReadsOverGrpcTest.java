package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.response.ResponseSlot;
import io.holdfast.node.server.ApiServer;
import io.holdfast.node.server.ClusterThreads;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The memory of responses on real connections. The port for clients forwards each read to the port for nodes, which has one batch. */
class ReadsOverGrpcTest {
    private static final int BATCH_BYTES = 3 << 20;

    private final MemoryShare share = MemoryShare.of(8 << 20);
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final AtomicLong clock = new AtomicLong();
    private final ResponseBudget budget = new ResponseBudget(share, threads, new Timer() {
        @Override
        public void schedule(Runnable task, long delayNanos) {
            threads.schedule(task, 10, TimeUnit.MILLISECONDS);
        }

        @Override
        public long nanoTime() {
            return clock.get();
        }
    });
    private final CompletableFuture<Void> stored = new CompletableFuture<>();
    private final CompletableFuture<Void> waitsForBatch = new CompletableFuture<>();
    private ApiServer server;
    private ManagedChannel clients;
    private ManagedChannel nodes;

    @BeforeEach
    void start() throws IOException {
        NodeConfig config;
        try (ServerSocket api = new ServerSocket(0);
                ServerSocket node = new ServerSocket(0)) {
            config = ConfigSource.load(
                    null,
                    Map.of(),
                    List.of(
                            "listen.host=127.0.0.1",
                            "listen.api-port=" + api.getLocalPort(),
                            "listen.node-port=" + node.getLocalPort()));
        }
        server = new ApiServer(
                config,
                threads,
                ApiService.of(new ServiceDescriptor("none")).build(),
                new ClusterThreads(threads, threads),
                List.of(),
                null,
                TestInbound.ample().memory,
                budget);
        clients = connect(config.apiPort());
        nodes = connect(config.nodePort());
        server.add(ApiService.of(new ServiceDescriptor(
                        LogServiceGrpc.SERVICE_NAME,
                        LogServiceGrpc.getReadMethod(),
                        LogServiceGrpc.getReadLastValuesMethod()))
                .unary(LogServiceGrpc.getReadMethod(), this::read)
                .unary(
                        LogServiceGrpc.getReadLastValuesMethod(),
                        (context, request) ->
                                CompletableFuture.completedFuture(ReadLastValuesResponse.getDefaultInstance()))
                .build());
        server.add(ApiService.of(
                        new ServiceDescriptor(StreamServiceGrpc.SERVICE_NAME, StreamServiceGrpc.getFindRecordsMethod()))
                .unary(StreamServiceGrpc.getFindRecordsMethod(), this::find)
                .build());
        server.started();
    }

    private static ManagedChannel connect(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .flowControlWindow(64 << 10)
                .usePlaintext()
                .build();
    }

    private CompletableFuture<ReadResponse> read(RequestContext context, ReadRequest request) {
        if (!(context.allowance() instanceof MemoryGrant grant)) {
            return GrpcFutures.future(RemoteReads.read(context, nodes, request, 1 << 20));
        }
        if (request.hasWait()) {
            waitsForBatch.complete(null);
        } else if (!stored.isDone()) {
            return CompletableFuture.completedFuture(ReadResponse.getDefaultInstance());
        }
        return stored.thenApply(ok -> {
            grant.need(BATCH_BYTES);
            return ReadResponse.newBuilder()
                    .setBatches(ByteString.copyFrom(new byte[BATCH_BYTES]))
                    .build();
        });
    }

    /** The stream gets its only record as soon as a search waits. */
    private CompletableFuture<FindRecordsResponse> find(RequestContext context, FindRecordsRequest request) {
        boolean startsAfterRecord = stored.isDone() && request.getStart().getLatest();
        if (request.hasWait()) {
            stored.complete(null);
        }
        FindRecordsResponse.Builder page = FindRecordsResponse.newBuilder().setNextOffset(stored.isDone() ? 1 : 0);
        if (stored.isDone() && !startsAfterRecord) {
            ((MemoryGrant) context.allowance()).need(100);
            page.addRecordsBuilder();
        }
        return CompletableFuture.completedFuture(page.build());
    }

    private RequestContext ofClient() {
        return RequestContext.ofNode(1).withAllowance(new ResponseSlot(budget.recipient(() -> "ann"), 1));
    }

    @AfterEach
    void stop() {
        clients.shutdownNow();
        nodes.shutdownNow();
        server.close();
        threads.shutdownNow();
    }

    @Test
    void shouldHoldNothingWhileAForwardedReadWaitsForRecords() throws Exception {
        Future<ReadResponse> read = LogServiceGrpc.newFutureStub(clients)
                .read(ReadRequest.newBuilder()
                        .setWait(Durations.fromSeconds(60))
                        .build());
        waitsForBatch.get(1, TimeUnit.MINUTES);
        assertThat(share.used()).isZero();

        stored.complete(null);

        assertThat(read.get(1, TimeUnit.MINUTES).getBatches().size()).isEqualTo(BATCH_BYTES);
        until(() -> share.used() == 0);
    }

    @Test
    void shouldFindTheRecordForWhichAForwardedSearchHasWaitedAtTheEnd() throws Exception {
        FindRecordsRequest request = FindRecordsRequest.newBuilder()
                .setStart(Start.newBuilder().setLatest(true))
                .setWait(Durations.fromSeconds(60))
                .build();

        FindRecordsResponse page =
                RemoteReads.find(ofClient(), nodes, request, 1 << 20).get(1, TimeUnit.MINUTES);

        assertThat(page.getRecordsCount()).isOne();
    }

    @Test
    void shouldKeepOnlyTheMemoryThatForwardedLastValuesNeed() throws Exception {
        RemoteReads.lastValues(ofClient(), nodes, ReadLastValuesRequest.getDefaultInstance(), 1 << 20)
                .get(1, TimeUnit.MINUTES);

        assertThat(share.used()).isZero();
    }

    @Test
    void shouldEvictACallThatIsNotReadAndKeepItsConnection() throws Exception {
        stored.complete(null);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Status> ended = new CompletableFuture<>();
        ClientCall<ReadRequest, ReadResponse> unread =
                clients.newCall(LogServiceGrpc.getReadMethod(), CallOptions.DEFAULT);
        unread.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        begun.complete(null);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                new Metadata());
        unread.sendMessage(ReadRequest.getDefaultInstance());
        unread.halfClose();
        begun.get(1, TimeUnit.MINUTES);

        CompletableFuture<Reservation> other = budget.recipient(() -> "other").reserve(4 << 20, 4 << 20);
        assertThat(other).isNotDone();
        until(() -> clock.addAndGet(TimeUnit.SECONDS.toNanos(5)) > 0 && other.isDone());
        other.join().close();
        unread.request(1);

        assertThat(ended.get(1, TimeUnit.MINUTES).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(LogServiceGrpc.newBlockingStub(clients)
                        .read(ReadRequest.getDefaultInstance())
                        .getBatches()
                        .size())
                .isEqualTo(BATCH_BYTES);
        until(() -> share.used() == 0);
    }

    private static void until(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            Thread.sleep(10);
        }
    }
}
