package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.FakeClient;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamRequest;
import io.holdfast.v1.ReadStreamResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.UserLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A user who may publish and consume 1,000 bytes per second. */
class UserRatesTest {
    private static final int RATE = 1_000;
    /** Takes 99 s beyond the first second, which is free. */
    private static final int LARGE = 100 * RATE;

    private record Task(long dueNanos, Runnable run) {}

    private final ClusterState state = new ClusterState("cluster", 1);
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos));
    private long now = 17;
    private final UserRates rates =
            new UserRates(new UserThrottles(state), () -> now, (task, nanos) -> tasks.add(new Task(now + nanos, task)));

    @BeforeEach
    void limit() throws IOException {
        UserRow.Builder anna = UserRow.newBuilder()
                .setName("anna")
                .setLimits(
                        UserLimits.newBuilder().setPublishBytesPerSecond(RATE).setConsumeBytesPerSecond(RATE));
        MetadataCommand create = MetadataCommand.newBuilder()
                .setPutUser(PutUserCommand.newBuilder().setUser(anna))
                .build();
        state.publish(MetadataCommands.apply(MetadataImage.EMPTY, 1, 0, create, MetadataReply.newBuilder()));
    }

    private void pass(int seconds) {
        long end = now + Duration.ofSeconds(seconds).toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos <= end) {
            Task next = tasks.remove();
            now = next.dueNanos;
            next.run.run();
        }
        now = end;
    }

    private RequestContext waiting(int seconds) {
        return new RequestContext(
                Caller.proven(Principal.ofUser("anna")),
                "",
                now + Duration.ofSeconds(seconds).toNanos(),
                false,
                false,
                new CompletableFuture<>());
    }

    private static ByteString bytes(int count) {
        return ByteString.copyFrom(new byte[count]);
    }

    private static ReadResponse records(int bytes) {
        return ReadResponse.newBuilder().setBatches(bytes(bytes)).build();
    }

    private CompletableFuture<ReadResponse> read(CompletableFuture<ReadResponse> found) {
        return rates.run(waiting(2), LogServiceGrpc.getReadMethod(), ReadRequest.getDefaultInstance(), () -> found);
    }

    private CompletableFuture<ReadResponse> read(int bytes) {
        return read(CompletableFuture.completedFuture(records(bytes)));
    }

    private CompletableFuture<PublishResponse> publish(int seconds, CompletableFuture<PublishResponse> result) {
        PublishRequest request = PublishRequest.newBuilder()
                .addRecords(Record.newBuilder().setValue(bytes(LARGE)))
                .build();
        return rates.run(waiting(seconds), LogServiceGrpc.getPublishMethod(), request, () -> result);
    }

    private CompletableFuture<PublishResponse> publish(int seconds) {
        return publish(seconds, CompletableFuture.completedFuture(PublishResponse.getDefaultInstance()));
    }

    private static Refusal refusal(CompletableFuture<?> response) {
        assertThat(response).isCompletedExceptionally();
        return response.handle((ok, failure) -> Errors.refusal(failure)).join();
    }

    @Test
    void shouldAdmitALargeRecordAndMakeTheNextWait() {
        assertThat(publish(2)).isCompleted();

        CompletableFuture<PublishResponse> next = publish(200);
        pass(98);
        assertThat(next).isNotDone();
        pass(2);
        assertThat(next).isCompleted();
    }

    @Test
    void shouldChargeNothingForWhatItRefuses() {
        publish(2);
        for (int i = 0; i < 3; i++) {
            Refusal refusal = refusal(publish(2));
            assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED);
            assertThat(refusal.retryAfter()).isBetween(Duration.ofSeconds(99), Duration.ofSeconds(100));
        }
        pass(100);
        assertThat(publish(2)).isCompleted();
    }

    @Test
    void shouldChargeNothingForWhatTheTopicRefuses() {
        publish(
                2,
                CompletableFuture.failedFuture(
                        Refusal.later(ErrorReason.ERROR_REASON_TOPIC_FULL, "full", Duration.ofSeconds(1))));
        assertThat(publish(2)).isCompleted();
    }

    @Test
    void shouldKeepTheRatesApart() {
        publish(2);
        assertThat(read(LARGE)).isCompleted();
    }

    @Test
    void shouldRefuseAReadWhoseDeadlineIsTooShort() {
        assertThat(read(LARGE)).isCompleted();
        assertThat(refusal(read(LARGE)).reason()).isEqualTo(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED);
    }

    @Test
    void shouldCountSmallReadsButNotEmptyOnes() {
        assertThat(Stream.generate(() -> read(0)).limit(10_000).toList()).allMatch(CompletableFuture::isDone);
        assertThat(Stream.generate(() -> read(RATE / 10))
                        .limit(100)
                        .filter(one -> one.isDone() && !one.isCompletedExceptionally())
                        .count())
                .isBetween(9L, 11L);
    }

    @Test
    void shouldSendOneOfManyReadsThatBeganTogether() {
        CompletableFuture<ReadResponse> found = new CompletableFuture<>();
        List<CompletableFuture<ReadResponse>> reads =
                Stream.generate(() -> read(found)).limit(10).toList();

        found.complete(records(LARGE));

        assertThat(reads).filteredOn(one -> !one.isCompletedExceptionally()).hasSize(1);
    }

    @Test
    void shouldHoldTheResponsesOfAGatewayAndForgetThoseOfClientsThatLeft() {
        RequestContext leaving = waiting(2);
        assertThat(rates.deliver(waiting(2), LARGE, false)).isCompleted();
        CompletableFuture<Void> dropped = rates.deliver(leaving, LARGE, false);
        CompletableFuture<Void> admitted = rates.admit(waiting(2), 0, true);

        leaving.cancelled().complete(null);
        pass(98);
        assertThat(dropped).isCompletedExceptionally();
        assertThat(admitted).isNotDone();
        pass(2);
        assertThat(admitted).isCompleted();
    }

    @Test
    void shouldNotLetANewStreamRead() {
        read(LARGE);
        ThrottledStream<ReadStreamRequest, ReadStreamResponse> stream =
                rates.stream(waiting(2), LogServiceGrpc.getReadStreamMethod(), new FakeClient<>());
        List<Boolean> wakes = new ArrayList<>();
        stream.onReady(() -> wakes.add(stream.isReady()));

        assertThat(stream.isReady()).isFalse();
        pass(98);
        assertThat(wakes).doesNotContain(true);
        pass(2);
        assertThat(wakes).endsWith(true);
    }

    @Test
    void shouldHoldTheBatchOfANewStreamAndAskForNoOther() {
        publish(2);
        FakeClient<PublishStreamResponse> client = new FakeClient<>();
        List<String> operated = new ArrayList<>();
        ThrottledStream<PublishStreamRequest, PublishStreamResponse> stream =
                rates.stream(waiting(2), LogServiceGrpc.getPublishStreamMethod(), client);
        stream.requestManually();
        stream.request(4);
        RequestStream<PublishStreamRequest> requests = stream.counted(new RequestStream<>() {
            @Override
            public void receive(PublishStreamRequest request) {
                operated.add("batch");
            }

            @Override
            public void halfClose() {
                operated.add("end");
            }
        });

        requests.receive(
                PublishStreamRequest.newBuilder().setBatch(bytes(LARGE)).build());
        requests.halfClose();
        pass(98);
        assertThat(operated).isEmpty();
        assertThat(client.requested).isEqualTo(1);

        pass(2);
        assertThat(operated).containsExactly("batch", "end");
        assertThat(stream.isReady()).as("the acknowledgement does not wait").isTrue();
    }
}
