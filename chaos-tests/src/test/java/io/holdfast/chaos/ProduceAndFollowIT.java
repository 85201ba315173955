package io.holdfast.chaos;

import static io.holdfast.chaos.RecordProducer.byKey;
import static io.holdfast.chaos.RecordProducer.numbered;
import static io.holdfast.chaos.RecordProducer.record;
import static io.holdfast.chaos.RecordProducer.records;
import static io.holdfast.chaos.RecordProducer.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.DeletedRecords;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.FollowRequest;
import io.holdfast.v1.FollowResponse;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.ProduceResponse;
import io.holdfast.v1.ProduceResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.Start;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Produce and Follow of RecordService. A test loses a response by ignoring it. */
@Tag("both-engines")
class ProduceAndFollowIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    private static RecordProducer create(String topic, TopicConfig.Builder config) {
        client.topics().create(topic, config.build());
        return new RecordProducer(cluster, topic);
    }

    private static TopicConfig.Builder partitions(int count) {
        return TopicConfig.builder().partitions(count);
    }

    private static FollowRequest.Builder all(String topic) {
        return FollowRequest.newBuilder().setTopic(topic).setStopAtEnd(true);
    }

    private static Iterator<FollowResponse> follow(int node, FollowRequest.Builder request) {
        return RecordServiceGrpc.newBlockingStub(cluster.channel(node))
                .withDeadlineAfter(RunningCluster.PATIENCE)
                .follow(request.build());
    }

    /** Reads as a client does, and leaves the offsets that it has reached in the request. */
    private static List<String> read(int node, FollowRequest.Builder request, int enough) {
        List<String> texts = new ArrayList<>();
        RunningCluster.await("the records", RunningCluster.PATIENCE, () -> {
            try {
                for (Iterator<FollowResponse> stream = follow(node, request);
                        texts.size() < enough && stream.hasNext(); ) {
                    FollowResponse response = stream.next();
                    request.setTopicId(response.getTopicId()).putAllNextOffsets(response.getNextOffsetsMap());
                    texts.addAll(texts(response.getRecordsList()));
                }
                return true;
            } catch (StatusRuntimeException e) {
                assertThat(e).matches(RecordProducer::isRepeatable);
                return false;
            }
        });
        return texts;
    }

    private static List<String> stored(String topic) {
        return read(2, all(topic), Integer.MAX_VALUE);
    }

    private static void assertRefused(ErrorReason reason, ThrowingCallable call) {
        assertThatThrownBy(call).satisfies(failure -> {
            assertThat(Errors.refusal(failure).reason()).isEqualTo(reason);
            assertThat(RecordProducer.isRepeatable(failure)).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecognizeARetryAfterPartitionsWereAdded(Partitioner partitioner) {
        String topic = "retried-" + partitioner;
        RecordProducer producer = create(topic, partitions(3).partitioner(partitioner));
        List<Record> records = new ArrayList<>(records(numbered(0, 99)));
        records.add(record("k49:99").toBuilder().clearKey().build());
        ProduceRequest request = producer.next(records);
        List<ProduceResult> lost = producer.retry(1, request).getResultsList();

        client.topics().updateMovingKeys(topic, config -> config.partitions(5));
        List<ProduceResult> again = producer.accept(producer.retry(3, request));

        assertThat(again)
                .isEqualTo(lost.stream()
                        .map(one -> one.toBuilder().setDuplicate(true).build())
                        .toList());
        assertThat(stored(topic)).containsExactlyInAnyOrderElementsOf(numbered(0, 100));
    }

    @Test
    void shouldKeepEachKeyInOrderWhileAttemptsRaceWithSplits() {
        RecordProducer producer = create("racing", partitions(1).partitioner(Partitioner.RANGES));
        CompletableFuture<List<String>> followed =
                CompletableFuture.supplyAsync(() -> read(3, all("racing").setStopAtEnd(false), 3_000));
        CompletableFuture<?> growth = CompletableFuture.completedFuture(null);
        Set<Integer> used = new HashSet<>();

        for (int round = 0; round < 30; round++) {
            if (round % 9 == 1) {
                growth.join();
                int count = Math.min(7, 3 + round / 9 * 2);
                growth = CompletableFuture.runAsync(
                        () -> client.topics().update("racing", config -> config.partitions(count)));
            }
            for (List<Record> left = records(numbered(100 * round, 100 * round + 100)); !left.isEmpty(); ) {
                ProduceRequest request = producer.next(left);
                var unused = RecordServiceGrpc.newFutureStub(cluster.channel(1 + round % 2))
                        .produce(request);
                List<ProduceResult> results = producer.accept(producer.retry(3, request));
                results.forEach(one -> used.add(one.getPartition()));
                left = RecordProducer.left(left, results);
            }
        }

        assertThat(used).hasSizeGreaterThan(3);
        assertThat(byKey(stored("racing"))).isEqualTo(byKey(numbered(0, 3_000)));
        assertThat(byKey(followed.join())).isEqualTo(byKey(numbered(0, 3_000)));
    }

    @Test
    void shouldNotStoreAnAbandonedRequestAfterALaterOne() {
        RecordProducer producer = create("abandoned", partitions(1));
        ProduceRequest late = producer.next(List.of(record("k:old")));
        producer.store(List.of(record("k:new")));

        assertThat(producer.call(2, late).getResults(0).getError().getReason())
                .isEqualTo(ErrorReason.ERROR_REASON_PRODUCER_FENCED);
        assertThat(stored("abandoned")).containsExactly("k:new");
    }

    @Test
    void shouldRefuseOnlyTheBadRecords() {
        RecordProducer producer =
                create("mixed", partitions(1).subjects("mixed.>").timestampBeforeMax(Duration.ofDays(1)));
        List<Record> records = List.of(
                record("k:first"),
                record("k:" + "x".repeat(1 << 20)),
                record("k:subject").toBuilder().setSubject("other").build(),
                record("k:priority").toBuilder().setPriority(10).build(),
                record("k:old").toBuilder().setEventTime(Timestamps.EPOCH).build(),
                record("k:last"));

        List<ProduceResult> results = producer.accept(producer.call(1, producer.next(records)));
        producer.store(RecordProducer.left(records, results));

        assertThat(results.subList(1, 5))
                .extracting(one -> one.getError().getReason())
                .containsExactly(
                        ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                        ErrorReason.ERROR_REASON_INVALID_BATCH,
                        ErrorReason.ERROR_REASON_INVALID_REQUEST,
                        ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(stored("mixed")).containsExactly("k:first", "k:last");
    }

    @Test
    void shouldRefuseOnlyTheBadRecordOfARetry() {
        RecordProducer producer = create("again", partitions(1).subjects("again.>"));
        Record good = record("k:good").toBuilder().setSubject("again.a").build();

        for (Record.Builder bad : List.of(
                record("k:" + "x".repeat(1 << 20)).toBuilder(),
                good.toBuilder().setSubject("other"),
                good.toBuilder().setPriority(10),
                good.toBuilder().setDeliverAt(Timestamps.MAX_VALUE))) {
            List<ProduceResult> results = producer.accept(producer.retry(2, producer.next(List.of(good, bad.build()))));

            assertThat(results.get(0).getSendAgain()).isTrue();
            assertThat(results.get(1).getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        }
        producer.store(List.of(good));
        assertThat(stored("again")).containsExactly("k:good");
    }

    @Test
    void shouldKeepTheAnswerOfARetryTrueWhileTheLimitChanges() {
        RecordProducer producer = create("changed", partitions(1).maxMessageBytes(2_048));
        List<Record> records = records(List.of("k:" + "x".repeat(3_000), "k:small"));
        ProduceRequest late = producer.next(records);
        assertThat(producer.retry(1, late).getResults(1).getSendAgain()).isTrue();

        client.topics().update("changed", config -> config.maxMessageBytes(8_192));
        assertThat(producer.accept(producer.call(1, late))).allMatch(ProduceResult::getSendAgain);
        ProduceRequest request = producer.next(records);
        producer.retry(1, request);
        client.topics().update("changed", config -> config.maxMessageBytes(2_048));

        assertThat(producer.retry(1, request).getResultsList())
                .allMatch(one -> one.getError().getOutcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(stored("changed")).hasSize(2);
    }

    @Test
    void shouldStoreARequestThatExceedsTheBatchLimit() {
        RecordProducer producer = create("small", partitions(2).maxMessageBytes(2_048));

        producer.store(records(numbered(0, 500)));

        assertThat(byKey(stored("small"))).isEqualTo(byKey(numbered(0, 500)));
    }

    @Test
    void shouldRecognizeScheduledRecordsAndMessageIdsInARetry() {
        RecordProducer producer = create("special", partitions(1).dedupWindow(Duration.ofHours(1)));
        Record withId = record("k:id").toBuilder().setMessageId("one").build();
        Record later = record("k:later").toBuilder()
                .setDeliverAt(Timestamps.fromMillis(System.currentTimeMillis() + 3_600_000))
                .build();
        ProduceRequest request = producer.next(List.of(withId, later, withId, record("k:plain")));

        ProduceResponse first = producer.retry(1, request);
        ProduceResponse second = producer.retry(2, request);

        assertThat(second.getResultsList()).allMatch(ProduceResult::getDuplicate);
        assertThat(second.getResults(1).getScheduleId())
                .isNotEmpty()
                .isEqualTo(first.getResults(1).getScheduleId());
        assertThat(stored("special")).containsExactly("k:id", "k:plain");
    }

    @Test
    void shouldRenewTheProducerBeforeItsEpochsRunOut() {
        RecordProducer producer = create("old", partitions(1));

        for (long i = 1; i <= 4; i++) {
            producer.accept(producer.retry(
                    1,
                    producer.next(List.of(record("k:" + i))).toBuilder()
                            .setSequence(i * 1_100_000_000)
                            .build()));
        }

        assertThat(stored("old")).containsExactly("k:1", "k:2", "k:3", "k:4");
    }

    @Test
    void shouldRefuseWrongRequests() {
        RecordProducer producer = create("wrong", partitions(2));
        ProduceRequest request = producer.next(List.of(record("k:v")));

        assertRefused(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, () -> new RecordProducer(cluster, "missing"));
        assertRefused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> producer.call(
                        1,
                        request.toBuilder()
                                .setProducer(ByteString.copyFromUtf8("mine"))
                                .build()));
        assertRefused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> producer.call(1, request.toBuilder().setSequence(0).build()));
        assertRefused(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, () -> firstResponse(all("missing")));
        assertRefused(
                ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND,
                () -> firstResponse(all("wrong").addPartitions(2)));
        Start beyond = Start.newBuilder().setOffset(7).build();
        assertRefused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> firstResponse(all("wrong").setStart(beyond)));
        assertRefused(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                () -> firstResponse(all("wrong").addPartitions(0).setStart(beyond)));
        assertRefused(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                () -> firstResponse(all("wrong").putNextOffsets(0, beyond.getOffset())));

        long id = firstResponse(all("wrong")).getTopicId();
        client.topics().delete("wrong");
        client.topics().create("wrong", 2, 3);

        assertRefused(
                ErrorReason.ERROR_REASON_TOPIC_DELETED,
                () -> firstResponse(all("wrong").setTopicId(id)));
        assertRefused(ErrorReason.ERROR_REASON_TOPIC_DELETED, () -> producer.call(1, request));
    }

    private static FollowResponse firstResponse(FollowRequest.Builder request) {
        return responses(request).get(0);
    }

    private static List<FollowResponse> responses(FollowRequest.Builder request) {
        while (true) {
            try {
                return ImmutableList.copyOf(follow(1, request));
            } catch (StatusRuntimeException e) {
                if (!RecordProducer.isRepeatable(e)) {
                    throw e;
                }
            }
        }
    }

    @Test
    void shouldContinueAtANodeWithoutTheReplicas() {
        RecordProducer producer = create("spread", partitions(3).replicas(1));
        producer.store(records(numbered(0, 100)));
        FollowRequest.Builder request =
                all("spread").setStart(Start.newBuilder().setLatest(true));
        assertThat(read(1, request, 1)).isEmpty();
        producer.store(records(numbered(100, 200)));

        List<String> texts = read(2, request, 1);
        assertThat(texts).hasSizeBetween(1, 99);
        texts.addAll(read(3, request, Integer.MAX_VALUE));

        assertThat(byKey(texts)).isEqualTo(byKey(numbered(100, 200)));
    }

    @Test
    void shouldReportDeletedRecords() {
        create("trimmed", partitions(1).replicas(1)).store(records(numbered(0, 10)));
        client.topics().trim(new TopicPartition("trimmed", 0, 0), 10);

        assertThat(responses(all("trimmed").putNextOffsets(0, 3)))
                .filteredOn(FollowResponse::hasDeleted)
                .extracting(FollowResponse::getDeleted)
                .containsExactly(DeletedRecords.newBuilder()
                        .setFromOffset(3)
                        .setUntilOffset(10)
                        .build());
    }
}
