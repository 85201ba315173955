package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordExplanation.TransactionHold;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.Credit;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import io.holdfast.v1.TransactionServiceGrpc.TransactionServiceBlockingStub;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Queue groups and consumer groups in transactions. Each test has a topic with one partition, and a group of the same name. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("both-engines")
class TransactionGroupsIT {
    /** Longer than any test, so that only the test ends a transaction. */
    private static final Duration LONG = Duration.ofMinutes(15);

    private static final Duration LEASE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.start(3, List.of());
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldDeliverOnlyCommittedRecordsToAQueueGroup() {
        QueueLeases leases = queue("committed", QueueOrder.UNORDERED);
        try (Producer producer = producer("committed")) {
            Transaction aborted = producer.beginTransaction();
            aborted.send(record("committed", "aborted")).join();
            publish("committed", "behind");
            assertThat(leases.poll(10, Duration.ZERO, LEASE)).isEmpty();
            assertHeld("committed", 0, TransactionHold.UNCOMMITTED);
            assertHeld("committed", 1, TransactionHold.BEHIND);
            aborted.abort();
            assertThat(value(next(leases).record())).isEqualTo("behind");

            Transaction committed = producer.beginTransaction();
            committed.send(record("committed", "committed")).join();
            committed.commit();
            assertThat(value(next(leases).record())).isEqualTo("committed");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // leaders move for some time afterwards
    void shouldKeepFrozenLeasesAndStagedOffsetsOverARestartOfEachNode() {
        QueueLeases leases = queue("restart", QueueOrder.KEYED);
        publish("restart", "first", "second");
        try (Producer producer = producer("restart")) {
            Transaction transaction = producer.beginTransaction();
            transaction.accept(leases, List.of(next(leases).lease()));
            try (GroupConsumer consumer = consumer("restart")) {
                read(consumer, 2);
                transaction.commitOffsets(consumer);
            }

            for (int node = 1; node <= 3; node++) {
                cluster.restart(node);
                cluster.awaitCaughtUp(client, node, "restart", 0, 2, PATIENCE);
            }

            await("the lease", PATIENCE, () -> explain("restart", 0).transactionHold() == TransactionHold.SETTLING);
            transaction.commit();
        }
        assertThat(value(next(leases).record())).isEqualTo("second");
        await(
                "the offset",
                PATIENCE,
                () -> Long.valueOf(2).equals(position("restart").committed()));
    }

    @Test
    void shouldReleaseARecordWithoutAFailureIfItsTransactionExpires() {
        QueueLeases leases = queue("expired", QueueOrder.UNORDERED);
        publish("expired", "job");
        try (Producer producer = producer("expired");
                Transaction transaction = producer.beginTransaction()) {
            Leased first = next(leases);
            transaction.accept(leases, List.of(first.lease()));
            assertHeld("expired", 0, TransactionHold.SETTLING);

            client.transactions().abort("expired");

            Leased again = next(leases);
            assertThat(again)
                    .returns(first.deliveryCount() + 1, Leased::deliveryCount)
                    .returns(first.failureCount(), Leased::failureCount);
            assertThatThrownBy(() -> transaction.accept(leases, List.of(again.lease())))
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.TRANSACTION_EXPIRED));
        }
    }

    @Test
    void shouldOnlyAcceptInATransactionOnAStream() throws Exception {
        queue("stream", QueueOrder.UNORDERED);
        publish("stream", "job");
        Channel follower = cluster.channel(cluster.leaderOf(client, "stream", 0) % 3 + 1);
        TransactionServiceBlockingStub transactions = TransactionServiceGrpc.newBlockingStub(follower);
        producer("stream").close(); // the client waits until the coordinator has a leader
        TransactionRef transaction = transactions
                .openTransactionalId(
                        OpenTransactionalIdRequest.newBuilder().setId("stream").build())
                .getTransaction();
        BlockingClientCall<ReceiveRequest, ReceiveResponse> stream = QueueServiceGrpc.newBlockingV2Stub(follower)
                .withDeadlineAfter(PATIENCE)
                .receive();
        stream.write(ReceiveRequest.newBuilder()
                .setOpen(PollRequest.newBuilder()
                        .setTopic("stream")
                        .setGroup("stream")
                        .setMember("m"))
                .build());
        stream.write(ReceiveRequest.newBuilder()
                .setCredit(Credit.newBuilder().setRecords(1))
                .build());
        Delivery delivery = answer(stream, one -> one.getPoll().getDeliveriesCount() > 0)
                .getPoll()
                .getDeliveries(0);

        assertThat(settle(stream, transaction, delivery, Outcome.OUTCOME_REJECT)
                        .getError()
                        .getMessage())
                .contains("it can only accept records");
        assertThat(settle(stream, transaction, delivery, Outcome.OUTCOME_ACCEPT))
                .isEqualTo(SettleResult.getDefaultInstance());
        stream.cancel("the member stops", null);

        assertHeld("stream", 0, TransactionHold.SETTLING);
        transactions.commitTransaction(CommitTransactionRequest.newBuilder()
                .setTransaction(transaction)
                .build());
        await("the settlement", PATIENCE, () -> explain("stream", 0).phase() == RecordPhase.SETTLED);
    }

    private static SettleResult settle(
            BlockingClientCall<ReceiveRequest, ReceiveResponse> stream,
            TransactionRef transaction,
            Delivery delivery,
            Outcome outcome)
            throws InterruptedException, StatusException {
        stream.write(ReceiveRequest.newBuilder()
                .setSettle(SettleRequest.newBuilder()
                        .setTransaction(transaction)
                        .addSettlements(QueueCluster.settlement(delivery, outcome)))
                .build());
        return answer(stream, ReceiveResponse::hasSettled).getSettled().getResults(0);
    }

    /** Skips signs of life. */
    private static ReceiveResponse answer(
            BlockingClientCall<ReceiveRequest, ReceiveResponse> stream, Predicate<ReceiveResponse> isWanted)
            throws InterruptedException, StatusException {
        ReceiveResponse response = stream.read();
        return isWanted.test(response) ? response : answer(stream, isWanted);
    }

    @Test
    void shouldStartTheNextOwnerAtTheOffsetThatATransactionCommits() {
        client.topics().create("owners", 1, 3);
        publish("owners", "first");
        try (Producer producer = producer("owners")) {
            Transaction transaction = producer.beginTransaction();
            try (GroupConsumer former = consumer("owners")) {
                read(former, 1);
                transaction.commitOffsets(former);
            }
            publish("owners", "second");

            try (GroupConsumer next = consumer("owners")) {
                await("the assignment", PATIENCE, () -> {
                    assertThat(next.poll(POLL)).isEmpty();
                    return client.consumerGroups().describe("owners").partitions().stream()
                            .anyMatch(one -> !one.nextMember().isEmpty());
                });
                assertThat(position("owners").committed()).isNull();
                transaction.commit();
                assertThat(read(next, 1)).containsExactly("second");
            }
        }
    }

    @Test
    void shouldNotCountAbortedRecordsAsWorkOfAGroup() {
        QueueLeases leases = queue("lag", QueueOrder.UNORDERED);
        publish("lag", "job");
        try (Producer producer = producer("lag");
                GroupConsumer consumer = consumer("lag")) {
            Transaction done = producer.beginTransaction();
            read(consumer, 1);
            done.commitOffsets(consumer);
            done.accept(leases, List.of(next(leases).lease()));
            done.commit();

            Transaction aborted = producer.beginTransaction();
            aborted.send(record("lag", "aborted")).join();
            aborted.abort();

            await(
                    "the floor",
                    PATIENCE,
                    () -> client.queueGroups()
                                    .describe("lag", "lag")
                                    .partitions()
                                    .get(0)
                                    .floor()
                            == 2);
            await("no lag", PATIENCE, () -> {
                ConsumerGroupDescription.Partition position = position("lag");
                return position.error() == null && position.lag() == 0;
            });
        }
    }

    private static QueueLeases queue(String name, QueueOrder order) {
        client.topics().create(name, 1, 3);
        client.queueGroups()
                .create(name, name, QueueGroupConfig.builder().order(order).build());
        return client.queueLeases(name, name, "member");
    }

    private static Producer producer(String id) {
        return client.newTransactionalProducer(
                new TransactionSettings(id, LONG), ProducerSettings.builder().build());
    }

    private static GroupConsumer consumer(String name) {
        return client.newGroupConsumer(GroupConsumerSettings.builder(name, name)
                .commitEvery(Duration.ZERO)
                .build());
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, "key".getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private static void publish(String topic, String... values) {
        try (Producer producer = client.newProducer()) {
            List.of(values).forEach(value -> producer.send(record(topic, value)).join());
        }
    }

    /** The only record that the group can lease. */
    private static Leased next(QueueLeases leases) {
        List<Leased> leased = new ArrayList<>();
        await("a record", PATIENCE, () -> leased.addAll(leases.poll(10, Duration.ofSeconds(1), LEASE)));
        assertThat(leased).hasSize(1);
        return leased.get(0);
    }

    private static List<String> read(GroupConsumer consumer, int count) {
        List<String> values = new ArrayList<>();
        await(count + " records", PATIENCE, () -> {
            consumer.poll(POLL).forEach(record -> values.add(value(record)));
            return values.size() >= count;
        });
        return values;
    }

    private static String value(ReceivedRecord record) {
        return new String(record.value(), UTF_8);
    }

    private static ConsumerGroupDescription.Partition position(String group) {
        return client.consumerGroups().describe(group).partitions().get(0);
    }

    private static RecordExplanation explain(String name, long offset) {
        return client.queueGroups().explain(TopicPartition.of(name, 0), offset, name);
    }

    private static void assertHeld(String name, long offset, TransactionHold hold) {
        assertThat(explain(name, offset))
                .returns(hold, RecordExplanation::transactionHold)
                .returns(name, RecordExplanation::transactionalId);
    }
}
