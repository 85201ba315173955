package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.DeadLetterFilter;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.DeadLetters.Letter;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.RedriveResult;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.Credit;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.DeadLetterServiceGrpc.DeadLetterServiceBlockingStub;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PlanDeadLetterRedriveRequest;
import io.holdfast.v1.PlanDeadLetterRedriveResponse;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PurgeDeadLettersRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.RedriveDeadLettersRequest;
import io.holdfast.v1.RedrivePlannedDeadLettersRequest;
import io.holdfast.v1.SettleRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dead letters whose group or whose original record is not what it was. */
@Tag("both-engines")
class DeadLettersIT extends HealthyCluster {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of());
    }

    private static void publish(ProducerRecord... records) {
        try (Producer producer = client.newProducer()) {
            List.of(records).forEach(producer::send);
            producer.flush();
        }
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, ("key of " + value).getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /** Takes the next record of a group, which must be this one, and settles it. */
    private static void settleNext(String topic, String group, String value, Settlement.Outcome outcome) {
        QueueLeases queue = client.queueLeases(topic, group, "m");
        List<Leased> leased = queue.poll(1, PATIENCE, null);
        assertThat(leased)
                .extracting(one -> new String(one.record().value(), UTF_8))
                .containsExactly(value);
        Leased one = leased.get(0);
        assertThat(new String(one.record().key(), UTF_8)).isEqualTo("key of " + value);
        queue.settle(one, outcome, null, "no");
    }

    private static List<Letter> letters(String topic, String group, int count) {
        DeadLetters letters = client.deadLetters(topic, group);
        TestCluster.await(
                "dead letters of " + topic + ", " + group,
                PATIENCE,
                () -> letters.list().size() == count);
        return letters.list();
    }

    private static List<@Nullable ErrorReason> redrive(String topic, String group, List<Letter> letters) {
        return client.deadLetters(topic, group).redrive(letters).stream()
                .map(RedriveResult::error)
                .map(error -> error == null ? null : error.reason())
                .toList();
    }

    private static void assertNothingLeft(String topic, String group) {
        assertThat(client.queueLeases(topic, group, "m").poll(1, Duration.ofMillis(200), null))
                .as(topic + ", " + group)
                .isEmpty();
    }

    @Test
    void shouldBelongToTheGroupInWhichTheRecordDied() {
        client.topics().create("lives", 1, 3);
        publish(record("lives", "v0"), record("lives", "v1"));
        settleNext("lives", "g", "v0", Settlement.Outcome.REJECT);
        letters("lives", "g", 1);

        client.queueGroups().delete("lives", "g");
        settleNext("lives", "g", "v0", Settlement.Outcome.ACCEPT);
        settleNext("lives", "g", "v1", Settlement.Outcome.REJECT);

        assertThat(redrive("lives", "g", letters("lives", "g", 2)))
                .containsExactly(ErrorReason.DEAD_LETTER_NOT_FOUND, null);
        settleNext("lives", "g", "v1", Settlement.Outcome.ACCEPT);
        assertNothingLeft("lives", "g");
    }

    /** The partitions have different leaders, so some letters go to another node. */
    @Test
    void shouldReturnToAChosenTopicFromAllPartitions() {
        client.topics().create("chosen", 2, 3);
        client.topics().create("choosing", 3, 3);
        client.queueGroups().create("choosing", "g", QueueGroupConfig.builder().build());

        for (String target : List.of("chosen", "", "chosen")) {
            client.queueGroups().update("choosing", "g", config -> config.deadLetterTopic(target));
            for (int partition = 0; partition < 3; partition++) {
                publish(ProducerRecord.of("choosing", partition, "key of v".getBytes(UTF_8), "v".getBytes(UTF_8)));
                settleNext("choosing", "g", "v", Settlement.Outcome.REJECT);
            }
            TestCluster.await(
                    "the move of the letters",
                    TestCluster.PATIENCE,
                    () -> client.queueGroups().describe("choosing", "g").partitions().stream()
                            .allMatch(partition -> partition.error() == null && partition.deadPending() == 0));
        }

        assertThat(client.deadLetters("choosing", "g").stream(new DeadLetterFilter(null, null)))
                .map(letter -> letter.header("partition") + "@" + letter.header("offset"))
                .containsExactlyInAnyOrder("0@0", "1@0", "2@0", "0@2", "1@2", "2@2");
    }

    @Test
    void shouldKeepGroupsApartWhoseNamesLookAlikeWhenJoined() {
        client.topics().create("a", 1, 3);
        client.topics().create("a.b", 1, 3);
        publish(record("a", "short"), record("a.b", "long"));
        settleNext("a", "b.c", "short", Settlement.Outcome.REJECT);
        settleNext("a.b", "c", "long", Settlement.Outcome.REJECT);

        assertThat(redrive("a", "b.c", letters("a", "b.c", 1))).containsOnlyNulls();
        assertThat(redrive("a.b", "c", letters("a.b", "c", 1))).containsOnlyNulls();
        settleNext("a", "b.c", "short", Settlement.Outcome.ACCEPT);
        settleNext("a.b", "c", "long", Settlement.Outcome.ACCEPT);
    }

    @Test
    void shouldComeBackAsACopyForTheirGroupAloneWhereTheOriginalIsGone() {
        client.topics()
                .create(
                        "trimmed",
                        TopicConfig.builder()
                                .partitions(1)
                                .settled(SettledRetention.INTEREST)
                                .build());
        client.queueGroups().create("trimmed", "g", QueueGroupConfig.builder().build());
        client.queueGroups()
                .create("trimmed", "other", QueueGroupConfig.builder().build());
        publish(record("trimmed", "v0"), record("trimmed", "v1"));
        settleNext("trimmed", "other", "v0", Settlement.Outcome.ACCEPT);
        settleNext("trimmed", "other", "v1", Settlement.Outcome.ACCEPT);
        settleNext("trimmed", "g", "v0", Settlement.Outcome.REJECT);
        settleNext("trimmed", "g", "v1", Settlement.Outcome.REJECT);
        List<Letter> letters = letters("trimmed", "g", 2);
        TestCluster.await(
                "the topic to let the settled records go",
                PATIENCE,
                () -> client.topics().offsets("trimmed", Position.earliest()).get(0) == 2);

        DeadLetter plain = DeadLetter.newBuilder()
                .setNumber(Long.parseLong(letters.get(0).header("number")))
                .setOffset(Long.parseLong(letters.get(0).header("offset")))
                .build();
        assertThat(QueueGroupServiceGrpc.newBlockingStub(cluster.channel(1))
                        .redriveDeadLetters(RedriveDeadLettersRequest.newBuilder()
                                .setTopic("trimmed")
                                .setName("g")
                                .addDeadLetters(plain)
                                .build())
                        .getResults(0)
                        .hasError())
                .as("by a client that does not say where the letter is")
                .isFalse();
        assertThat(redrive("trimmed", "g", letters)).containsExactly(ErrorReason.DEAD_LETTER_REDRIVEN, null);
        settleNext("trimmed", "g", "v0", Settlement.Outcome.ACCEPT);
        settleNext("trimmed", "g", "v1", Settlement.Outcome.ACCEPT);
        assertNothingLeft("trimmed", "g");
        assertNothingLeft("trimmed", "other");
    }

    /** Together, the copies are larger than a request between nodes can be. Two of the nodes must forward. */
    @Test
    void shouldBeRedrivenAndPurgedThroughEachNode() {
        int each = 12;
        client.topics().create("large", 1, 3);
        publish(IntStream.range(0, 3 * each)
                .mapToObj(i -> ProducerRecord.of("large", null, new byte[500_000]))
                .toArray(ProducerRecord[]::new));
        QueueLeases queue = client.queueLeases("large", "g", "m");
        for (int i = 0; i < 3 * each; i++) {
            queue.settle(queue.poll(1, PATIENCE, null).get(0), Settlement.Outcome.REJECT, null, "no");
        }
        TestCluster.await(
                "the dead letters",
                PATIENCE,
                () -> client.queueGroups()
                                .describe("large", "g")
                                .partitions()
                                .get(0)
                                .deadPending()
                        == 0);
        client.topics().trim(new TopicPartition("large", 0, 0), 3 * each);

        for (int node = 1; node <= 3; node++) {
            DeadLetterServiceBlockingStub letters = DeadLetterServiceGrpc.newBlockingStub(cluster.channel(node));
            PlanDeadLetterRedriveResponse planned =
                    letters.planDeadLetterRedrive(PlanDeadLetterRedriveRequest.newBuilder()
                            .setTopic("large")
                            .setName("g")
                            .setLettersMax(1)
                            .build());
            assertThat(planned.getCounts().getRedriven()).isEqualTo(1);
            assertThat(letters.redrivePlannedDeadLetters(RedrivePlannedDeadLettersRequest.newBuilder()
                                    .setTopic("large")
                                    .setName("g")
                                    .setPlan(planned.getPlan())
                                    .build())
                            .getCounts())
                    .isEqualTo(planned.getCounts());
            RedriveDeadLettersRequest.Builder others =
                    RedriveDeadLettersRequest.newBuilder().setTopic("large").setName("g");
            client.deadLetters("large", "g").stream(DeadLetterFilter.ALL)
                    .skip(1)
                    .limit(each - 1)
                    .forEach(letter -> others.addDeadLetters(DeadLetter.newBuilder()
                            .setOffset(Long.parseLong(letter.header("offset")))
                            .setNumber(Long.parseLong(letter.header("number")))));
            assertThat(QueueGroupServiceGrpc.newBlockingStub(cluster.channel(node))
                            .redriveDeadLetters(others.build())
                            .getResultsList())
                    .hasSize(each - 1)
                    .noneMatch(result -> result.hasError());
            letters.purgeDeadLetters(PurgeDeadLettersRequest.newBuilder()
                    .setTopic("large")
                    .setName("g")
                    .setPlan(planned.getPlan().getRange().toBuilder().setBeforeOffset((long) node * each))
                    .build());
        }
        assertThat(client.deadLetters("large", "g").count()).isZero();
        assertThat(client.queueGroups()
                        .describe("large", "g")
                        .partitions()
                        .get(0)
                        .ready())
                .isEqualTo(3 * each);
    }

    @Test
    void shouldOutliveTheTimeToLiveOfTheirRecords() throws InterruptedException {
        client.topics().create("mortal", 1, 3);
        Duration ttl = Duration.ofSeconds(8);
        publish(record("mortal", "v0").withTimeToLive(ttl));
        settleNext("mortal", "g", "v0", Settlement.Outcome.REJECT);
        List<Letter> letters = letters("mortal", "g", 1);
        Thread.sleep(ttl.toMillis());

        QueueLeases readers =
                client.queueLeases(client.deadLetters("mortal", "g").topicName(), "reader", "m");
        assertThat(readers.poll(1, PATIENCE, null))
                .as("from the dead-letter topic")
                .hasSize(1);
        assertThat(redrive("mortal", "g", letters)).containsOnlyNulls();
        settleNext("mortal", "g", "v0", Settlement.Outcome.ACCEPT);
    }

    /** A worker of a client that is not ours: takes what it gets, and is gone when it is closed. */
    private static final class Worker implements StreamObserver<ReceiveResponse>, AutoCloseable {
        private final Context.CancellableContext context = Context.ROOT.withCancellation();
        private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        private final AtomicReference<StreamObserver<ReceiveRequest>> to = new AtomicReference<>();

        Worker(String topic) {
            context.run(
                    () -> to.set(QueueServiceGrpc.newStub(cluster.channel(1)).receive(this)));
            send(ReceiveRequest.newBuilder()
                    .setOpen(PollRequest.newBuilder()
                            .setTopic(topic)
                            .setGroup("g")
                            .setMember("m")
                            .setCreateWith(QueueConfig.getDefaultInstance()))
                    .build());
            send(ReceiveRequest.newBuilder()
                    .setCredit(Credit.newBuilder().setRecords(100))
                    .build());
        }

        private void send(ReceiveRequest request) {
            to.get().onNext(request);
        }

        Delivery take() throws InterruptedException {
            return Objects.requireNonNull(deliveries.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "nothing came");
        }

        void accept(Delivery delivery) {
            send(ReceiveRequest.newBuilder()
                    .setSettle(SettleRequest.newBuilder()
                            .addSettlements(io.holdfast.v1.Settlement.newBuilder()
                                    .setLeaseToken(delivery.getLeaseToken())
                                    .setOutcome(io.holdfast.v1.Outcome.OUTCOME_ACCEPT)))
                    .build());
        }

        @Override
        public void onNext(ReceiveResponse response) {
            deliveries.addAll(response.getPoll().getDeliveriesList());
        }

        @Override
        public void onError(Throwable t) {}

        @Override
        public void onCompleted() {}

        @Override
        public void close() {
            context.cancel(null);
        }
    }

    @Test
    void shouldBeOneIfOneRecordKeepsEndingItsWorker() throws InterruptedException {
        int records = 20;
        client.topics().create("deadly", 4, 3);
        client.queueGroups()
                .create(
                        "deadly",
                        "g",
                        QueueGroupConfig.builder()
                                .failuresMax(2)
                                .lease(Duration.ofSeconds(2))
                                .build());
        publish(IntStream.range(0, records)
                .mapToObj(i -> record("deadly", "v" + i))
                .toArray(ProducerRecord[]::new));
        try (Worker first = new Worker("deadly")) {
            for (int i = 0; i < records; i++) {
                first.take();
            }
        }
        Set<String> done = new HashSet<>();
        int deaths = 1;
        while (done.size() < records - 1 || deaths < 2) {
            try (Worker next = new Worker("deadly")) {
                boolean alive = true;
                while (alive && (done.size() < records - 1 || deaths < 2)) {
                    Delivery one = next.take();
                    assertThat(one.getAlone()).isTrue();
                    assertThat(next.deliveries).as("beside it").isEmpty();
                    String value = one.getRecord().getRecord().getValue().toStringUtf8();
                    alive = !value.equals("v3");
                    if (alive) {
                        next.accept(one);
                        done.add(value);
                    }
                }
                deaths += alive ? 0 : 1;
            }
        }
        assertThat(deaths).isEqualTo(2);
        assertThat(letters("deadly", "g", 1))
                .extracting(letter -> new String(letter.record().value(), UTF_8))
                .containsExactly("v3");
    }
}
