package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.Streams;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.client.TransactionStatus;
import io.holdfast.client.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Transactions of the Java client, with three nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("both-engines")
class TransactionClientIT {
    private static final Duration LONG = Duration.ofMinutes(10);

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.start(3, List.of());
        client = HoldfastClient.connect(ClientSettings.builder(String.join(",", cluster.addresses()))
                .requestTimeout(PATIENCE)
                .build());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    private static Producer producer(String id, Duration timeout) {
        return client.newTransactionalProducer(
                new TransactionSettings(id, timeout),
                ProducerSettings.builder().deliveryTimeout(PATIENCE).build());
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, value.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private static String value(ReceivedRecord record) {
        return new String(record.value(), UTF_8);
    }

    private static Transaction stored(Producer producer, String topic, String value) {
        Transaction transaction = producer.beginTransaction();
        transaction.send(record(topic, value)).join();
        return transaction;
    }

    private static List<String> values(String topic) {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> values.add(value(record)));
        }
        return values;
    }

    /** Partitions may learn of a commit after its answer. */
    private static void assertHasOnly(String topic, List<String> expected) {
        RunningCluster.await(
                "the records of " + topic, PATIENCE, () -> values(topic).containsAll(expected));
        assertThat(values(topic)).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static void assertNotApplied(ThrowingCallable call, ErrorReason reason) {
        assertThatThrownBy(call).isInstanceOfSatisfying(HoldfastException.class, failure -> {
            assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
            assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
        });
    }

    private static List<String> numbers(int from, int until) {
        return IntStream.range(from, until).mapToObj(Integer::toString).toList();
    }

    private static void fill(String topic, List<String> values) {
        try (Producer producer = client.newProducer()) {
            values.forEach(value -> producer.send(record(topic, value)));
        }
    }

    @Test
    void shouldKnowAMessageIdOnlyIfItsTransactionCommits() {
        client.topics()
                .create(
                        "ids",
                        TopicConfig.builder().partitions(1).dedupWindow(LONG).build());
        try (Producer producer = producer("ids", LONG);
                Producer other = client.newProducer()) {
            for (boolean commits : List.of(true, false)) {
                Transaction transaction = producer.beginTransaction();
                ProducerRecord inside = record("ids", "inside " + commits).withMessageId("id " + commits);
                transaction.send(inside);
                assertThat(transaction.send(inside).join().duplicate()).isTrue();
                other.send(record("ids", "before " + commits));
                var outside = other.send(record("ids", "outside " + commits).withMessageId("id " + commits));
                other.send(record("ids", "after " + commits));
                assertThatThrownBy(() -> outside.get(200, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);

                if (commits) {
                    transaction.commit();
                } else {
                    transaction.abort();
                }
                other.flush();
            }
        }
        assertHasOnly(
                "ids",
                List.of("inside true", "before true", "after true", "before false", "outside false", "after false"));
    }

    @Test
    void shouldReplaceARecordOfAStreamOnlyAtTheCommit() {
        client.topics()
                .create(
                        "stock",
                        TopicConfig.builder().partitions(1).subjects("stock.>").stream(StreamConfig.builder()
                                        .subjectRecordsMax(1)
                                        .build())
                                .build());
        Streams streams = client.streams();
        Function<String, String> last =
                subject -> value(streams.last("stock", subject).orElseThrow());
        streams.appendIf(record("stock", "first").withSubject("stock.a"), Streams.NO_RECORD);
        try (Producer producer = producer("stock", LONG)) {
            try (Transaction aborted = producer.beginTransaction()) {
                aborted.send(record("stock", "aborted").withSubject("stock.a")).join();
                streams.appendIf(record("stock", "outside").withSubject("stock.b"), Streams.NO_RECORD);

                assertThat(Stream.of("stock.a", "stock.b").map(last)).containsExactly("first", "outside");
                assertThat(streams.describe("stock").records()).isEqualTo(2);
                assertNotApplied(
                        () -> streams.appendIf(record("stock", "late").withSubject("stock.a"), 0),
                        ErrorReason.EXPECTED_OFFSET_MISMATCH);
            }
            assertHasOnly("stock", List.of("first", "outside"));

            Transaction committed = producer.beginTransaction();
            committed.send(record("stock", "second").withSubject("stock.a"));
            committed.commit();
        }
        RunningCluster.await("the replacement", PATIENCE, () -> values("stock").equals(List.of("outside", "second")));
        assertThat(last.apply("stock.a")).isEqualTo("second");
    }

    @Test
    void shouldShowOnlyCommittedRecords() {
        client.topics().create("left", 2, 3);
        client.topics().create("right", 1, 3);
        try (Producer producer = producer("both", LONG)) {
            try (Transaction aborted = stored(producer, "left", "stored")) {
                aborted.send(record("right", "in flight"));
            }
            Transaction transaction = stored(producer, "left", "a");
            transaction.send(record("right", "b")).join();
            assertThat(values("left")).isEmpty();
            assertThat(values("right")).isEmpty();
            assertThat(client.transactions().describe("both").partitions()).hasSize(2);

            transaction.commit();
        }

        assertHasOnly("left", List.of("a"));
        assertHasOnly("right", List.of("b"));
    }

    @Test
    void shouldFenceTheEarlierProducer() {
        client.topics().create("fenced", 1, 3);
        try (Producer earlier = producer("twice", LONG)) {
            Transaction open = stored(earlier, "fenced", "earlier");
            try (Producer later = producer("twice", LONG)) {
                assertNotApplied(open::commit, ErrorReason.PRODUCER_FENCED);
                assertNotApplied(earlier::beginTransaction, ErrorReason.PRODUCER_FENCED);

                Transaction second = stored(later, "fenced", "second");
                try (Producer last = producer("twice", LONG)) {
                    second.send(record("fenced", "too late"));
                    assertNotApplied(second::commit, ErrorReason.PRODUCER_FENCED);
                    stored(last, "fenced", "last").commit();
                }
            }
        }

        assertHasOnly("fenced", List.of("last"));
    }

    @Test
    void shouldLetReadersPassATransactionThatHasTimedOut() {
        client.topics().create("expired", 1, 3);
        try (Producer producer = producer("slow", Duration.ofMillis(200))) {
            Transaction open = producer.beginTransaction();
            open.send(record("expired", "slow"));
            RunningCluster.await(
                    "the timeout",
                    PATIENCE,
                    () -> client.transactions().describe("slow").status().lastResult()
                            == TransactionStatus.Result.EXPIRED);
            fill("expired", List.of("plain"));

            assertHasOnly("expired", List.of("plain"));
            assertNotApplied(open::commit, ErrorReason.TRANSACTION_EXPIRED);
        }
    }

    @Test
    void shouldGoOnAfterAnOperatorHasAborted() {
        client.topics().create("operated", 1, 3);
        try (Producer producer = producer("operated", LONG)) {
            Transaction committing = stored(producer, "operated", "first");
            client.transactions().abort("operated");
            assertNotApplied(committing::commit, ErrorReason.TRANSACTION_EXPIRED);

            Transaction sending = stored(producer, "operated", "second");
            client.transactions().abort("operated");
            sending.send(record("operated", "too late"));
            assertNotApplied(sending::commit, ErrorReason.TRANSACTION_EXPIRED);

            stored(producer, "operated", "third").commit();
        }

        assertHasOnly("operated", List.of("third"));
    }

    /** Last, because leaders move for some time after a node has started. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldCommitAlthoughTheLeaderOrTheCoordinatorStops() {
        client.topics().create("failover", 1, 3);
        List<IntSupplier> victims = List.of(
                () -> cluster.leaderOf(client, "failover", 0),
                () -> client.transactions().describe("failover").status().coordinatorNode());
        try (Producer producer = producer("failover", LONG)) {
            for (int i = 0; i < victims.size(); i++) {
                Transaction transaction = stored(producer, "failover", "before " + i);
                int node = victims.get(i).getAsInt();
                transaction.send(record("failover", "during " + i));
                cluster.stop(node);
                try {
                    transaction.send(record("failover", "after " + i));
                    transaction.commit();
                } finally {
                    cluster.start(node);
                }
            }
        }

        assertHasOnly("failover", List.of("before 0", "during 0", "after 0", "before 1", "during 1", "after 1"));
    }

    @Test
    void shouldStoreEachRecordOnceWhileAPartitionIsSplit() {
        client.topics()
                .create(
                        "growing",
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(3)
                                .partitioner(Partitioner.RANGES)
                                .build());
        int sent = 0;
        try (Producer producer = producer("growing", LONG)) {
            for (boolean wasSplit = false; !wasSplit; sent += 10) {
                wasSplit = client.topics().partitions("growing").stream()
                        .anyMatch(one -> one.keys().split() != null);
                Transaction transaction = stored(producer, "growing", Integer.toString(sent));
                if (sent == 0) {
                    client.topics()
                            .update(
                                    "growing",
                                    client.topics().get("growing").config().toBuilder()
                                            .partitions(2)
                                            .build());
                }
                numbers(sent + 1, sent + 10).forEach(value -> transaction.send(record("growing", value)));
                transaction.commit();
            }
        }

        assertHasOnly("growing", numbers(0, sent));
    }

    /** Each second transaction is aborted, and the first consumer leaves in the middle. */
    @Test
    void shouldTransferTheRecordsOfAConsumerGroupOnce() {
        client.topics().create("stream", 2, 3);
        client.topics().create("streamed", 1, 3);
        GroupConsumerSettings settings = GroupConsumerSettings.builder("transfer", "stream")
                .commitEvery(Duration.ZERO)
                .build();
        int attempts = 0;
        for (int until : List.of(10, 20)) {
            fill("stream", numbers(until - 10, until));
            try (Producer producer = producer("transfer", LONG);
                    GroupConsumer consumer = client.newGroupConsumer(settings)) {
                while (values("streamed").size() < until) {
                    attempts += transfer(producer, consumer, attempts % 2 == 1) ? 1 : 0;
                }
            }
        }

        assertHasOnly("streamed", numbers(0, 20));
    }

    /** Returns whether there were records. */
    private static boolean transfer(Producer producer, GroupConsumer consumer, boolean commit) {
        List<ReceivedRecord> records = List.of();
        try {
            records = consumer.poll(Duration.ofMillis(200));
            try (Transaction transaction = producer.beginTransaction()) {
                records.forEach(one -> transaction.send(record("streamed", value(one))));
                transaction.commitOffsets(consumer);
                if (commit) {
                    transaction.commit();
                }
            }
        } catch (HoldfastException e) {
            assertThat(Transaction.canContinueAfter(e))
                    .as(e.getMessage())
                    .isTrue(); // a session can end on a slow machine
        }
        return !records.isEmpty();
    }

    @Test
    void shouldAcceptARecordOfAQueueGroupWithItsResult() {
        client.topics().create("jobs", 1, 3);
        client.topics().create("done", 1, 3);
        fill("jobs", List.of("job"));
        try (Producer producer = producer("worker", LONG);
                QueueConsumer consumer = client.newQueueConsumer(
                        QueueSettings.builder("jobs", "work").lease(LONG).build())) {
            QueueDelivery first = consumer.poll(PATIENCE);
            try (Transaction aborted = stored(producer, "done", "aborted")) {
                aborted.accept(first);
            }

            QueueDelivery second = consumer.poll(PATIENCE);
            assertThat(second.failureCount()).isZero();
            Transaction stale = stored(producer, "done", "stale");
            assertThatThrownBy(() ->
                            stale.accept(client.queueLeases("jobs", "work", "other"), List.of(first.leaseToken())))
                    .isInstanceOf(HoldfastException.class);
            assertNotApplied(stale::commit, ErrorReason.LEASE_LOST);
            Transaction transaction = stored(producer, "done", "result");
            transaction.accept(second);
            transaction.commit();
        }

        assertHasOnly("done", List.of("result"));
        RunningCluster.await(
                "the accept",
                PATIENCE,
                () -> client.queueGroups().describe("jobs", "work").partitions().stream()
                        .allMatch(one -> one.ready() == 0 && one.leased() == 0));
    }
}
