package io.holdfast.node.subject.router;

import static io.holdfast.node.subject.router.RouterScene.assertRefused;
import static io.holdfast.node.subject.router.RouterScene.message;
import static io.holdfast.node.subject.router.RouterScene.record;
import static io.holdfast.node.subject.router.RouterScene.subscribe;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.node.log.producer.FakeHomeLog;
import io.holdfast.node.metadata.MetadataLeases;
import io.holdfast.node.request.Caller;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterScene.Inbox;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Header;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions on a node that checks no users. */
class RouterTest {
    private static final String LARGE = "x".repeat(900_000);

    private final RouterScene scene = new RouterScene(false, "limits.subscriptions=2", "limits.node-in-flight=16MiB");
    private final RouterSession session = scene.open(Caller.ANONYMOUS);
    private final Inbox inbox = subscribe(scene.open(Caller.ANONYMOUS), ">");

    @BeforeEach
    void createHome() {
        scene.createTopic(
                "orders", TopicConfig.newBuilder().addSubjects("orders.>").setDedupWindow(Durations.fromHours(1)));
    }

    private void answerAll() {
        scene.log.answerAll(scene.time);
    }

    private CompletableFuture<MessageResult> awaited(Record.Builder record) {
        return session.publishAwaited(record.build());
    }

    private ErrorReason refusalOf(Record.Builder record) {
        CompletableFuture<MessageResult> result = awaited(record);
        scene.refreshes.forEach(refresh -> refresh.complete(null));
        return result.getNow(null).getError().getReason();
    }

    @Test
    void shouldNotStoreAMessageThatItRefusesWhileTheNodeStarts() {
        scene.router.serve(null);
        CompletableFuture<MessageResult> refused = awaited(record("orders.eu", "1"));
        answerAll();
        scene.router.serve(scene.queues);
        CompletableFuture<MessageResult> repeated = awaited(record("orders.eu", "1"));
        answerAll();

        assertThat(refused.getNow(null).getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(repeated.getNow(null).hasStored()).isTrue();
        assertThat(repeated.getNow(null).getStored().getOffset()).isZero();
    }

    @Test
    void shouldDeliverAnUnawaitedMessageAtOnceAndStoreItAfterItsSessionCloses() {
        session.publish(message("orders.eu", "1"));
        session.publish(message("weather", "2"));
        CompletableFuture<Void> synced = session.synced();
        session.close();

        assertThat(inbox.messages).extracting(LiveMessage::home).containsExactly("orders", null);
        assertThat(synced).isNotDone();
        answerAll();
        assertThat(synced).isCompleted();
        assertThat(scene.log.stored).extracting(Record::getSubject).containsExactly("orders.eu");
    }

    @Test
    void shouldBeSyncedOnlyWhenAllEarlierMessagesHaveResults() {
        scene.createTopic("refunds");
        session.publish(message("orders.eu", "1"));
        session.synced();
        session.publish(message("refunds", "2"));
        CompletableFuture<Void> synced = session.synced();
        scene.time.run();
        session.publish(message("orders.eu", "later"));

        scene.log.answer(scene.log.calls.remove(1));
        scene.time.run();
        assertThat(synced).isNotDone();
        scene.log.answer(scene.log.calls.remove(0));
        scene.time.run();

        assertThat(synced).isCompleted();
        assertThat(scene.log.values()).doesNotContain("later");
    }

    @Test
    void shouldReportAndCountAMessageThatItsHomeRefuses() {
        session.publish(message("orders.eu", "bad"));
        session.publish(message("orders.us", "good"));
        CompletableFuture<List<String>> reported = session.synced().thenApply(ok -> List.copyOf(scene.notStored));

        answerAll();

        assertThat(reported).isCompletedWithValue(List.of("orders.eu: a record is bad"));
        assertThat(scene.metrics.counter("holdfast.router.not.stored").getCount())
                .isOne();
    }

    @Test
    void shouldUseAHomeFromItsCreationOn() {
        session.publish(message("weather.eu", "1"));
        scene.createTopic("weather", "weather.*");
        session.publish(message("weather.eu", "2"));

        answerAll();

        assertThat(scene.log.values()).containsExactly("2");
    }

    @Test
    void shouldLetNoHeaderSetTheSubjects() {
        Record.Builder forged = record("orders.eu", "2");
        List<String> names = List.of(HeaderNames.SUBJECT, HeaderNames.REPLY_TO);
        names.forEach(name ->
                forged.addHeaders(Header.newBuilder().setName(name).setValue(ByteString.copyFromUtf8("orders.us"))));
        RecordHeader[] headers = names.stream()
                .map(name -> new RecordHeader(name, "orders.us".getBytes(UTF_8)))
                .toArray(RecordHeader[]::new);

        session.publish(message("weather", "0", headers));
        session.publish(message("orders.eu", "1", headers));
        awaited(forged);
        answerAll();

        assertThat(inbox.messages).hasSize(3).allSatisfy(message -> {
            assertThat(message.record().headers()).isEmpty();
            assertThat(message.replyTo()).isNull();
        });
        assertThat(scene.log.stored).hasSize(2).allSatisfy(stored -> {
            assertThat(stored.getSubject()).isEqualTo("orders.eu");
            assertThat(stored.getHeadersList()).extracting(Header::getName).containsExactly(HeaderNames.SUBJECT);
        });
    }

    @Test
    void shouldRefuseAMessageAboveTheLimitOfTheNodeOrOfItsHome() {
        scene.createTopic("small", TopicConfig.newBuilder().setMaxMessageBytes(1000));
        String largest = "x".repeat(scene.router.messageBytesMax());

        session.publish(message("weather", largest));

        ErrorReason tooLarge = ErrorReason.ERROR_REASON_RECORD_TOO_LARGE;
        assertRefused(tooLarge, () -> session.publish(message("weather", largest + "x")));
        assertRefused(tooLarge, () -> session.publish(message("small", "x".repeat(1000))));
        assertThat(refusalOf(record("weather", largest + "x"))).isEqualTo(tooLarge);
        assertThat(inbox.messages).hasSize(1);
    }

    @Test
    void shouldRefuseInvalidAwaitedMessages() {
        assertThat(Stream.of(
                        record("", "1"),
                        record("weather.*", "2"),
                        record("weather", "3").setReplyTo("a..b"),
                        record("weather", "4").setDeliverAt(Timestamps.fromMillis(1))))
                .map(this::refusalOf)
                .containsOnly(ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(inbox.messages).isEmpty();
    }

    @Test
    void shouldDeliverAnAwaitedMessageAfterItIsStoredUnlessItIsADuplicateOrScheduled() {
        CompletableFuture<MessageResult> first =
                awaited(record("orders.eu", "1").setMessageId("id"));
        CompletableFuture<MessageResult> again =
                awaited(record("orders.eu", "2").setMessageId("id"));
        CompletableFuture<MessageResult> later =
                awaited(record("orders.eu", "3").setDeliverAt(Timestamps.fromMillis(1)));
        scene.time.run();
        assertThat(inbox.messages).isEmpty();

        answerAll();

        assertThat(inbox.values()).containsExactly("1");
        assertThat(first.getNow(null).getStored().getTopic()).isEqualTo("orders");
        assertThat(again.getNow(null).getDuplicate()).isTrue();
        assertThat(later.getNow(null).getScheduleId()).isNotEmpty();
    }

    @Test
    void shouldNotTakeARepeatedBatchForADuplicate() {
        CompletableFuture<MessageResult> result = awaited(record("orders.eu", "1"));
        scene.time.run();
        FakeHomeLog.Call call = scene.log.calls.remove(0);
        scene.log.apply(call.request());

        call.answer().completeExceptionally(FakeHomeLog.NO_ANSWER);
        scene.time.pass(Duration.ofSeconds(1));
        answerAll();

        assertThat(result.getNow(null).getDuplicate()).isFalse();
        assertThat(inbox.values()).isEqualTo(scene.log.values()).containsExactly("1");
    }

    @Test
    void shouldRefreshOldMetadataBeforeItSaysThatASubjectHasNoHome() {
        scene.isCutOff = true;
        CompletableFuture<MessageResult> result = awaited(record("weather.eu", "1"));
        awaited(record("orders.eu", "2"));
        scene.createTopic("weather", "weather.*");

        scene.refreshes.get(0).complete(null);
        answerAll();

        assertThat(result.getNow(null).getStored().getTopic()).isEqualTo("weather");
        assertThat(scene.log.values()).containsExactly("1", "2");
        assertThat(awaited(record("news", "3"))).isCompleted();
        scene.time.pass(MetadataLeases.DURATION);
        assertThat(awaited(record("_INBOX.a", "4"))).isCompleted();
        assertThat(awaited(record("news", "5"))).isNotDone();
    }

    @Test
    void shouldRefuseTheMarkOfAPreparedRecordFromAnyGateway() {
        var marked = message("orders.eu", "1", new RecordHeader(HeaderNames.PREPARED_BY, new byte[1]));

        assertRefused(ErrorReason.ERROR_REASON_INVALID_REQUEST, () -> session.publish(marked));
        CompletableFuture<MessageResult> result = session.publishAwaited(marked.subject(), marked.record());
        answerAll();

        assertThat(result.getNow(null).getError().getMessage()).contains(HeaderNames.PREPARED_BY);
        assertThat(inbox.values()).isEmpty();
    }

    @Test
    void shouldDeliverLiveMessagesAndRequestsWithoutAMajority() {
        scene.isCutOff = true;
        session.publish(message("news", "1"));
        assertThat(inbox.values()).containsExactly("1");
        awaited(record("news", "2").setReplyTo("_INBOX.a"));

        failRefreshes();
        scene.time.pass(MetadataLeases.DURATION);
        CompletableFuture<MessageResult> result = awaited(record("news", "3").setReplyTo("_INBOX.a"));

        assertThat(result.getNow(null).getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(inbox.values()).containsExactly("1", "2", "3");
        assertThat(session.synced()).isCompleted();
        assertThat(scene.notStored).isEmpty();
    }

    @Test
    void shouldReportAtEachFlushTheMessagesWhoseDestinationsItCannotKnow() {
        scene.isCutOff = true;
        session.publish(message("news", "waits for the attempt"));
        CompletableFuture<Void> flushed = session.flushed();
        failRefreshes();
        assertThat(flushed).isCompleted();
        assertThat(scene.notStored)
                .singleElement()
                .asString()
                .startsWith("news")
                .contains("lack of a majority");

        session.publish(message("_INBOX.a", "is never stored"));
        assertThat(session.flushed()).isCompleted();
        assertThat(scene.notStored).hasSize(1);

        session.publish(message("sport", "does not wait"));
        session.publish(message("sport", "shares the report"));
        assertThat(session.flushed()).isCompleted();
        assertThat(scene.notStored).hasSize(2).last().asString().startsWith("sport");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAfterTheMajorityIsBackOnlyIfTheRoutesHaveChanged(boolean hasNewHome) {
        scene.isCutOff = true;
        session.publish(message("news.eu", "1"));
        failRefreshes();
        if (hasNewHome) {
            scene.createTopic("news", "news.*");
        }
        scene.isCutOff = false;
        scene.time.pass(Duration.ofMinutes(1));

        assertThat(session.flushed()).isCompleted();
        assertThat(scene.notStored).hasSize(hasNewHome ? 1 : 0);
    }

    @Test
    void shouldAcknowledgeNothingWhileItCannotKnowAllDestinations() {
        scene.isCutOff = true;
        CompletableFuture<MessageResult> result = awaited(record("news", "1"));
        session.publish(message("orders.eu", "2"));

        failRefreshes();

        assertThat(result.getNow(null).getError().getReason()).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE);
        assertThat(scene.notStored).singleElement().asString().contains("no majority");
    }

    @Test
    void shouldSyncOnlyWhenAQueueOfWhichItLearnsLateHasTheMessage() {
        scene.isCutOff = true;
        session.publish(message("news", "1"));
        CompletableFuture<Void> synced = session.synced();

        scene.queues.subjects.add("news");
        scene.refreshes.get(0).complete(null);

        assertThat(synced).isNotDone();
        scene.queues.sent.get(0).complete(null);
        assertThat(synced).isCompleted();
    }

    @Test
    void shouldWaitOnlyForTheRenewalWhoseLeaseCoversTheArrivalOfAMessage() {
        scene.isCutOff = true;
        awaited(record("news", "1"));
        scene.time.pass(MetadataLeases.DURATION.minusNanos(1));
        awaited(record("news", "2"));
        scene.time.pass(Duration.ofNanos(1));
        awaited(record("news", "3"));

        scene.refreshes.get(0).complete(null);
        assertThat(inbox.values()).containsExactly("1", "2");
        scene.refreshes.get(1).complete(null);
        assertThat(inbox.values()).containsExactly("1", "2", "3");
    }

    private void failRefreshes() {
        for (int i = 0; i < scene.refreshes.size(); i++) {
            scene.refreshes.get(i).completeExceptionally(FakeHomeLog.NO_ANSWER);
        }
    }

    @Test
    void shouldNotSayThatASubjectHasNoHomeWhileTheMetadataAreLoading() {
        scene.state.setLoading(true);

        assertRefused(ErrorReason.ERROR_REASON_UNAVAILABLE, () -> session.publish(message("news", "1")));
    }

    @Test
    void shouldPauseASessionUntilItsMessagesAreStored() {
        session.publish(message("orders.eu", LARGE));
        session.publish(message("orders.eu", LARGE));
        assertThat(session.pause()).isNull();

        session.publish(message("orders.eu", LARGE));

        CompletableFuture<Void> pause = session.pause();
        assertThat(pause).isNotDone();
        answerAll();
        assertThat(pause).isCompleted();
        assertThat(session.pause()).isNull();
    }

    @Test
    void shouldCountTheMemoryOfMessagesThatTakeAnotherWay() {
        CompletableFuture<Void> way = new CompletableFuture<>();
        for (int i = 0; i < 3; i++) {
            session.kept().hold(message("news", LARGE).record(), () -> way);
        }
        CompletableFuture<Void> pause = session.pause();
        assertThat(pause).isNotDone();
        assertThat(scene.router.producer().bytes()).isGreaterThan(3L * LARGE.length());
        assertThat(session.kept().stored()).isCompleted();

        way.completeExceptionally(FakeHomeLog.NO_ANSWER);

        assertThat(pause).isCompleted();
        assertThat(scene.router.producer().bytes()).isZero();
    }

    @Test
    void shouldPauseAndThenRefuseOnlyTheMessagesWithAHomeWhenTheNodeIsFull() {
        for (int i = 0; i < 5; i++) {
            scene.open(Caller.ANONYMOUS).publish(message("orders.eu", LARGE));
        }
        session.publish(message("news", "1"));
        assertThat(session.pause()).isNull();
        session.publish(message("orders.eu", "2"));
        assertThat(session.pause()).isNotDone();
        for (int i = 0; i < 14; i++) {
            scene.open(Caller.ANONYMOUS).publish(message("orders.eu", LARGE));
        }

        assertRefused(ErrorReason.ERROR_REASON_OVERLOADED, () -> session.publish(message("orders.eu", "3")));
        answerAll();
        assertThat(scene.router.producer().bytes()).isZero();
    }

    @Test
    void shouldPauseForASubscriberThatIsBehind() {
        session.pause(20);

        assertThat(session.pause()).isNotDone();
        scene.time.pass(Duration.ofMillis(20));
        assertThat(session.pause()).isNull();
    }

    @Test
    void shouldLimitTheSubscriptionsOfASessionAndEndThemWithIt() {
        Inbox mine = subscribe(session, "a");
        RouterSubscription second = session.subscribe(SubjectFilter.parse("b"), null, true, mine, why -> {});
        assertRefused(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, () -> subscribe(session, "c"));
        second.close();
        subscribe(session, "c");

        session.close();
        Inbox late = subscribe(session, "a");
        scene.open(Caller.ANONYMOUS).publish(message("a", "1"));

        assertThat(mine.messages).isEmpty();
        assertThat(late.messages).isEmpty();
    }

    @Test
    void shouldFinishAcceptedMessagesAndRefuseNewWorkWhenTheNodeStops() {
        session.publish(message("orders.eu", "1"));
        CompletableFuture<Void> drained = scene.router.producer().drain();
        assertThat(drained).isNotDone();
        answerAll();
        assertThat(drained).isCompleted();

        scene.router.drain();

        ErrorReason unavailable = ErrorReason.ERROR_REASON_UNAVAILABLE;
        assertRefused(unavailable, () -> session.publish(message("orders.eu", "2")));
        assertRefused(unavailable, () -> subscribe(session, "news"));
        assertThat(refusalOf(record("news", "3"))).isEqualTo(unavailable);
        session.publish(message("news", "4"));
        assertThat(inbox.values()).containsExactly("1", "4");
    }
}
