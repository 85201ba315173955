package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Transactions of Kafka's clients. Each test has a name for its topic, its group and its transactional id. There is one node, because members
 * of classic groups and kafkajs rightly fail a transaction if a coordinator moves.
 */
@Tag("both-engines")
class TransactionKafkaIT extends KafkaCluster {
    private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");
    private static final Map<String, Object> UNCOMMITTED = Map.of("isolation.level", "read_uncommitted");

    private static Admin admin;
    private static int tests;

    private String name;
    private TopicPartition first;
    private TopicPartition second;

    enum Protocol {
        /** Of Kafka 3: the producer announces partitions, and keeps its epoch. */
        OLD,
        /** KIP-890. */
        NEW
    }

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(1, List.of());
        admin = Admin.create(settings(Map.of()));
    }

    @AfterAll
    static void closeAdmin() {
        admin.close();
    }

    @BeforeEach
    void createTopic() {
        name = "test-" + ++tests;
        first = new TopicPartition(name, 0);
        second = new TopicPartition(name, 1);
        client.topics().create(name, 2, 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowOnlyCommittedRecords(Protocol protocol) throws Exception {
        try (KafkaProducer<String, String> producer = open(protocol)) {
            int epoch = describe().producerEpoch();
            for (String value : List.of("a", "aborted", "b")) {
                begin(producer, value);
                write(producer, second, value);
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            assertThat(describe().producerEpoch()).isEqualTo(protocol == Protocol.OLD ? epoch : epoch + 3);
            awaitState(TransactionState.COMPLETE_COMMIT);
            begin(producer, "open");

            assertThat(readToEnd(first, COMMITTED)).containsExactly("a", "b");
            assertThat(readToEnd(second, COMMITTED)).containsExactly("a", "b");
            assertThat(readToEnd(first, UNCOMMITTED)).containsExactly("a", "b", "open");
        }
    }

    /** librdkafka keeps its epoch too. */
    @Test
    void shouldRestoreTheTransactionsThatAProducerWithOneEpochHasCommittedByATime(@TempDir Path folder)
            throws Exception {
        String address = cluster.address(1);
        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", address);
        Instant at;
        try (KafkaProducer<String, String> producer = open(Protocol.OLD)) {
            begin(producer, "committed");
            producer.commitTransaction();
            begin(producer, "open");
            at = Instant.now();
            TestCluster.await(
                    "a later time", TestCluster.PATIENCE, () -> System.currentTimeMillis() > at.toEpochMilli());
            write(producer, second, "open");
            producer.commitTransaction();
        }
        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", address);

        String copy = name + "-then";
        CommandLineRun.run(
                0, "backup", "restore", folder.toString(), "--at=" + at, "-t", name + "=" + copy, "-a", address);

        assertThat(readToEnd(new TopicPartition(copy, 0), COMMITTED)).containsExactly("committed");
    }

    @Test
    void shouldHoldBackLaterRecordsUntilTheCommit() throws Exception {
        try (KafkaProducer<String, String> producer = open(Protocol.NEW);
                KafkaProducer<String, String> plain = producer(Map.of());
                KafkaConsumer<String, String> committed = reader(first, COMMITTED);
                KafkaConsumer<String, String> uncommitted = reader(first, UNCOMMITTED)) {
            begin(producer, "open");
            write(plain, first, "later");

            assertThat(poll(uncommitted, 2)).containsExactly("open", "later");
            assertThat(committed.poll(POLL)).isEmpty();
            assertThat(committed.endOffsets(Set.of(first))).containsEntry(first, 0L);
            assertThat(committed.offsetsForTimes(Map.of(first, 1L)).get(first)).isNull();
            assertThat(uncommitted.offsetsForTimes(Map.of(first, 1L)).get(first).offset())
                    .isZero();

            producer.commitTransaction();
            assertThat(poll(committed, 2)).containsExactly("open", "later");
        }
    }

    /** Streams and Connect read until their position is an end that they have asked for before. */
    @Test
    void shouldReachTheEndBehindAbortedRecords() throws Exception {
        try (KafkaProducer<String, String> producer = open(Protocol.NEW);
                KafkaConsumer<String, String> committed = reader(first, COMMITTED);
                KafkaConsumer<String, String> uncommitted = reader(first, UNCOMMITTED)) {
            begin(producer, "a");
            producer.commitTransaction();
            begin(producer, "aborted");
            long end = uncommitted.endOffsets(Set.of(first)).get(first);
            assertThat(end).isEqualTo(2);
            producer.abortTransaction();
            awaitState(TransactionState.COMPLETE_ABORT);

            assertThat(readUntil(committed, first, end)).containsExactly("a");
            assertThat(readToEnd(first, UNCOMMITTED)).containsExactly("a");

            begin(producer, "b");
            producer.commitTransaction();
            assertThat(poll(committed, 1)).containsExactly("b");
        }
    }

    @Test
    void shouldLeaseOnlyCommittedRecordsToShareConsumers() throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name);
        for (String level : List.of("read_committed", "read_uncommitted")) {
            AlterConfigOp set =
                    new AlterConfigOp(new ConfigEntry("share.isolation.level", level), AlterConfigOp.OpType.SET);
            result(admin.incrementalAlterConfigs(Map.of(group, List.of(set))).all());
        }
        try (KafkaProducer<String, String> producer = open(Protocol.NEW);
                KafkaShareConsumer<String, String> consumer = shareConsumer(name, "implicit")) {
            consumer.subscribe(List.of(name));
            begin(producer, "aborted");
            assertThat(consumer.poll(POLL)).isEmpty();
            producer.abortTransaction();
            begin(producer, "a");
            producer.commitTransaction();

            List<String> values = new ArrayList<>();
            TestCluster.await("a record", TestCluster.PATIENCE, () -> {
                consumer.poll(POLL).forEach(record -> values.add(record.value()));
                return !values.isEmpty();
            });
            assertThat(values).containsExactly("a");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFenceTheEarlierInstance(Protocol protocol) throws Exception {
        try (KafkaProducer<String, String> earlier = open(protocol)) {
            begin(earlier, "fenced");
            try (KafkaProducer<String, String> later = open(protocol)) {
                begin(later, "a");
                assertThatThrownBy(earlier::commitTransaction).isInstanceOf(ProducerFencedException.class);
                later.commitTransaction();
                awaitState(TransactionState.COMPLETE_COMMIT);

                admin.fenceProducers(List.of(name)).all().get();
                assertThatThrownBy(() -> begin(later, "fenced"))
                        .cause()
                        .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
            }
        }
        assertThat(readToEnd(first, UNCOMMITTED)).containsExactly("a");
    }

    @Test
    void shouldAbortAfterTheTimeout() throws Exception {
        try (KafkaProducer<String, String> producer = open(Protocol.NEW, Map.of("transaction.timeout.ms", 500))) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, 0, null, "late"));
            producer.flush();
            awaitState(TransactionState.COMPLETE_ABORT);

            assertNotFenced(producer::commitTransaction);
            producer.abortTransaction();
        }
        assertThat(readToEnd(first, UNCOMMITTED)).isEmpty();
    }

    @Test
    void shouldRefuseATimeoutAboveTheLimit() {
        try (KafkaProducer<String, String> producer =
                producer(Map.of("transactional.id", name, "transaction.timeout.ms", 3_600_000))) {
            assertThatThrownBy(producer::initTransactions).hasMessageContaining("transaction timeout is larger");
        }
    }

    /** An operator's abort acts as the timeout does. */
    @ParameterizedTest
    @EnumSource
    void shouldContinueAfterAnExpiredTransaction(Protocol protocol) throws Exception {
        try (KafkaProducer<String, String> producer = open(protocol)) {
            List<ThrowingCallable> steps = List.of(
                    producer::commitTransaction,
                    () -> write(producer, first, "expired"),
                    () -> write(producer, second, "expired"),
                    () -> producer.sendOffsetsToTransaction(offset(1), withoutMember()));
            for (ThrowingCallable step : steps) {
                begin(producer, "expired");
                expire();
                assertNotFenced(step);
                assertNotFenced(producer::commitTransaction);
                producer.abortTransaction();
            }
            begin(producer, "a");
            producer.commitTransaction();
            awaitState(TransactionState.COMPLETE_COMMIT);
        }
        assertThat(readToEnd(first, UNCOMMITTED)).containsExactly("a");
        assertThat(readToEnd(second, UNCOMMITTED)).isEmpty();
    }

    /** Streams replaces a fenced producer, and stops after any other failure of a commit. */
    @Test
    void shouldTellStreamsThatAnExpiredProducerIsFenced() throws Exception {
        try (KafkaProducer<String, String> producer =
                open(Protocol.NEW, Map.of("client.id", "count-StreamThread-1-producer"))) {
            begin(producer, "expired");
            expire();
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"OLD,classic", "NEW,classic", "OLD,consumer", "NEW,consumer"})
    void shouldCommitOffsetsWithTheRecords(Protocol protocol, String groupProtocol) throws Exception {
        Map<String, Object> group = Map.of("group.id", name, "enable.auto.commit", false);
        try (KafkaProducer<String, String> producer = open(protocol);
                KafkaConsumer<String, String> observer = consumer(group);
                KafkaConsumer<String, String> member = consumer(with(group, Map.of("group.protocol", groupProtocol)))) {
            member.subscribe(List.of(name));
            TestCluster.await("the partitions", TestCluster.PATIENCE, () -> {
                member.poll(POLL);
                return member.assignment().size() == 2;
            });

            begin(producer, "a");
            producer.sendOffsetsToTransaction(offset(1), member.groupMetadata());
            assertThat(result(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata()))
                    .isEmpty();
            assertThatThrownBy(() -> observer.committed(Set.of(first), POLL)).isInstanceOf(TimeoutException.class);
            producer.commitTransaction();
            assertThat(observer.committed(Set.of(first))).isEqualTo(offset(1));

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(2), member.groupMetadata());
            producer.abortTransaction();
            assertThat(observer.committed(Set.of(first))).isEqualTo(offset(1));

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(3), withoutMember());
            producer.commitTransaction();
            assertThat(observer.committed(Set.of(first))).isEqualTo(offset(3));

            ConsumerGroupMetadata former = member.groupMetadata();
            member.unsubscribe();
            TestCluster.await(
                    "the member to leave",
                    TestCluster.PATIENCE,
                    () -> result(admin.describeConsumerGroups(List.of(name)).all())
                            .get(name)
                            .members()
                            .isEmpty());
            producer.beginTransaction();
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offset(4), former))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
            assertThat(observer.committed(Set.of(first))).isEqualTo(offset(3));
        }
    }

    @Test
    void shouldShowTransactionsToOperators() throws Exception {
        assertThatThrownBy(this::describe).hasRootCauseInstanceOf(TransactionalIdNotFoundException.class);
        try (KafkaProducer<String, String> producer = open(Protocol.NEW)) {
            assertThat(describe().state()).isEqualTo(TransactionState.EMPTY);
            assertThat(describe().producerEpoch())
                    .as("Flink knows an unused id by this")
                    .isZero();
            begin(producer, "a");
            producer.commitTransaction();
            begin(producer, "open");

            TransactionDescription open = describe();
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(open.topicPartitions()).containsExactly(first);
            assertThat(open.transactionStartTimeMs()).isPresent();
            assertThat(producers()).singleElement().satisfies(one -> {
                assertThat(one.producerId()).isEqualTo(open.producerId());
                assertThat(one.producerEpoch()).isEqualTo(open.producerEpoch());
                assertThat(one.currentTransactionStartOffset()).hasValue(1);
            });

            assertThat(list(new ListTransactionsOptions()
                            .filterProducerIds(List.of(open.producerId()))
                            .filterStates(List.of(TransactionState.ONGOING))))
                    .containsExactly(name);
            assertThat(list(new ListTransactionsOptions().filterStates(List.of(TransactionState.EMPTY))))
                    .doesNotContain(name);
            assertThat(list(new ListTransactionsOptions().filterOnDuration(3_600_000)))
                    .isEmpty();
            assertThat(list(new ListTransactionsOptions().filterOnTransactionalIdPattern("other-.*")))
                    .isEmpty();
            assertThatThrownBy(() -> list(new ListTransactionsOptions().filterOnTransactionalIdPattern("(")))
                    .hasRootCauseInstanceOf(InvalidRegularExpression.class);

            AbortTransactionSpec earlier = new AbortTransactionSpec(first, open.producerId(), (short) 0, 0);
            assertThatThrownBy(() -> result(admin.abortTransaction(earlier).all()))
                    .hasRootCauseInstanceOf(InvalidProducerEpochException.class);
            assertThat(describe().state()).isEqualTo(TransactionState.ONGOING);
        }
    }

    @Test
    void shouldServeKafkajs(@TempDir Path folder) throws Exception {
        new KafkaScripts(cluster, folder).runNodeJs("kafkajs-transactions.js");
    }

    @Test
    void shouldServeLibrdkafkaAndKafkaPython(@TempDir Path folder) throws Exception {
        new KafkaScripts(cluster, folder).runPython("python_transactions.py");
    }

    @Tag("slow")
    @Test
    void shouldGiveAProducerANewIdAfterItsLastEpoch() throws Exception {
        useEpochsUntil(Short.MAX_VALUE - 5);
        long before = describe().producerId();
        try (KafkaProducer<String, String> producer = open(Protocol.NEW)) {
            for (String value : values(10)) {
                begin(producer, value);
                producer.commitTransaction();
            }
        }
        awaitState(TransactionState.COMPLETE_COMMIT);
        assertThat(describe().producerId()).isNotEqualTo(before);
        assertThat(readToEnd(first, COMMITTED)).isEqualTo(values(10));
    }

    private void useEpochsUntil(int epoch) throws IOException {
        short version = 1;
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(1_000);
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            for (int reached = 0; reached < epoch; ) {
                int count = Math.min(50, epoch - reached);
                socket.send(
                        version,
                        IntStream.range(0, count).mapToObj(i -> request).toArray(InitProducerIdRequestData[]::new));
                for (int i = 0; i < count; i++) {
                    reached = Math.max(
                            reached,
                            socket.receive(version, new InitProducerIdResponseData())
                                    .producerEpoch());
                }
            }
        }
    }

    private KafkaProducer<String, String> open(Protocol protocol) throws ReflectiveOperationException {
        return open(protocol, Map.of());
    }

    private KafkaProducer<String, String> open(Protocol protocol, Map<String, Object> more)
            throws ReflectiveOperationException {
        KafkaProducer<String, String> producer = producer(
                with(Map.of("transactional.id", name, "transaction.timeout.ms", 900_000, "linger.ms", 0), more));
        if (protocol == Protocol.OLD) { // no setting does this: the producer then ignores the features of nodes
            Object manager = field(producer, "transactionManager").get(producer);
            field(manager, "latestFinalizedFeaturesEpoch").set(manager, Long.MAX_VALUE);
        }
        producer.initTransactions();
        return producer;
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Map<String, Object> with(Map<String, Object> settings, Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(more);
        return all;
    }

    /** Begins a transaction with a record for the first partition. */
    private void begin(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        write(producer, first, value);
    }

    private static void write(KafkaProducer<String, String> producer, TopicPartition partition, String value)
            throws Exception {
        producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value))
                .get();
    }

    private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
        return Map.of(first, new OffsetAndMetadata(offset, "at " + offset));
    }

    @SuppressWarnings("removal")
    private ConsumerGroupMetadata withoutMember() {
        return new ConsumerGroupMetadata(name);
    }

    private static void assertNotFenced(ThrowingCallable step) {
        assertThatThrownBy(step)
                .extracting(Throwables::getCausalChain)
                .satisfies(causes -> assertThat(causes)
                        .hasAtLeastOneElementOfType(KafkaException.class)
                        .doesNotHaveAnyElementsOfTypes(ProducerFencedException.class, TimeoutException.class));
    }

    private static KafkaConsumer<String, String> reader(TopicPartition partition, Map<String, Object> isolation) {
        // A consumer that closes waits for its last fetch.
        KafkaConsumer<String, String> consumer =
                consumer(with(isolation, Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 100)));
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return consumer;
    }

    private static List<String> readToEnd(TopicPartition partition, Map<String, Object> isolation) {
        try (KafkaConsumer<String, String> consumer = reader(partition, isolation)) {
            return readUntil(
                    consumer, partition, consumer.endOffsets(Set.of(partition)).get(partition));
        }
    }

    private static List<String> readUntil(KafkaConsumer<String, String> consumer, TopicPartition partition, long end) {
        List<String> values = new ArrayList<>();
        TestCluster.await("offset " + end, TestCluster.PATIENCE, () -> {
            consumer.poll(POLL).forEach(record -> values.add(record.value()));
            return consumer.position(partition) >= end;
        });
        return values;
    }

    /** As {@code kafka-transactions.sh abort} does it. */
    private void expire() {
        ProducerState open = producers().get(0);
        result(admin.abortTransaction(
                        new AbortTransactionSpec(first, open.producerId(), (short) open.producerEpoch(), 0))
                .all());
        awaitState(TransactionState.COMPLETE_ABORT);
    }

    private List<ProducerState> producers() {
        return result(admin.describeProducers(List.of(first)).partitionResult(first))
                .activeProducers();
    }

    private static List<String> list(ListTransactionsOptions options) {
        return result(admin.listTransactions(options).all()).stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }

    private void awaitState(TransactionState state) {
        TestCluster.await(
                "the state " + state, TestCluster.PATIENCE, () -> describe().state() == state);
    }

    private TransactionDescription describe() {
        return result(admin.describeTransactions(List.of(name)).description(name));
    }

    private static <T> T result(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
