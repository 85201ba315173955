package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.CancelResult;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.NodeState;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.WallClock;
import io.holdfast.v1.CommitPreparedRequest;
import io.holdfast.v1.CommitPreparedResponse;
import io.holdfast.v1.Header;
import io.holdfast.v1.ListScheduledRequest;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LogServiceGrpc.LogServiceBlockingStub;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.ScheduledKind;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.WatchPreparedRequest;
import io.holdfast.v1.WatchPreparedResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that are delivered later: not before their time, in order, once; or cancelled. Partitions rest soon here. */
@Tag("both-engines")
class SchedulesIT extends HealthyCluster {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of("partitions:", "  hibernate-after: 300ms"));
    }

    private static LogServiceBlockingStub log(int node) {
        return LogServiceGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(120, TimeUnit.SECONDS);
    }

    private static ProducerRecord record(String topic, String value, Instant due) {
        return ProducerRecord.of(topic, value.getBytes(UTF_8), value.getBytes(UTF_8))
                .withDeliverAt(due);
    }

    private static Record.Builder record(String value) {
        return Record.newBuilder().setValue(ByteString.copyFromUtf8(value));
    }

    private static List<ReceivedRecord> read(String topic) {
        List<ReceivedRecord> records = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(records::add);
        }
        return records;
    }

    private static List<ReceivedRecord> await(String topic, int count) {
        TestCluster.await(
                count + " records in " + topic, PATIENCE, () -> read(topic).size() >= count);
        return read(topic);
    }

    private static List<String> values(List<ReceivedRecord> records) {
        return records.stream().map(r -> new String(r.value(), UTF_8)).toList();
    }

    @Test
    void shouldAppendEachRecordOnceAndNoneBeforeItsTime() {
        appendAtTheirTime("reminders");
    }

    /** Needs a machine that has nothing else to do. */
    @Test
    @Tag("slow")
    void shouldAppendRecordsWithinASecondOfTheirTime() {
        List<Long> late = appendAtTheirTime("punctual");
        assertThat(late.stream().filter(ms -> ms <= 1_000).count())
                .as("within a second, of 300")
                .isGreaterThan(270);
    }

    /** How many milliseconds after its time each record of 300 was appended. */
    private static List<Long> appendAtTheirTime(String topic) {
        client.topics().create(topic, 4, 3);
        Instant now = Instant.now();
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 300; i++) {
                producer.send(record(topic, "r" + i, now.plusMillis(1000 + 10L * (i * 7 % 300))));
            }
            producer.send(ProducerRecord.of(topic, "now".getBytes(UTF_8), "now".getBytes(UTF_8)));
        }
        List<ReceivedRecord> all = await(topic, 301);
        assertThat(values(all)).doesNotHaveDuplicates().hasSize(301);
        List<Long> late = new ArrayList<>();
        for (ReceivedRecord record : all) {
            String value = new String(record.value(), UTF_8);
            if (!value.equals("now")) {
                int i = Integer.parseInt(value.substring(1));
                long due = now.plusMillis(1000 + 10L * (i * 7 % 300)).toEpochMilli();
                assertThat(record.appendTimeMs()).as(value).isGreaterThanOrEqualTo(due);
                late.add(record.appendTimeMs() - due);
            }
        }
        System.out.println("the latest of 300 came " + Collections.max(late) + " ms after its time");
        return late;
    }

    @Test
    void shouldKeepTheOrderOfTimeAndOfComing() throws Exception {
        String topic = Race.win(Duration.ofMillis(1500), time -> {
            String name = "ordered-" + time.toMillis();
            client.topics().create(name, 1, 3);
            Instant due = Instant.now().plus(time);
            try (Producer producer = client.newProducer()) {
                for (int i = 0; i < 50; i++) {
                    producer.send(record(name, "second " + i, due.plusMillis(1)));
                }
                for (int i = 0; i < 50; i++) {
                    producer.send(record(name, "first " + i, due));
                }
            }
            return name;
        });
        List<String> expected = new ArrayList<>();
        for (String when : List.of("first ", "second ")) {
            for (int i = 0; i < 50; i++) {
                expected.add(when + i);
            }
        }
        assertThat(values(await(topic, 100))).isEqualTo(expected);
    }

    @Test
    void shouldListByTimeInPagesAndCancelForGood() {
        client.topics().create("plans", 4, 3);
        Instant base = Instant.ofEpochMilli(Instant.now().plusSeconds(3600).toEpochMilli());
        List<RecordPosition> positions;
        try (Producer producer = client.newProducer()) {
            List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                sent.add(producer.send(record("plans", "p" + i, base.plusSeconds(i / 5))));
            }
            positions = sent.stream().map(CompletableFuture::join).toList();
        }
        assertThat(positions)
                .allMatch(at -> at.offset() == -1 && !at.scheduleId().isEmpty());

        List<ScheduledRecord> listed = new ArrayList<>();
        ScheduledPage page;
        String next = "";
        do {
            page = client.schedules().list("plans", next, 7);
            assertThat(page.totalRecords()).isEqualTo(60);
            listed.addAll(page.records());
            next = page.nextPage();
        } while (!next.isEmpty());
        assertThat(listed).hasSize(60).isSortedAccordingTo(Comparator.comparing(ScheduledRecord::deliverAt));
        assertThat(listed).extracting(ScheduledRecord::id).doesNotHaveDuplicates();
        assertThat(listed.get(0).deliverAt()).isEqualTo(base.truncatedTo(ChronoUnit.MILLIS));

        List<String> ids = positions.stream().map(RecordPosition::scheduleId).toList();
        List<CancelResult> cancelled = client.schedules().cancel("plans", ids.subList(0, 40));
        assertThat(cancelled).hasSize(40).allMatch(CancelResult::isCancelled);
        List<CancelResult> again = client.schedules().cancel("plans", ids.subList(30, 50));
        assertThat(again.subList(0, 10)).noneMatch(CancelResult::isCancelled);
        assertThat(again.subList(10, 20)).allMatch(CancelResult::isCancelled);

        page = client.schedules().list("plans", "", 100);
        assertThat(page.records())
                .extracting(ScheduledRecord::id)
                .containsExactlyInAnyOrderElementsOf(ids.subList(50, 60));
        assertThat(page.totalRecords()).isEqualTo(10);
        assertThat(read("plans")).isEmpty();
    }

    @Test
    void shouldKeepARecordThatIsSentTwiceOnce() throws Exception {
        long producerId =
                log(1).openProducer(OpenProducerRequest.getDefaultInstance()).getProducerId();
        record Twice(PublishRequest request, PublishResponse first, PublishResponse second) {}
        Twice twice = Race.win(Duration.ofMillis(1500), time -> {
            String name = "once-" + time.toMillis();
            client.topics().create(name, 1, 3);
            Instant due = Instant.now().plus(time);
            PublishRequest request = PublishRequest.newBuilder()
                    .setTopic(name)
                    .setPartition(0)
                    .setSequence(Sequence.newBuilder().setProducerId(producerId))
                    .addRecords(record("a"))
                    .addRecords(record("b"))
                    .addRecords(record("later").setDeliverAt(Timestamps.fromMillis(due.toEpochMilli())))
                    .addRecords(record("c"))
                    .build();
            return new Twice(request, log(1).publish(request), log(2).publish(request));
        });
        String topic = twice.request.getTopic();
        PublishResponse first = twice.first;
        PublishResponse second = twice.second;

        assertThat(first.getResultsList()).extracting(PublishResult::getOffset).containsExactly(0L, 1L, 0L, 2L);
        assertThat(first.getResults(2).getScheduleId()).isNotEmpty();
        for (int i = 0; i < 4; i++) {
            assertThat(second.getResults(i).getDuplicate()).isTrue();
            assertThat(second.getResults(i).getOffset())
                    .isEqualTo(first.getResults(i).getOffset());
            assertThat(second.getResults(i).getScheduleId())
                    .isEqualTo(first.getResults(i).getScheduleId());
        }
        assertThat(values(await(topic, 4))).containsExactly("a", "b", "c", "later");
        PublishResponse third = log(3).publish(twice.request); // its time has come, and it is not kept again
        assertThat(third.getResults(2).getDuplicate()).isTrue();
        assertThat(client.schedules().list(topic, "", 10).totalRecords()).isZero();
        assertThat(client.schedules().cancel(topic, List.of(first.getResults(2).getScheduleId())))
                .noneMatch(CancelResult::isCancelled);
    }

    private static ScheduleServiceGrpc.ScheduleServiceBlockingStub schedule(int node) {
        return ScheduleServiceGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(120, TimeUnit.SECONDS);
    }

    private static Record.Builder prepared(String id) {
        return record(id).setMessageId(id).setPreparedBy("tills");
    }

    private static PublishResult publish(String topic, Record.Builder record) {
        return log(1).publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .addRecords(record)
                        .build())
                .getResults(0);
    }

    private static CommitPreparedResponse commit(int node, String topic, String scheduleId, String messageId) {
        return schedule(node)
                .commitPrepared(CommitPreparedRequest.newBuilder()
                        .setTopic(topic)
                        .setScheduleId(scheduleId)
                        .setMessageId(messageId)
                        .build());
    }

    @Test
    void shouldAskAtAnotherNodeAndKnowTheDecisionsAfterALeaderChange() {
        client.topics().create("sales", 1, 3);
        String paid = publish("sales", prepared("paid")).getScheduleId();
        String open = publish("sales", prepared("open")).getScheduleId();
        publish("sales", record("plain"));
        assertThat(commit(2, "sales", paid, "paid").getOffset()).isEqualTo(1);
        int former = cluster.leaderOf(client, "sales", 0);

        try {
            client.cluster().setNodeState(former, NodeState.DRAINING);
            TestCluster.await("another leader", PATIENCE, () -> cluster.leaderOf(client, "sales", 0) != former);
            Iterator<WatchPreparedResponse> watch = schedule(former)
                    .watchPrepared(WatchPreparedRequest.newBuilder()
                            .setProducerGroup("tills")
                            .build());
            assertThat(watch.next().hasPrepared()).isFalse();
            CompletableFuture<WatchPreparedResponse> question = CompletableFuture.supplyAsync(watch::next);
            AtomicInteger seconds = new AtomicInteger();
            TestCluster.await("a question", PATIENCE, () -> {
                WallClock.setOffset(Duration.ofSeconds(seconds.incrementAndGet()));
                return question.isDone();
            });

            assertThat(question.join().getPrepared().getScheduleId()).isEqualTo(open);
            assertThat(publish("sales", prepared("open")).getScheduleId()).isEqualTo(open);
            assertThat(commit(former, "sales", paid, "paid").getRepeated()).isTrue();
            assertThat(commit(former, "sales", open, "open").getRepeated()).isFalse();
            assertThat(values(await("sales", 3))).containsExactly("plain", "paid", "open");
        } finally {
            WallClock.setOffset(Duration.ZERO);
            client.cluster().setNodeState(former, NodeState.ACTIVE);
        }
    }

    @Test
    void shouldKeepPreparedAndTimedRecordsApart() {
        client.topics().create("mixed", 1, 3);
        String half = publish("mixed", prepared("half")).getScheduleId();
        String timed = publish(
                        "mixed",
                        record("timed").setDeliverAt(Timestamps.fromMillis(System.currentTimeMillis() + 3_600_000)))
                .getScheduleId();

        Map.of(
                        ScheduledKind.SCHEDULED_KIND_UNSPECIFIED,
                        List.of(timed),
                        ScheduledKind.SCHEDULED_KIND_PREPARED,
                        List.of(half),
                        ScheduledKind.SCHEDULED_KIND_ALL,
                        List.of(timed, half))
                .forEach((kind, ids) -> {
                    ListScheduledResponse page = schedule(2)
                            .listScheduled(ListScheduledRequest.newBuilder()
                                    .setTopic("mixed")
                                    .setKind(kind)
                                    .build());
                    assertThat(page.getRecordsList())
                            .extracting(one -> one.getScheduleId())
                            .isEqualTo(ids);
                    assertThat(page.getNextPageToken()).isEmpty();
                    assertThat(page.getTotalPrepared()).isEqualTo(1);
                });
        assertThatThrownBy(() -> client.schedules().cancel("mixed", List.of(half)))
                .hasMessageContaining("it is prepared");
        assertThatThrownBy(() -> commit(1, "mixed", timed, "timed")).hasMessageContaining("not prepared");
        client.topics().delete("mixed");
        assertThatThrownBy(() -> commit(1, "mixed", half, "half")).isInstanceOf(StatusRuntimeException.class);
    }

    @Test
    void shouldRefuseARecordThatItCannotPrepare() {
        client.topics().create("unprepared", 1, 3);

        Map.of(
                        "message id",
                        prepared("x").clearMessageId(),
                        "producer group",
                        prepared("x").setPreparedBy("g".repeat(256)),
                        "due time",
                        prepared("x").setDeliverAt(Timestamps.EPOCH),
                        "instead of the header",
                        record("x").addHeaders(Header.newBuilder().setName(HeaderNames.PREPARED_BY)))
                .forEach((advice, record) ->
                        assertThatThrownBy(() -> publish("unprepared", record)).hasMessageContaining(advice));
        assertThat(SubjectServiceGrpc.newBlockingStub(cluster.channel(1))
                        .publishMessages(PublishMessagesRequest.newBuilder()
                                .addRecords(prepared("x").setSubject("unprepared"))
                                .build())
                        .getResults(0)
                        .getError()
                        .getMessage())
                .contains("not to a subject");
        assertThat(read("unprepared")).isEmpty();
    }

    @Test
    void shouldRefuseWhatMakesNoSenseAndLoseNothing() {
        client.topics().create("odd", 1, 3);
        PublishRequest.Builder request =
                PublishRequest.newBuilder().setTopic("odd").setPartition(0);
        Instant twoYears = Instant.now().plus(Duration.ofDays(731));
        assertThatThrownBy(() -> log(1).publish(request.clone()
                        .addRecords(record("x").setDeliverAt(Timestamps.fromMillis(twoYears.toEpochMilli())))
                        .build()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("within a year");
        assertThatThrownBy(() -> log(1).publish(request.clone()
                        .setExpectedOffset(0)
                        .addRecords(record("x").setDeliverAt(Timestamps.fromMillis(System.currentTimeMillis())))
                        .build()))
                .hasMessageContaining("expected offset");
        assertThatThrownBy(() -> client.schedules().cancel("odd", List.of("17")))
                .hasMessageContaining("schedule id");
        long topicId = client.topics().get("odd").id();
        assertThatThrownBy(() -> client.schedules().cancel("odd", List.of("1-7-1-" + topicId)))
                .extracting("reason")
                .isEqualTo(ErrorReason.PARTITION_NOT_FOUND);

        log(1).publish(request.clone()
                .addRecords(record("long ago").setDeliverAt(Timestamps.fromMillis(-5)))
                .addRecords(record("plain"))
                .build());
        assertThat(values(await("odd", 2))).containsExactlyInAnyOrder("long ago", "plain");
    }
}
