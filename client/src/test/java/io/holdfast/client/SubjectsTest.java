package io.holdfast.client;

import static io.holdfast.client.ScriptedSubjects.messages;
import static io.holdfast.client.ScriptedSubjects.next;
import static io.holdfast.client.ScriptedSubjects.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.holdfast.client.ScriptedSubjects.Call;
import io.holdfast.client.grpc.SubjectMessages;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.MissedRecords;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishMessagesResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyResponse;
import io.holdfast.v1.StoredAt;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SubjectsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final MessageResult NO_HOME = MessageResult.getDefaultInstance();

    private final ScriptedNode node = new ScriptedNode();
    private final ClientSettings settings =
            ClientSettings.builder(node.address()).requestTimeout(PATIENCE).build();
    private final HoldfastClient client = HoldfastClient.connect(settings);
    private final Subjects subjects = client.subjects();
    private final List<String> events = new ArrayList<>();
    private final SubscriptionListener listener = new SubscriptionListener() {
        @Override
        public void dropped(long messages) {
            events.add("dropped " + messages);
        }

        @Override
        public void missed(TopicPartition partition, long fromOffset, long untilOffset) {
            events.add("missed " + partition + " " + fromOffset + " " + untilOffset);
        }

        @Override
        public void disconnected(HoldfastException cause) {
            events.add("disconnected");
        }

        @Override
        public void reconnected() {
            events.add("reconnected");
        }
    };

    SubjectsTest() throws IOException {}

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void shouldLeaveRoomOnTheConnectionWhileRequestsWait() throws Exception {
        int places = 800;
        BlockingQueue<StreamObserver<RequestReplyResponse>> waiting = new LinkedBlockingQueue<>();
        node.subjects.request = waiting::add;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<ReceivedMessage>> replies = Stream.generate(
                            () -> threads.submit(() -> subjects.request(Message.of("a", "x"), PATIENCE)))
                    .limit(places + 1)
                    .toList();
            List<StreamObserver<RequestReplyResponse>> arrived = new ArrayList<>();
            while (arrived.size() < places) {
                arrived.add(next(waiting));
            }

            assertThatThrownBy(() -> subjects.request(Message.of("a", "x"), Duration.ofMillis(1)))
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            late -> assertThat(late.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED));
            assertThat(waiting).isEmpty();

            for (int i = 0; i <= places; i++) {
                StreamObserver<RequestReplyResponse> to = i < places ? arrived.get(i) : next(waiting);
                to.onNext(RequestReplyResponse.getDefaultInstance());
                to.onCompleted();
            }
            for (Future<ReceivedMessage> reply : replies) {
                assertThat(reply.get()).isNotNull();
            }
        }
    }

    @Test
    void shouldSendWaitingMessagesInOneCallAndGiveEachItsResult() throws Exception {
        var first = subjects.publish(Message.of("a.1", "x"));
        var alone = next(node.subjects.published);
        var second = subjects.publish(Message.of("a.2", "x"));
        var third = subjects.publish(Message.of("a.3", "x"));

        answer(alone, NO_HOME);
        var shared = next(node.subjects.published);
        answer(
                shared,
                MessageResult.newBuilder()
                        .setError(ScriptedNode.error(ErrorReason.PERMISSION_DENIED, WriteOutcome.NOT_APPLIED))
                        .build(),
                MessageResult.newBuilder()
                        .setStored(StoredAt.newBuilder().setTopic("t").setOffset(7))
                        .build());
        assertThatThrownBy(subjects::flush).hasMessageContaining("refused");

        assertThat(shared.request().getRecordsList())
                .extracting(Record::getSubject)
                .containsExactly("a.2", "a.3");
        assertThat(third).isDone();
        assertThat(first.join()).isEmpty();
        assertThat(failure(second).reason()).isEqualTo(ErrorReason.PERMISSION_DENIED);
        assertThat(third.join()).contains(new RecordPosition("t", 0, 7, 0, false, ""));
    }

    @Test
    void shouldRepeatTheMessagesThatAStoppingNodeHasRefused() throws Exception {
        subjects.publish(Message.of("a.1", "x"));
        var alone = next(node.subjects.published);
        var accepted = subjects.publish(Message.of("a.2", "x"));
        var refused = subjects.publish(Message.of("a.3", "x"));
        answer(alone, NO_HOME);

        answer(
                next(node.subjects.published),
                NO_HOME,
                MessageResult.newBuilder()
                        .setError(ScriptedNode.error(ErrorReason.UNAVAILABLE, WriteOutcome.NOT_APPLIED))
                        .build());
        var again = next(node.subjects.published);
        answer(again, NO_HOME);

        assertThat(again.request().getRecordsList())
                .extracting(Record::getSubject)
                .containsExactly("a.3");
        assertThat(accepted.join()).isEmpty();
        assertThat(refused.join()).isEmpty();
    }

    @Test
    void shouldKeepTheResultsOfACallWhoseRepeatEndsInDoubt() throws Exception {
        subjects.publish(Message.of("a.1", "x"));
        var alone = next(node.subjects.published);
        var accepted = subjects.publish(Message.of("a.2", "x"));
        var refused = subjects.publish(Message.of("a.3", "x"));
        answer(alone, NO_HOME);
        answer(
                next(node.subjects.published),
                NO_HOME,
                MessageResult.newBuilder()
                        .setError(ScriptedNode.error(ErrorReason.UNAVAILABLE, WriteOutcome.NOT_APPLIED))
                        .build());

        next(node.subjects.published).to().onError(refusal(ErrorReason.UNAVAILABLE, WriteOutcome.UNKNOWN));

        assertThat(accepted.join()).isEmpty();
        assertThat(failure(refused).outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    }

    @Test
    void shouldRepeatAMessageOnlyIfItHadNoEffect() throws Exception {
        var doubtful = subjects.publish(Message.of("a.1", "x"));
        next(node.subjects.published).to().onError(refusal(ErrorReason.OVERLOADED, WriteOutcome.NOT_APPLIED));
        next(node.subjects.published).to().onError(refusal(ErrorReason.UNAVAILABLE, WriteOutcome.UNKNOWN));
        assertThat(failure(doubtful).outcome()).isEqualTo(WriteOutcome.UNKNOWN);

        subjects.publish(Message.of("a.2", "x"));
        var later = next(node.subjects.published);
        answer(later, NO_HOME);

        assertThat(later.request().getRecordsList())
                .extracting(Record::getSubject)
                .containsExactly("a.2");
    }

    @Test
    void shouldMakeAPublisherWaitForMemory() throws Exception {
        Message large = Message.of("a.1", new byte[20 << 20]);
        subjects.publish(Message.of("a.0", "x"));
        var blocking = next(node.subjects.published);
        subjects.publish(large).exceptionally(tooLarge -> null);

        Thread.currentThread().interrupt(); // ends the wait, and has no effect without one
        assertThatThrownBy(() -> subjects.publish(large)).hasMessage("interrupted");

        assertThat(Thread.interrupted()).isTrue();
        answer(blocking, NO_HOME);
    }

    @Test
    void shouldSayThatTheClusterIsTooOld() {
        node.subjects.isOld = true;

        assertThat(failure(subjects.publish(Message.of("a", "x")))).hasMessageStartingWith("upgrade the nodes");
        assertThatThrownBy(() -> subjects.subscribe("a")).hasMessageContaining("upgrade the nodes");
    }

    @Test
    void shouldContinueAfterTheLastResponseAndReportGapsInOrder() throws Exception {
        Subscription subscription = subjects.subscribe(
                SubscriptionSettings.builder("a.>").from(Position.earliest()).build(), listener);
        assertThat(subscription.topics()).containsExactly("t");
        var first = next(node.subjects.subscribed);
        first.to().onNext(messages("p2", "1", "2").build());
        take(subscription);
        assertThat(subscription.position()).isEqualTo("start");

        first.to().onError(refusal(ErrorReason.UNAVAILABLE, WriteOutcome.NOT_APPLIED));
        var second = next(node.subjects.subscribed);
        second.to()
                .onNext(messages("p3", "3")
                        .setDropped(4)
                        .addMissed(MissedRecords.newBuilder()
                                .setPartition(node.partition())
                                .setFromOffset(5)
                                .setUntilOffset(9))
                        .build());
        take(subscription);
        take(subscription);

        assertThat(first.request().getStart().getEarliest()).isTrue();
        assertThat(second.request().getAfter()).isEqualTo("p2");
        assertThat(events).containsExactly("1", "2", "disconnected", "reconnected", "dropped 4", "missed t/0 5 9", "3");
        assertThat(subscription.position()).isEqualTo("p3");
    }

    @Test
    void shouldLeaveASilentNode() throws Exception {
        ClientTimer timer = new ClientTimer();
        try (Connections connections = new Connections(settings)) {
            SubscribeStream stream = new SubscribeStream(
                    SubjectMessages.toProto(SubscriptionSettings.of("a")),
                    1 << 20,
                    Duration.ofMillis(100),
                    new UnaryCalls(connections, PATIENCE),
                    timer);
            stream.open();

            assertThat(stream.next(PATIENCE.toNanos())).isInstanceOf(SubscribeStream.Response.class);
            assertThat(stream.next(PATIENCE.toNanos())).isInstanceOf(SubscribeStream.Disconnected.class);
            assertThat(stream.next(PATIENCE.toNanos())).isInstanceOf(SubscribeStream.Reconnected.class);
            stream.close();
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void shouldContinueWhenTheApplicationMakesRoom() throws Exception {
        Subscription subscription = subjects.subscribe(
                SubscriptionSettings.builder("a.>").bytesAheadMax(1).build(), listener);
        var first = next(node.subjects.subscribed);
        first.to().onNext(messages("p1", "1").build());
        first.to().onNext(messages("p2", "2").build());

        take(subscription);
        take(subscription);

        assertThat(events).containsExactly("1", "2");
    }

    @Test
    void shouldEndASubscriptionThatTheNodeRefuses() throws Exception {
        Subscription subscription = subjects.subscribe("a.>");

        next(node.subjects.subscribed).to().onError(refusal(ErrorReason.PERMISSION_DENIED, WriteOutcome.NOT_APPLIED));

        assertThatThrownBy(() -> subscription.iterator().hasNext())
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.PERMISSION_DENIED));
    }

    @Test
    void shouldEndTheIterationWhenTheClientCloses() {
        Subscription subscription = subjects.subscribe("a.>");
        var hasNext =
                CompletableFuture.supplyAsync(() -> subscription.iterator().hasNext());

        client.close();

        assertThat(hasNext.join()).isFalse();
        assertThatThrownBy(() -> subjects.publish(Message.of("a", "x"))).hasMessageContaining("closed");
    }

    @Test
    void shouldEndASubscriptionAtRecordsThatNoReplicaCanRead() throws Exception {
        Subscription subscription = subjects.subscribe(SubscriptionSettings.of("a.>"), new SubscriptionListener() {
            @Override
            public void disconnected(HoldfastException cause) {
                throw new AssertionError("another node would meet the same damage");
            }
        });
        next(node.subjects.subscribed).to().onError(refusal(ErrorReason.DATA_DAMAGED, WriteOutcome.NOT_APPLIED));

        assertThatThrownBy(() -> subscription.poll(PATIENCE))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DATA_DAMAGED));
    }

    @Test
    void shouldNotRepeatARequestAfterItsTimeout() {
        AtomicInteger calls = new AtomicInteger();
        node.subjects.request = to -> {
            calls.incrementAndGet();
            to.onError(refusal(ErrorReason.DEADLINE_EXPIRED, WriteOutcome.NOT_APPLIED));
        };

        assertThatThrownBy(() -> subjects.request(Message.of("a", "x"), PATIENCE))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DEADLINE_EXPIRED));
        assertThat(calls).hasValue(1);
    }

    @Test
    void shouldServeTheNextRequestAfterAHandlerFails() throws Exception {
        subjects.serve(
                "a.>",
                request ->
                        Integer.toString(2 * Integer.parseInt(request.text())).getBytes(UTF_8));
        var requests = next(node.subjects.subscribed);

        requests.to().onNext(messages("", "none", "21").build());
        var reply = next(node.subjects.published);
        answer(reply, NO_HOME);

        assertThat(requests.request().getGroup()).isEqualTo(Responder.DEFAULT_GROUP);
        assertThat(reply.request().getRecords(0).getSubject()).isEqualTo("re.21");
        assertThat(reply.request().getRecords(0).getValue().toStringUtf8()).isEqualTo("42");
    }

    @Test
    void shouldRefuseInvalidSubjectsAndSettingsBeforeAnyCall() {
        assertThatThrownBy(() -> Message.of("a.*", "x")).hasMessageStartingWith("use wildcards only in filters");
        assertThatThrownBy(() -> subjects.subscribe("a.>.b")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SubscriptionSettings.builder("a")
                        .group("g")
                        .lastValues(true)
                        .build())
                .hasMessageContaining("only new messages");
    }

    private void take(Subscription subscription) {
        ReceivedMessage message = subscription.poll(PATIENCE);
        assertThat(message).isNotNull();
        events.add(message.text());
    }

    private static void answer(Call<PublishMessagesRequest, PublishMessagesResponse> call, MessageResult... results) {
        call.to()
                .onNext(PublishMessagesResponse.newBuilder()
                        .addAllResults(List.of(results))
                        .build());
        call.to().onCompleted();
    }

    private static HoldfastException failure(CompletableFuture<?> result) {
        return (HoldfastException) result.handle((value, failure) -> failure).join();
    }
}
