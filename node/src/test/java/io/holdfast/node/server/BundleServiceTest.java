package io.holdfast.node.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.UnknownFieldSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.BundledCalls;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.peer.PeerStream;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both ends of a stream of calls, over a socket. */
class BundleServiceTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final RestoreBatchesResponse DONE = RestoreBatchesResponse.getDefaultInstance();

    private record Arrived(
            RequestContext context, String topic, boolean isInPool, CompletableFuture<RestoreBatchesResponse> answer) {}

    private final ThreadLocal<Boolean> isInPool = ThreadLocal.withInitial(() -> false);
    private final BlockingQueue<Arrived> arrived = new LinkedBlockingQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private NodeConfig config;
    private ApiServer server;
    private NodeChannels channels;
    private BundledCalls calls;

    @BeforeEach
    void start() throws IOException {
        InetAddress local = InetAddress.getLoopbackAddress();
        try (ServerSocket api = new ServerSocket(0, 1, local);
                ServerSocket node = new ServerSocket(0, 1, local)) {
            config = ConfigSource.load(
                    null,
                    Map.of(),
                    List.of(
                            "listen.host=127.0.0.1",
                            "listen.api-port=" + api.getLocalPort(),
                            "listen.node-port=" + node.getLocalPort()));
        }
        ApiService.Builder hello = ApiService.of(NodeServiceGrpc.getServiceDescriptor());
        NodeServiceGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method -> hello.unary(method, (context, request) -> new CompletableFuture<>()));
        server = new ApiServer(
                config,
                this::runInPool,
                hello.build(),
                new ClusterThreads(Runnable::run, Runnable::run),
                List.of(),
                null,
                TestInbound.ample().memory,
                TestResponses.ample());
        server.add(ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(
                        BackupServiceGrpc.getRestoreBatchesMethod(),
                        (context, request) -> {
                            Arrived one = new Arrived(
                                    context,
                                    request.getPartition().getTopic(),
                                    isInPool.get(),
                                    new CompletableFuture<>());
                            arrived.add(one);
                            return one.answer;
                        },
                        request -> request.getPartition().getTopic().startsWith("quick"))
                .build());
        server.started();
        channels = new NodeChannels(null, () -> "ours");
        calls = to(config.nodePort());
    }

    private void runInPool(Runnable task) {
        isInPool.set(true);
        try {
            task.run();
        } finally {
            isInPool.remove();
        }
    }

    private BundledCalls to(int port) {
        return new BundledCalls(channels.to("127.0.0.1:" + port), Timer.of(timer));
    }

    @AfterEach
    void stop() {
        channels.close();
        server.close();
        timer.shutdownNow();
    }

    private CompletableFuture<RestoreBatchesResponse> call(String topic, Duration timeout) {
        return call(
                RestoreBatchesRequest.newBuilder()
                        .setPartition(TopicPartition.newBuilder().setTopic(topic)),
                timeout);
    }

    private CompletableFuture<RestoreBatchesResponse> call(RestoreBatchesRequest.Builder request, Duration timeout) {
        return calls.call(
                BackupServiceGrpc.getRestoreBatchesMethod(), request.build(), "USER:alice", timeout.toNanos());
    }

    private Arrived next() throws InterruptedException {
        return Objects.requireNonNull(arrived.poll(60, SECONDS), "no call has arrived");
    }

    private static Refusal refusal(CompletableFuture<?> call) {
        Throwable failure = catchThrowable(() -> call.get(60, SECONDS));
        assertThat(failure).hasCauseInstanceOf(RuntimeException.class);
        return Errors.refusal(failure.getCause());
    }

    @Test
    void shouldAnswerEachCallByItself() throws Exception {
        CompletableFuture<RestoreBatchesResponse> first = call("first", LONG);
        Arrived waiting = next();
        CompletableFuture<RestoreBatchesResponse> second = call("second", LONG);

        next().answer
                .completeExceptionally(
                        Refusal.of(ErrorReason.ERROR_REASON_NOT_LEADER, "ask node 2", Map.of("leader_node", "2")));

        Refusal refusal = refusal(second);
        assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_NOT_LEADER);
        assertThat(refusal.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(refusal.facts()).containsEntry("leader_node", "2");
        assertThat(first).isNotDone();
        waiting.answer.complete(DONE);
        assertThat(first.get(60, SECONDS)).isEqualTo(DONE);
        assertThat(waiting.context.principal()).isEqualTo(Principal.ofUser("alice"));
        assertThat(waiting.context.isForwarded()).isTrue();
    }

    @Test
    void shouldKeepOnlySmallCallsThatCannotBlockOffThePool() throws Exception {
        call("quick", LONG);
        assertThat(next().isInPool).isFalse();

        call("other", LONG);
        assertThat(next().isInPool).isTrue();

        call("quick" + "t".repeat(100_000), LONG);
        assertThat(next().isInPool).isTrue();
    }

    @Test
    void shouldCarryMoreThanAMessageHoldsAndMoreCallsThanAConnectionHasStreams() throws Exception {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            all.add(call(i < 40 ? "t".repeat(PeerStream.BATCH_BYTES_MAX - 100) : "t", LONG));
        }

        List<Arrived> open = new ArrayList<>();
        while (open.size() < all.size()) {
            open.add(next());
        }
        open.forEach(one -> one.answer.complete(DONE));

        assertThat(CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)))
                .succeedsWithin(60, SECONDS);
    }

    @Test
    void shouldEndOnlyTheCallWhoseDeadlinePasses() throws Exception {
        CompletableFuture<RestoreBatchesResponse> patient = call("patient", LONG);
        Arrived waiting = next();

        for (int i = 0; i < 2; i++) {
            Refusal late = refusal(call("late", Duration.ofMillis(50)));
            assertThat(late.reason()).isEqualTo(ErrorReason.ERROR_REASON_DEADLINE_EXPIRED);
            assertThat(late.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        }

        waiting.answer.complete(DONE);
        assertThat(patient.get(60, SECONDS)).isEqualTo(DONE);
    }

    @Test
    void shouldNotKnowTheOutcomeIfTheStreamBreaks() throws Exception {
        CompletableFuture<RestoreBatchesResponse> lost = call("lost", LONG);
        Arrived waiting = next();

        channels.close();

        assertThat(refusal(lost).outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(waiting.context.cancelled()).succeedsWithin(60, SECONDS);
    }

    @Test
    void shouldRefuseOtherClustersAndOpenANewStreamForTheNextCall() throws Exception {
        server.belongTo("theirs");
        assertThat(catchThrowable(() -> call("refused", LONG).get(60, SECONDS)))
                .hasMessageContaining("belongs to cluster theirs");

        server.belongTo("ours");
        call("taken", LONG);

        assertThat(next().topic).isEqualTo("taken");
    }

    @Test
    void shouldRefuseFieldsThatItDoesNotKnow() {
        UnknownFieldSet newer = UnknownFieldSet.newBuilder()
                .addField(77, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();

        Refusal refusal = refusal(call(RestoreBatchesRequest.newBuilder().setUnknownFields(newer), LONG));

        assertThat(refusal.message()).contains("field 77 of RestoreBatchesRequest");
        assertThat(arrived).isEmpty();
    }

    @Test
    void shouldNotServeClients() {
        calls = to(config.apiPort());

        assertThat(catchThrowable(() -> call("t", LONG).get(60, SECONDS))).hasMessageContaining("UNIMPLEMENTED");
        assertThat(arrived).isEmpty();
    }
}
