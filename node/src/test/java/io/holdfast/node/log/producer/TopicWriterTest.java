package io.holdfast.node.log.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.ConnectionFence;
import io.holdfast.node.log.producer.FakeHomeLog.Call;
import io.holdfast.node.subject.router.SteppedTime;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.WriteOutcome;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopicWriterTest {
    private static final Limits LIMITS =
            ConfigSource.loadForDevelopment(Map.of(), List.of()).limits();

    private final SteppedTime time = new SteppedTime();
    private final Map<String, PublishResult> results = new LinkedHashMap<>();
    private FakeHomeLog log = new FakeHomeLog();
    private boolean areResultsQuick;
    private TopicRow topic = topic(1);
    private TopicWriter writer = writer();

    private static TopicRow topic(int partitions) {
        return TopicRow.newBuilder()
                .setTopicId(7)
                .setName("orders")
                .addAllAssignments(Collections.nCopies(
                        partitions,
                        PartitionAssignment.newBuilder()
                                .setKeysVersion(partitions)
                                .build()))
                .build();
    }

    private TopicWriter writer() {
        return new TopicWriter(topic, new TopicWriter.Resources(id -> topic, log.sender(time), LIMITS, time, time));
    }

    private void add(String subject, String value) {
        add(subject, value, null);
    }

    private void add(String subject, String value, PublisherOrder.@Nullable Ticket ticket) {
        writer.add(new PendingRecord(
                Subject.parse(subject),
                new LogRecord(1, null, value.getBytes(UTF_8), List.of()),
                null,
                MessageId.NONE,
                result -> assertThat(results.put(value, result)).isNull(),
                areResultsQuick,
                ticket,
                null));
    }

    private void addSeries(int partition, int records, int bytes) {
        writer.add(IntStream.range(0, records)
                .mapToObj(i -> new PendingRecord(
                        null,
                        new LogRecord(1, new byte[] {(byte) i}, new byte[bytes], List.of()),
                        null,
                        MessageId.NONE,
                        result -> {},
                        false,
                        null,
                        new PendingRecord.Placement(partition, i == 0)))
                .toArray(PendingRecord[]::new));
    }

    private Call onlyCall() {
        time.pass(Duration.ofNanos(NodeBatchSender.RETRY_NANOS));
        assertThat(log.calls).hasSize(1);
        return log.calls.remove(0);
    }

    @Test
    void shouldKeepAChosenPartitionAndTheRecordsOfASeriesTogether() {
        addSeries(2, 3, 100_000);
        addSeries(2, 4, 100_000);
        addSeries(2, 7, 100_000);
        topic = topic(3);

        for (int records : List.of(3, 4, 7)) {
            Call call = onlyCall();
            assertThat(call.request().getPartition()).isEqualTo(2);
            assertThat(call.request().hasKeysVersion()).isFalse();
            assertThat(call.request().getRecordsCount()).isEqualTo(records);
            log.answer(call);
        }
    }

    @Test
    void shouldLetSubscribersGetOnlyTheRecordsOfAChosenPartitionFromTheLog() {
        add("orders.a", "1");
        addSeries(0, 1, 1);

        Call routed = onlyCall();
        log.answer(routed);

        assertThat(routed.request().getSkipLive()).isTrue();
        assertThat(onlyCall().request().getSkipLive()).isFalse();
    }

    @Test
    void shouldReportQuickResultsAndSendTheNextBatchWithoutThePool() {
        areResultsQuick = true;
        log.isQuick = true;
        add("orders.a", "1");
        Call first = onlyCall();
        add("orders.a", "2");

        log.answer(first);

        assertThat(results).containsOnlyKeys("1");
        assertThat(log.calls).hasSize(1);
    }

    @Test
    void shouldLeaveErrorsAndResultsThatCanBlockToThePool() {
        log.isQuick = true;
        for (String value : List.of("slow", "bad")) {
            areResultsQuick = value.equals("bad");
            add("orders.a", value);

            log.answer(onlyCall());

            assertThat(results).doesNotContainKey(value);
            time.run();
            assertThat(results).containsKey(value);
        }
    }

    @Test
    void shouldSendOnTheEventLoopOnlyWhatCannotBlock() {
        log.isQuick = true;
        assertThat(isSentOnEventLoop("1")).as("without a producer id").isFalse();
        assertThat(isSentOnEventLoop("2", "3")).isTrue();
        assertThat(isSentOnEventLoop("4".repeat(20_000))).isFalse();
        log.isQuick = false;
        assertThat(isSentOnEventLoop("5")).isFalse();
    }

    /** The messages of one read must share a batch in either case. */
    private boolean isSentOnEventLoop(String... values) {
        DefaultEventExecutor loop = new DefaultEventExecutor();
        loop.submit(() -> List.of(values).forEach(value -> add("orders.a", value)))
                .syncUninterruptibly();
        loop.submit(() -> {}).syncUninterruptibly();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        boolean isSent = !log.calls.isEmpty();
        log.answer(onlyCall());
        time.run();
        assertThat(results).containsKeys(values);
        return isSent;
    }

    @Test
    void shouldCollectMessagesWhileABatchIsInFlight() {
        add("orders.a", "1");
        Call first = onlyCall();
        add("orders.a", "2");
        add("orders.b", "3");
        time.run();
        assertThat(log.calls).isEmpty();

        log.answer(first);

        Call second = onlyCall();
        assertThat(second.request().getRecordsCount()).isEqualTo(2);
        assertThat(second.request().getSkipLive()).isTrue();
        assertThat(log.producers).isOne();
    }

    @Test
    void shouldKeepBatchesWithinTheLimitOfTheTopic() {
        topic = topic.toBuilder()
                .setConfig(TopicConfig.newBuilder().setMaxMessageBytes(1000))
                .build();
        for (int i = 0; i < 5; i++) {
            add("orders.a", i + "x".repeat(400));
        }

        assertThat(onlyCall().request().getRecordsCount()).isEqualTo(2);
    }

    @Test
    void shouldStoreNoMessageAfterOneThatItsPublisherSendsAgain() {
        PublisherOrder repeating = new PublisherOrder(ConnectionEpoch::getDefaultInstance, why -> true);
        PublisherOrder dropping = new PublisherOrder(ConnectionEpoch::getDefaultInstance, why -> false);
        List.of("1", "bad 2", "3").forEach(value -> add("orders.a", value, repeating.next()));
        List.of("bad 4", "5").forEach(value -> add("orders.a", value, dropping.next()));

        log.answerAll(time);
        add("orders.a", "6", repeating.next());
        log.answerAll(time);

        assertThat(log.values()).containsExactly("1", "5");
        assertThat(List.of("3", "6")).allMatch(value -> results.get(value).hasError());
    }

    @Test
    void shouldStoreTheOtherMessagesOfAnUnansweredBatchWithAFencedConnection() {
        Refusal fenced = Refusal.of(
                ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH, "fenced", Map.of(ConnectionFence.FENCED, "true"));
        add("orders.a", "late");
        add("orders.a", "other");

        for (Refusal answer : List.of(FakeHomeLog.NO_ANSWER, fenced, fenced)) {
            onlyCall().answer().completeExceptionally(answer);
        }
        log.answerAll(time);

        assertThat(log.values()).containsExactly("other");
    }

    @Test
    void shouldFailOnlyTheBadRecordsOfABatch() {
        List<String> values = IntStream.range(0, 100)
                .mapToObj(i -> (i == 0 || i == 61 ? "bad" : "good") + i)
                .toList();
        values.forEach(value -> add("orders.a", value));

        log.answerAll(time);

        assertThat(log.values())
                .isEqualTo(values.stream().filter(v -> v.startsWith("good")).toList());
        assertThat(values).filteredOn(value -> results.get(value).hasError()).containsExactly("bad0", "bad61");
    }

    @Test
    void shouldFillATopicToItsLimitAndRefuseTheRestWithFewCalls() {
        IntStream.range(0, 1000).forEach(i -> add("orders.a", "" + i));

        int calls = 0;
        for (; results.size() < 1000; calls++) {
            Call call = onlyCall();
            if (log.values().size() + call.request().getRecordsCount() > 5) {
                call.answer().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_FULL, "full"));
            } else {
                log.answer(call);
            }
            time.run();
        }

        assertThat(log.values()).containsExactly("0", "1", "2", "3", "4");
        assertThat(results.values()).filteredOn(PublishResult::hasError).hasSize(995);
        assertThat(calls).isLessThan(20);
    }

    @Test
    void shouldStoreSmallMessagesBehindOneThatDoesNotFit() {
        add("orders.a", "x".repeat(1000));
        add("orders.b", "1");
        add("orders.c", "y".repeat(1000));
        add("orders.b", "2");

        while (results.size() < 4) {
            Call call = onlyCall();
            if (call.request().getSerializedSize() > 1000) {
                call.answer().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_FULL, "full"));
            } else {
                log.answer(call);
            }
            time.run();
        }

        assertThat(log.values()).containsExactly("1", "2");
    }

    @Test
    void shouldGiveUpOnAPartitionThatDoesNotAnswerAndFenceItsLateBatch() {
        add("orders.a", "sent");
        Call call = onlyCall();
        add("orders.a", "waiting");
        time.pass(NodeBatchSender.PATIENCE);

        call.answer().completeExceptionally(FakeHomeLog.NO_ANSWER);
        time.run();
        add("orders.a", "later");
        log.answerAll(time);
        log.apply(call.request());

        assertThat(results.get("sent").getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(results.get("waiting").getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(log.values()).containsExactly("later");
    }

    @Test
    void shouldWaitLongerForAPartitionThatAwaitsActivation() {
        add("orders.a", "sent");
        for (int i = 0; i < 10; i++) {
            onlyCall().answer().completeExceptionally(Refusal.awaitsActivation("full"));
            time.pass(NodeBatchSender.PATIENCE);
        }
        assertThat(results).isEmpty();

        Call last = onlyCall();
        time.pass(NodeBatchSender.ACTIVATION_PATIENCE);
        last.answer().completeExceptionally(Refusal.awaitsActivation("full"));
        time.run();

        assertThat(results.get("sent").getError().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
    }

    @Test
    void shouldNotDivideABatchThatMayBeStored() {
        add("orders.a", "1");
        add("orders.a", "2");
        Call first = onlyCall();
        log.apply(first.request());
        first.answer().completeExceptionally(FakeHomeLog.NO_ANSWER);

        onlyCall().answer().completeExceptionally(Refusal.invalid("the topic no longer lists the subject"));
        log.answerAll(time);

        assertThat(log.values()).containsExactly("1", "2");
        assertThat(results.values())
                .extracting(result -> result.getError().getOutcome())
                .containsExactly(WriteOutcome.WRITE_OUTCOME_UNKNOWN, WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldRepeatABatchAfterAnUnexpectedFailureOfItsLeader() {
        add("orders.a", "1");

        onlyCall().answer().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_INTERNAL, "stopped"));
        time.pass(Duration.ofSeconds(1));
        log.answerAll(time);

        assertThat(log.values()).containsExactly("1");
    }

    @Test
    void shouldBecomeAnotherProducerIfAClientHasTakenItsId() {
        add("orders.a", "1");

        onlyCall().answer().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_PRODUCER_FENCED, "fenced"));

        assertThat(onlyCall().request().getSequence().getProducerId()).isEqualTo(2);
    }

    @Test
    void shouldReportTheMessagesOfADeletedTopic() {
        add("orders.a", "1");
        topic = null;

        onlyCall().answer().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_DELETED, "deleted"));
        time.run();

        assertThat(results.get("1").getError().getReason()).isEqualTo(ErrorReason.ERROR_REASON_TOPIC_DELETED);
    }

    @Test
    void shouldStoreEachMessageOnceAndInOrderWhileAnswersAreLostAndKeysMove() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        for (int run = 0; run < 30; run++) {
            log = new FakeHomeLog();
            topic = topic(1);
            writer = writer();
            results.clear();

            List<String> sent = simulate(random);

            assertThat(results).hasSameSizeAs(sent);
            assertThat(results.values()).noneMatch(PublishResult::hasError);
            assertThat(bySubject(log.values())).isEqualTo(bySubject(sent));
        }
    }

    /** Takes less time than a batch is repeated. Returns the values, each of which begins with the letter of its subject. */
    private List<String> simulate(Random random) {
        List<String> sent = new ArrayList<>();
        List<PublishRequest> late = new ArrayList<>();
        for (int step = 0; step < 500; step++) {
            int choice = random.nextInt(100);
            if (choice < 50) {
                char subject = (char) ('a' + random.nextInt(8));
                sent.add(subject + "" + step);
                add("orders." + subject, subject + "" + step);
            } else if (choice < 90 && !log.calls.isEmpty()) {
                answerSomehow(log.calls.remove(random.nextInt(log.calls.size())), late, random);
            } else if (choice < 95 && !late.isEmpty()) {
                log.apply(late.remove(random.nextInt(late.size())));
            } else if (choice == 98) {
                log.keysVersion = topic.getAssignmentsCount() + 1;
            } else if (choice > 95 && log.keysVersion > topic.getAssignmentsCount()) {
                topic = topic((int) log.keysVersion);
            }
            time.pass(Duration.ofMillis(random.nextInt(20)));
        }
        topic = topic((int) Math.max(log.keysVersion, topic.getAssignmentsCount()));
        for (int round = 0; round < 5; round++) {
            log.answerAll(time);
            time.pass(Duration.ofNanos(NodeBatchSender.RETRY_NANOS));
        }
        late.forEach(log::apply);
        return sent;
    }

    private void answerSomehow(Call call, List<PublishRequest> late, Random random) {
        switch (random.nextInt(6)) {
            case 0 -> {
                log.apply(call.request());
                call.answer().completeExceptionally(FakeHomeLog.NO_ANSWER);
            }
            case 1 -> {
                late.add(call.request());
                call.answer().completeExceptionally(FakeHomeLog.NO_ANSWER);
            }
            case 2 ->
                call.answer().completeExceptionally(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, ""));
            default -> log.answer(call);
        }
    }

    private static Map<Character, List<String>> bySubject(List<String> values) {
        return values.stream().collect(Collectors.groupingBy(value -> value.charAt(0)));
    }
}
