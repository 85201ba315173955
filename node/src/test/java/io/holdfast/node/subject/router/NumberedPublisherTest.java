package io.holdfast.node.subject.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.log.producer.FakeHomeLog;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NumberedPublisherTest {
    private final RouterScene scene = new RouterScene(false);

    @Test
    void shouldDropARepeatedMessageOnlyOnceItIsStored() {
        NumberedPublisher publisher = open(true);
        var first = send(publisher, "a", 3L, 7L);
        var repeated = send(publisher, "b", 7L);
        var overlapping = send(publisher, "c", 7L, 20L);
        scene.time.run();
        assertThat(repeated).isNotDone();

        scene.log.answerAll(scene.time);

        assertThat(first).isCompleted();
        assertThat(repeated.join()).extracting(PublishResult::getDuplicate).containsExactly(true);
        assertThat(overlapping.join()).extracting(PublishResult::getDuplicate).containsExactly(true, false);
        assertThat(scene.log.values()).containsExactly("a3", "a7", "c20");
    }

    @Test
    void shouldCountASharedNumberOnlyWithItsLastRecord() {
        var sent = send(open(true), "a", 5L, 5L, 9L, 8L);
        scene.time.run();

        FakeHomeLog.Call call = scene.log.calls.remove(0);
        scene.log.answer(call);

        assertThat(call.request().getSequence().getNumbersList()).containsExactly(4L, 5L, 7L, 9L);
        assertThat(sent.join()).noneMatch(PublishResult::getDuplicate);
    }

    @Test
    void shouldStoreNothingAfterAFailedMessage() {
        NumberedPublisher publisher = open(true);
        var before = send(publisher, "a", 1L);
        var failed = List.of(send(publisher, "bad", 2L), send(publisher, "b", 2L), send(publisher, "c", 3L));

        scene.log.answerAll(scene.time);

        assertThat(before).isCompleted();
        assertThat(failed).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(scene.log.values()).containsExactly("a1");
        assertThat(publisher.isBroken()).isTrue();
    }

    @Test
    void shouldIgnoreNumbersUntilTheTopicDeduplicates() {
        NumberedPublisher publisher = open(false);
        var sent = List.of(send(publisher, "a", 1L), send(publisher, "b", 1L));
        scene.log.answerAll(scene.time);
        assertThat(sent).allMatch(CompletableFuture::isDone);
        assertThat(scene.log.values()).containsExactly("a1", "b1");

        scene.apply(MetadataCommand.newBuilder()
                .setUpdateTopic(UpdateTopicCommand.newBuilder()
                        .setName("orders")
                        .setConfig(TopicConfig.newBuilder().setDeduplicate(true))));

        RouterScene.assertRefused(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                () -> send(publisher, "c", 2L).getNow(List.of()));
        assertThat(publisher.isBroken()).isTrue();
    }

    @Test
    void shouldNotOvertakeAMessageThatTheClientRepeats() {
        NumberedPublisher publisher = open(false);
        var dropped = send(publisher, "bad", 1L);
        var stored = send(publisher, "a", 2L);
        scene.log.answerAll(scene.time);
        var repeated = send(publisher, "b", 3L);
        scene.time.run();
        var later = send(publisher, "c", 4L);

        scene.log
                .calls
                .remove(0)
                .answer()
                .completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_DISK_FULL, "full"));
        scene.log.answerAll(scene.time);

        assertThat(scene.log.values()).containsExactly("a2");
        assertThat(stored).isCompleted();
        assertThat(List.of(dropped, repeated, later)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void shouldStoreAllOrNoneOfTheRecordsWithOneNumber() {
        NumberedPublisher publisher = open(true);
        var sent = send(publisher, "x".repeat(300_000), 5L, 5L, 5L);
        scene.time.run();
        scene.log.answer(scene.log.calls.remove(0));
        scene.time.run();
        assertThat(sent).isCompleted();

        var before = send(publisher, "a", 6L);
        var refused = publisher.publish(List.of(record("b"), record("c"), record("bad")), List.of(9L, 9L, 9L));
        scene.log.answerAll(scene.time);

        assertThat(before).isCompleted();
        assertThat(refused).isCompletedExceptionally();
        assertThat(scene.log.values().stream().skip(3)).containsExactly("a6");
    }

    @Test
    void shouldRefuseMoreRecordsThanOneEntryHolds() {
        NumberedPublisher publisher = open(true);
        String large = "x".repeat(800_000);
        var fitting = send(publisher, large, 1L, 1L, 1L);
        scene.log.answerAll(scene.time);

        assertThat(fitting).isCompleted();
        RouterScene.assertRefused(
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                () -> send(publisher, large, LongStream.range(2, 30).boxed().toArray(Long[]::new))
                        .getNow(List.of()));
    }

    @Test
    void shouldStoreNothingOfALargeSendWithARefusedRecord() {
        scene.createTopic("orders", TopicConfig.newBuilder());
        var publisher = new PartitionPublisher(scene.router, () -> RequestContext.ofNode(1));
        Record large = record("x".repeat(400_000));

        var before = publisher.publish("orders", 0, List.of(record("a")));
        var refused = publisher.publish("orders", 0, List.of(large, large, record("b"), record("bad")));
        var after = publisher.publish("orders", 0, List.of(record("c")));
        scene.log.answerAll(scene.time);

        assertThat(refused).isCompletedExceptionally();
        assertThat(List.of(before, after)).noneMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(scene.log.stored).hasSize(2);
    }

    private static Record record(String value) {
        return Record.newBuilder().setValue(ByteString.copyFromUtf8(value)).build();
    }

    private NumberedPublisher open(boolean deduplicates) {
        scene.createTopic("orders", TopicConfig.newBuilder().setDeduplicate(deduplicates));
        var opened = new PartitionPublisher(scene.router, () -> RequestContext.ofNode(1))
                .open("orders", 0, "shop", why -> why.reason() != ErrorReason.ERROR_REASON_INVALID_REQUEST);
        scene.time.run();
        return opened.join();
    }

    private static CompletableFuture<List<PublishResult>> send(NumberedPublisher to, String prefix, Long... numbers) {
        return to.publish(
                Stream.of(numbers).map(number -> record(prefix + number)).toList(), List.of(numbers));
    }
}
