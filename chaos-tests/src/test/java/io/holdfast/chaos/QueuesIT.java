package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.RedriveResult;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members of queue groups: leases, settlements, dead letters, and requests that are refused. */
@Tag("both-engines")
class QueuesIT extends QueueCluster {
    private static final java.time.Duration PATIENCE = TestCluster.PATIENCE;

    @Test
    void shouldHandOutEachRecordOnceThroughAnyNodeAndForgetWhatIsAccepted() {
        client.topics().create("once", 4, 3);
        publish("once", 200);
        Set<String> seen = new HashSet<>();
        for (int i = 0; seen.size() < 200; i++) {
            PollResponse response = queue(i).poll(ask("once", "m" + i % 5, 17).build());
            assertThat(response.getDeliveriesCount()).isBetween(1, 17);
            SettleRequest.Builder settle =
                    SettleRequest.newBuilder().setTopic("once").setGroup("g");
            for (Delivery delivery : response.getDeliveriesList()) {
                assertThat(seen.add(value(delivery))).as(value(delivery)).isTrue();
                assertThat(delivery.getDeliveryCount()).isEqualTo(1);
                settle.addSettlements(settlement(delivery, Outcome.OUTCOME_ACCEPT));
            }
            assertThat(queue(i + 1).settle(settle.build()).getResultsList()).noneMatch(SettleResult::hasError);
        }
        assertThat(queue(0).poll(ask("once", "late", 10).setWait(millis(200)).build())
                        .getDeliveriesList())
                .isEmpty();
        for (QueueGroupDescription.Partition partition :
                client.queueGroups().describe("once", "g").partitions()) {
            assertThat(partition.floor()).isEqualTo(partition.end());
            assertThat(partition.leased() + partition.ready()).isZero();
        }
        // Another group has it all to itself.
        assertThat(queue(0).poll(ask("once", "m", 10).setGroup("other").build()).getDeliveriesList())
                .isNotEmpty();
    }

    /** With one replica, two of the nodes forward each read. */
    @Test
    void shouldPollAndReadRecordsThatExceedTheirGrantThroughAnyNode() {
        client.topics().create("large", 6, 1);
        ByteString value = ByteString.copyFrom(new byte[900_000]);
        for (int partition = 0; partition < 6; partition++) {
            cluster.leaderOf(client, "large", partition);
            PublishRequest.Builder publish =
                    PublishRequest.newBuilder().setTopic("large").setPartition(partition);
            publish.addRecordsBuilder().setValue(value);
            assertThat(LogServiceGrpc.newBlockingStub(queue(0).getChannel())
                            .publish(publish.build())
                            .getResults(0)
                            .hasError())
                    .isFalse();
        }

        for (int node = 0; node < 3; node++) {
            ReadRequest.Builder read = ReadRequest.newBuilder().setBytesMax(1);
            read.getPartitionBuilder().setTopic("large");
            read.getStartBuilder().setOffset(0);
            assertThat(LogServiceGrpc.newBlockingStub(queue(node).getChannel())
                            .read(read.build())
                            .getRecords(0)
                            .getRecord()
                            .getValue())
                    .isEqualTo(value);
        }
        Set<Integer> partitions = new HashSet<>();
        for (int i = 0; partitions.size() < 6; i++) {
            assertThat(i).as("polls").isLessThan(30);
            queue(i).poll(ask("large", "m", 1000).build())
                    .getDeliveriesList()
                    .forEach(one -> partitions.add(one.getRecord().getPartition()));
        }
    }

    @Test
    void shouldGiveARecordToSomebodyElseWhenItsLeaseRunsOutAndRefuseTheLateAcceptance() {
        client.topics().create("late", 1, 3);
        publish("late", 1);
        long leased = System.nanoTime();
        Delivery first = queue(0).poll(
                        ask("late", "slow", 1).setLease(millis(400)).build())
                .getDeliveries(0);

        Delivery second = pollOne(2, "late");

        assertThat(System.nanoTime() - leased).as("not before").isGreaterThan(TimeUnit.MILLISECONDS.toNanos(390));
        assertThat(second.getRecord()).isEqualTo(first.getRecord());
        assertThat(second.getLeaseToken()).isNotEqualTo(first.getLeaseToken());
        assertThat(second.getDeliveryCount()).isEqualTo(2);
        assertThat(second.getFailureCount()).isEqualTo(1);
        assertThat(settle(0, "late", settlement(first, Outcome.OUTCOME_ACCEPT)).getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_LEASE_LOST);
        assertThat(settle(0, "late", settlement(second, Outcome.OUTCOME_ACCEPT)).getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
        assertThat(settle(1, "late", settlement(second, Outcome.OUTCOME_ACCEPT)).getReason())
                .as("sent again")
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
        assertThat(settle(0, "late", settlement(second, Outcome.OUTCOME_RETRY)).getReason())
                .as("settled before")
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_LEASE_LOST);
    }

    @Test
    void shouldKeepALeaseAliveThatIsExtended() throws Exception {
        record Held(String topic, Duration lease, Delivery delivery) {}
        Held held = Race.win(java.time.Duration.ofSeconds(1), time -> {
            String topic = "extend-" + time.toMillis();
            client.topics().create(topic, 1, 3);
            publish(topic, 1);
            Duration lease = Durations.fromMillis(time.toMillis());
            Delivery delivery =
                    queue(0).poll(ask(topic, "m", 1).setLease(lease).build()).getDeliveries(0);
            assertThat(settle(
                                    1,
                                    topic,
                                    settlement(delivery, Outcome.OUTCOME_EXTEND).setDelay(seconds(3600)))
                            .getReason())
                    .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
            return new Held(topic, lease, delivery);
        });
        assertThat(queue(0).poll(ask(held.topic, "other", 1)
                                .setWait(Durations.add(held.lease, millis(100)))
                                .build())
                        .getDeliveriesCount())
                .as("when the first lease would be over")
                .isZero();
        assertThat(settle(0, held.topic, settlement(held.delivery, Outcome.OUTCOME_ACCEPT))
                        .getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
    }

    @Test
    void shouldCountDeliveriesAndFailuresApart() {
        client.topics().create("counts", 1, 3);
        client.queueGroups()
                .create(
                        "counts",
                        "g",
                        QueueGroupConfig.builder()
                                .retryDelay(java.time.Duration.ofMillis(1))
                                .build());
        publish("counts", 1);
        settle(0, "counts", settlement(pollOne(0, "counts"), Outcome.OUTCOME_RELEASE));
        Delivery second = pollOne(1, "counts");
        assertThat(second.getDeliveryCount()).isEqualTo(2);
        assertThat(second.getFailureCount()).isZero();
        settle(0, "counts", settlement(second, Outcome.OUTCOME_RETRY).setReason("not yet"));
        Delivery third = pollOne(2, "counts");
        assertThat(third.getDeliveryCount()).isEqualTo(3);
        assertThat(third.getFailureCount()).isEqualTo(1);
        long before = System.nanoTime();
        settle(0, "counts", settlement(third, Outcome.OUTCOME_RETRY).setDelay(seconds(1)));
        Delivery fourth = pollOne(0, "counts");
        assertThat(System.nanoTime() - before).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(990));
        settle(0, "counts", settlement(fourth, Outcome.OUTCOME_RETRY).setDelay(seconds(3600)));
        RecordExplanation why = client.queueGroups().explain(TopicPartition.of("counts", 0), 0, "g");
        assertThat(why.phase()).as(why.toString()).isEqualTo(RecordPhase.WAITING);
        assertThat(why.failureCount()).isEqualTo(3);
    }

    @Test
    void shouldMoveWhatFailsToTheDeadLetterTopicOnceAndGiveItBackOnce() {
        client.topics().create("dead", 2, 3);
        client.queueGroups()
                .create(
                        "dead",
                        "g",
                        QueueGroupConfig.builder()
                                .failuresMax(2)
                                .retryDelay(java.time.Duration.ofMillis(1))
                                .build());
        publish("dead", 30);
        AtomicInteger tried = new AtomicInteger();
        try (QueueWorker worker = client.newQueueWorker(
                QueueSettings.builder("dead", "g").member("bad-luck").build(), 3, record -> {
                    tried.incrementAndGet();
                    int number = Integer.parseInt(new String(record.value(), UTF_8).substring(1));
                    if (number % 10 == 0) {
                        throw new QueueWorker.RejectedException("tens are no good");
                    }
                    if (number % 10 == 5) {
                        throw new IllegalStateException("fives fail");
                    }
                })) {
            TestCluster.await("all to be settled", PATIENCE, () -> isSettled("dead"));
        }
        assertThat(tried).hasValue(30 + 3); // fives a second time

        List<ReceivedRecord> letters = read("dead.g.dlq");

        assertThat(letters).hasSize(6);
        Map<String, String> reasons = new HashMap<>();
        List<DeadLetters.Letter> redrive = new ArrayList<>();
        for (ReceivedRecord letter : letters) {
            String value = new String(letter.value(), UTF_8);
            assertThat(reasons.put(value, header(letter, "reason"))).as(value).isNull();
            assertThat(header(letter, "topic")).isEqualTo("dead");
            assertThat(header(letter, "group")).isEqualTo("g");
            assertThat(header(letter, "member")).isEqualTo("bad-luck");
            assertThat(header(letter, "failures")).isEqualTo(value.endsWith("0") ? "1" : "2");
            redrive.add(new DeadLetters.Letter(letter));
        }
        assertThat(reasons)
                .containsEntry("v0", "tens are no good")
                .containsEntry("v5", "fives fail")
                .containsKeys("v10", "v15", "v20", "v25");

        // Twice asked, once given back; and to this group only.
        assertThat(client.deadLetters("dead", "g").redrive(redrive))
                .extracting(RedriveResult::error)
                .containsOnlyNulls();
        assertThat(client.deadLetters("dead", "g").redrive(redrive))
                .extracting(result -> result.error().reason())
                .containsOnly(ErrorReason.DEAD_LETTER_REDRIVEN);
        Set<String> again = ConcurrentHashMap.newKeySet();
        try (QueueWorker worker = client.newQueueWorker(
                QueueSettings.of("dead", "g"), 1, record -> again.add(new String(record.value(), UTF_8)))) {
            TestCluster.await("the redriven to be settled", PATIENCE, () -> again.size() == 6 && isSettled("dead"));
        }
        assertThat(again).isEqualTo(reasons.keySet());
        assertThat(read("dead.g.dlq")).hasSize(6);
    }

    @Test
    void shouldWaitForRecordsAndLeaseNothingMeanwhile() throws Exception {
        client.topics().create("wait", 3, 3);
        CompletableFuture<PollResponse> waiting = CompletableFuture.supplyAsync(
                () -> queue(1).poll(ask("wait", "m", 10).build()));
        Thread.sleep(500); // let it wait
        assertThat(waiting).isNotDone();
        publish("wait", 1);
        assertThat(waiting.get(120, TimeUnit.SECONDS).getDeliveriesCount()).isEqualTo(1);
        assertThat(queue(2).poll(ask("wait", "m", 1).clearWait().build()).getDeliveriesCount())
                .as("no wait, nothing there")
                .isZero();
    }

    @Test
    void shouldLeaseNoMoreThanItsConsumerHasRoomFor() {
        client.topics().create("credit", 1, 3);
        publish("credit", 100);
        try (QueueConsumer consumer = client.newQueueConsumer(
                QueueSettings.builder("credit", "g").prefetch(7).build())) {
            List<QueueDelivery> taken = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                taken.add(consumer.poll(PATIENCE));
            }
            assertThat(consumer.poll(java.time.Duration.ofMillis(300))).isNull();
            assertThat(client.queueGroups()
                            .describe("credit", "g")
                            .partitions()
                            .get(0)
                            .leased())
                    .isEqualTo(7);
            taken.get(3).accept().join();
            assertThat(consumer.poll(PATIENCE)).isNotNull();
            taken.get(0).release().join();
        }
        TestCluster.await("the closed consumer to have no records", PATIENCE, () -> leased("credit") == 0);
    }

    private static long leased(String topic) {
        return client.queueGroups().describe(topic, "g").partitions().stream()
                .mapToLong(QueueGroupDescription.Partition::leased)
                .sum();
    }

    /** The leases last for an hour, so a record that is lost on its way to a consumer would not be ready in time. */
    @Test
    void shouldReturnRecordsThatAreOnTheirWayToAClosedConsumer() {
        client.topics().create("way", 3, 3);
        publish("way", 3000);
        QueueSettings settings = QueueSettings.builder("way", "g")
                .lease(java.time.Duration.ofHours(1))
                .build();
        for (int i = 0; i < 30; i++) {
            try (QueueConsumer consumer = client.newQueueConsumer(settings)) {
                assertThat(consumer.poll(PATIENCE))
                        .satisfies(one -> one.accept().join());
            }
        }
        TestCluster.await("the closed consumers to have no records", PATIENCE, () -> leased("way") == 0);
    }

    @Test
    void shouldKeepALongTaskToItself() {
        client.topics().create("long", 1, 3);
        publish("long", 1);
        AtomicInteger runs = new AtomicInteger();
        // The client extends a lease when a part of it is over: a machine would have to stand still for seconds.
        QueueSettings settings = QueueSettings.builder("long", "g")
                .lease(java.time.Duration.ofSeconds(6))
                .build();
        QueueWorker.Handler handler = record -> {
            runs.incrementAndGet();
            Thread.sleep(8000);
        };
        try (QueueWorker one = client.newQueueWorker(settings, 1, handler);
                QueueWorker other = client.newQueueWorker(
                        settings.toBuilder().member("other").build(), 1, handler)) {
            TestCluster.await("the task to be done", PATIENCE, () -> isSettled("long"));
        }
        assertThat(runs).hasValue(1);
    }

    @Test
    void shouldNotHandOutARecordWhoseTimeToLiveIsOver() throws Exception {
        client.topics().create("ttl", 1, 3);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 1500; i++) {
                ProducerRecord record = ProducerRecord.of("ttl", null, ("v" + i).getBytes(UTF_8));
                producer.send(i == 1499 ? record : record.withTimeToLive(java.time.Duration.ofMillis(300)));
            }
            producer.flush();
        }
        Thread.sleep(600); // longer than they live
        Delivery alive = pollOne(0, "ttl");
        assertThat(value(alive)).isEqualTo("v1499");
        settle(0, "ttl", settlement(alive, Outcome.OUTCOME_ACCEPT));
        TestCluster.await("the expired to be settled unseen", PATIENCE, () -> isSettled("ttl"));
        assertThat(read("ttl")).as("the log has them still").hasSize(1500);
    }

    /** Each is refused with a reason, by any node, and nothing is lost or leased by it. */
    @Test
    void shouldRefuseWhatMakesNoSense() {
        client.topics().create("sense", 1, 3);
        publish("sense", 2);
        Delivery held = pollOne(0, "sense");
        PollRequest good = ask("sense", "m", 1).setWait(millis(10)).build();
        List<PollRequest> polls = List.of(
                good.toBuilder().setMember("").build(),
                good.toBuilder().setMember("m".repeat(101)).build(),
                good.toBuilder().setGroup("no/slash").build(),
                good.toBuilder().setGroup("").build(),
                good.toBuilder().setTopic("nowhere").build(),
                good.toBuilder().setRecordsMax(10_001).build(),
                good.toBuilder().setRecordsMax(-1).build(),
                good.toBuilder().setBytesMax(-1).build(),
                good.toBuilder().setLease(millis(99)).build(),
                good.toBuilder()
                        .setLease(Duration.newBuilder().setSeconds(Long.MAX_VALUE))
                        .build(),
                good.toBuilder().setLease(Duration.newBuilder().setNanos(-1)).build(),
                good.toBuilder().setWait(Duration.newBuilder().setSeconds(-5)).build(),
                good.toBuilder().addPartitions(7).build(),
                good.toBuilder().addPartitions(-1).build());
        for (int i = 0; i < polls.size(); i++) {
            PollRequest poll = polls.get(i);
            int node = i;
            assertThatThrownBy(() -> queue(node).poll(poll))
                    .as(poll.toString())
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(e.getStatus().getCode())
                                    .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.NOT_FOUND));
        }
        List<Settlement.Builder> settlements = List.of(
                settlement(held, Outcome.OUTCOME_UNSPECIFIED),
                settlement(held, Outcome.OUTCOME_ACCEPT).setOutcomeValue(77),
                settlement(held, Outcome.OUTCOME_EXTEND).setDelay(millis(1)),
                settlement(held, Outcome.OUTCOME_EXTEND).setDelay(Durations.MAX_VALUE),
                settlement(held, Outcome.OUTCOME_RETRY).setDelay(Durations.fromDays(366_001)));
        SettleRequest.Builder mixed =
                SettleRequest.newBuilder().setTopic("sense").setGroup("g");
        settlements.forEach(mixed::addSettlements);
        mixed.addSettlements(settlement(held, Outcome.OUTCOME_EXTEND).setDelay(seconds(600)));
        List<SettleResult> results = queue(1).settle(mixed.build()).getResultsList();
        assertThat(results.subList(0, settlements.size()))
                .extracting(result -> result.getError().getReason())
                .containsOnly(io.holdfast.v1.ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(results.get(settlements.size()).hasError()).isFalse();
        Settlement.Builder malformed = settlement(held, Outcome.OUTCOME_RETRY)
                .setDelay(Duration.newBuilder().setSeconds(-1));
        assertThatThrownBy(() -> settle(1, "sense", malformed))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT));
        Delivery foreign =
                queue(0).poll(good.toBuilder().setGroup("other").build()).getDeliveries(0);
        assertThat(settle(2, "sense", settlement(foreign, Outcome.OUTCOME_ACCEPT)))
                .as("a lease of another group")
                .satisfies(error ->
                        assertThat(error.getReason()).isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_LEASE_LOST))
                .satisfies(error -> assertThat(error.getMessage()).contains("group 'g' of topic 'sense'"));
        assertThat(settle(
                                2,
                                "sense",
                                settlement(held, Outcome.OUTCOME_ACCEPT)
                                        .setLeaseToken(ByteString.copyFromUtf8("no token")))
                        .getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_INVALID_REQUEST);
        for (QueueGroupConfig bad : List.of(
                QueueGroupConfig.builder().failuresMax(1001).build(),
                QueueGroupConfig.builder().inFlightMax(-1).build(),
                QueueGroupConfig.builder().lease(java.time.Duration.ofMillis(1)).build())) {
            assertThatThrownBy(() -> client.queueGroups().create("sense", "bad", bad))
                    .as(bad.toString())
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.INVALID_REQUEST));
        }
        QueueGroupDescription.Partition stands =
                client.queueGroups().describe("sense", "g").partitions().get(0);
        assertThat(stands.leased()).isEqualTo(1);
        assertThat(stands.ready()).isEqualTo(1);
        assertThat(settle(0, "sense", settlement(held, Outcome.OUTCOME_ACCEPT)).getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
    }

    @Test
    void shouldRefuseStreamsThatMakeNoSense() throws Exception {
        client.topics().create("stream", 1, 3);
        ReceiveRequest open = ReceiveRequest.newBuilder()
                .setOpen(ask("stream", "m", 1).clearWait())
                .build();
        ReceiveRequest settle = ReceiveRequest.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build();
        ReceiveRequest noMember =
                ReceiveRequest.newBuilder().setOpen(ask("stream", "", 1)).build();
        for (List<ReceiveRequest> requests : List.of(
                List.of(settle),
                List.of(open, open),
                List.of(noMember),
                List.of(ReceiveRequest.getDefaultInstance()))) {
            CompletableFuture<Throwable> ended = new CompletableFuture<>();
            StreamObserver<ReceiveRequest> to = QueueServiceGrpc.newStub(cluster.channel(1))
                    .receive(new StreamObserver<>() {
                        @Override
                        public void onNext(ReceiveResponse response) {}

                        @Override
                        public void onError(Throwable t) {
                            ended.complete(t);
                        }

                        @Override
                        public void onCompleted() {
                            ended.complete(new AssertionError("no error"));
                        }
                    });
            requests.forEach(to::onNext);
            assertThat(Status.fromThrowable(ended.get(120, TimeUnit.SECONDS)).getCode())
                    .as(requests.toString())
                    .isEqualTo(Status.Code.INVALID_ARGUMENT);
        }
    }
}
