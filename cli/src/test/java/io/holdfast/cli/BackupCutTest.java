package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.cli.backup.DisturbedBackup;
import io.holdfast.client.BackupCuts;
import io.holdfast.client.Binding;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamState;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.node.Node;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a node that is in use. Each is restored into the same node, after its topics and groups were deleted. */
@Timeout(300)
@Tag("ci")
class BackupCutTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String HOST = OneNode.newHost();

    private static Node node;
    private static HoldfastClient client;

    @TempDir
    Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = OneNode.start(data, HOST, "listen.kafka-port=9092");
        client = HoldfastClient.connect(node.address());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @AfterEach
    void clear() {
        client.consumerGroups().list().forEach(group -> client.consumerGroups().delete(group.name()));
        client.topics().list().forEach(topic -> client.topics().delete(topic.name()));
        while (!client.cluster().health().deletedHomes().isEmpty()) { // or they would find the restored queues
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void shouldHaveTheCommitsBehindAnOpenTransactionAndThatOneLater(@TempDir Path earlier) throws Exception {
        client.topics().create("results", 1, 1);
        QueueLeases jobs = queue("jobs", Map.of(), "a", "b");
        try (Producer slow = transactional("slow");
                Producer fast = transactional("fast")) {
            Transaction open = process(slow, jobs, "results");
            process(fast, jobs, "results").commit();
            backUp(earlier);
            backUp(folder);
            open.commit();
        }
        backUp(folder);

        restore(earlier);
        assertThat(StoredState.values(client, "results")).containsExactly("b");
        assertThat(unsettled("jobs")).containsExactly("a");

        restore(folder);
        assertThat(StoredState.values(client, "results")).containsExactly("a", "b");
        assertThat(unsettled("jobs")).isEmpty();
    }

    @Test
    void shouldHaveEachMessageOnceWhileTransactionsMoveThemAndQueuesComeAndGo() throws Exception {
        QueueLeases left = queue("left", Map.of(), "a", "b", "c");
        QueueLeases right = queue("right", Map.of(), "d", "e", "f");
        try (Producer one = transactional("one");
                Producer other = transactional("other")) {
            backUpDuring(() -> move(one, left, "right"), () -> move(other, right, "left"), () -> {
                queue("brief", Map.of(), "x");
                client.exchanges().bind(Binding.toQueue("amq.direct", "brief", "key"));
                client.exchanges().deleteQueue("/", "brief", false, false);
            });
        }

        restore(folder);

        assertThat(Stream.concat(unsettled("left").stream(), unsettled("right").stream()))
                .containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f");
    }

    @Test
    void shouldHaveEachScheduledRecordOnceWhileTheyFallDue() throws Exception {
        client.topics().create("timers", 1, 1);
        AtomicInteger next = new AtomicInteger();
        try (Producer producer = client.newProducer()) {
            backUpDuring(() -> producer.send(record("timers", "" + next.getAndIncrement())
                            .withDeliverAt(Instant.now().plusMillis(100)))
                    .join());
        }

        restore(folder);

        await(() -> client.schedules().list("timers", "", 1).records().isEmpty());
        List<String> values = StoredState.values(client, "timers");
        assertThat(values.stream().map(Integer::valueOf).sorted().toList())
                .isNotEmpty()
                .isEqualTo(IntStream.range(0, values.size()).boxed().toList());
    }

    @Test
    void shouldHaveEachPreparedRecordOnceWhileProducersDecide() {
        client.topics().create("orders", 1, 1);
        PreparedOrders orders = new PreparedOrders(client, "orders");
        AtomicInteger next = new AtomicInteger();
        AtomicReference<PreparedRecord> last = new AtomicReference<>(orders.prepare("0"));
        backUpDuring(
                () -> client.schedules().commit(last.getAndSet(orders.prepare("" + next.incrementAndGet()))),
                () -> client.schedules().rollBack(orders.prepare("void " + UUID.randomUUID())));

        restore(folder);

        List<String> undecided = orders.undecided().stream()
                .filter(one -> !one.startsWith("void"))
                .toList();
        assertThat(undecided).isNotEmpty();
        List<String> all =
                Stream.concat(orders.committed().stream(), undecided.stream()).toList();
        assertThat(all)
                .isEqualTo(
                        IntStream.range(0, all.size()).mapToObj(String::valueOf).toList());
    }

    @Test
    void shouldRestorePreparedRecordsAtATimeAndUnderAnotherName() throws Exception {
        client.topics().create("orders", 1, 1);
        PreparedOrders orders = new PreparedOrders(client, "orders");
        PreparedRecord early = orders.prepare("committed before");
        PreparedRecord late = orders.prepare("committed after");
        orders.prepare("in both");
        backUp(folder);
        client.schedules().commit(early);
        orders.prepare("between");
        Instant at = Instant.now();
        await(() -> System.currentTimeMillis() > at.toEpochMilli());
        client.schedules().commit(late);
        PreparedRecord lost = orders.prepare("too late");
        backUp(folder);

        CommandRun.output(
                "backup",
                "restore",
                folder.toString(),
                "--at",
                at.toString(),
                "--topic",
                "orders=then",
                "-a",
                node.address());

        PreparedOrders then = new PreparedOrders(client, "then");
        assertThat(then.undecided()).containsExactly("committed after", "in both", "between");
        assertThat(then.prepare("new").id()).startsWith(lost.id().replaceFirst("\\d+$", ""));
        assertThatThrownBy(() -> client.schedules().commit("then", lost.id(), lost.messageId()))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.SCHEDULE_NOT_FOUND));
        assertThatThrownBy(() -> client.schedules().rollBack("then", lost.id(), lost.messageId()))
                .isInstanceOf(HoldfastException.class);
        client.schedules().commit("then", late.id(), late.messageId());
        assertThat(then.committed()).containsExactly("committed before", "committed after");
        assertThat(then.undecided()).containsExactly("in both", "between", "new");
    }

    @Test
    void shouldRestoreTheRecordsThatWaitedAtATimeAndAreNewerThanTheEarlierBackup() throws Exception {
        client.topics().create("orders", 1, 1);
        PreparedOrders orders = new PreparedOrders(client, "orders");
        backUp(folder);
        Instant at;
        try (Producer producer = client.newProducer()) {
            client.schedules().commit(orders.prepare("committed before"));
            PreparedRecord open = orders.prepare("committed after");
            client.backups().cuts().hold(1, true);
            producer.send(record("orders", "due after")
                            .withDeliverAt(Instant.now().plusMillis(300)))
                    .join();
            producer.send(record("orders", "due much later")
                            .withDeliverAt(Instant.now().plus(LONG)))
                    .join();
            at = Instant.now();
            await(() -> System.currentTimeMillis() > at.toEpochMilli());
            client.backups().cuts().release(1);
            await(() -> orders.committed().size() == 2);
            client.schedules().commit(open);
            client.schedules().commit(orders.prepare("prepared too late"));
            producer.send(record("orders", "scheduled too late")
                            .withDeliverAt(Instant.now().plus(LONG)))
                    .join();
            byte[] time = Long.toString(at.toEpochMilli()).getBytes(UTF_8);
            producer.send(new ProducerRecord(
                            "orders",
                            0,
                            null,
                            "forwarded".getBytes(UTF_8),
                            List.of(new RecordHeader(HeaderNames.PREPARED_AT_MS, time)),
                            0))
                    .join();
        }
        backUp(folder);
        clear();

        CommandRun.output("backup", "restore", folder.toString(), "--at=" + at, "-a", node.address());

        await(() -> client.schedules().list("orders", "", 10).records().stream()
                .allMatch(one -> one.deliverAt().isAfter(Instant.now())));
        assertThat(orders.committed()).containsExactly("committed before", "due after", "committed after");
        assertThat(client.schedules().list("orders", "", 10).records())
                .map(one -> new String(one.record().value(), UTF_8))
                .containsExactly("due much later");
    }

    @Test
    void shouldKeepTheDeletionsOfAStreamThatEndsWithAnOpenTransaction() {
        client.topics()
                .create(
                        "log",
                        TopicConfig.builder().stream(
                                        StreamConfig.builder().recordsMax(2).build())
                                .build());
        try (Producer producer = client.newProducer();
                Producer slow = transactional("slow")) {
            producer.send(record("log", "oldest")).join();
            producer.send(record("log", "deleted")).join();
            backUp(folder);
            client.streams().delete("log", 1);
            producer.send(record("log", "newest")).join();
            try (Transaction open = slow.beginTransaction()) {
                open.send(record("log", "open")).join();
                backUp(folder);
            }
        }

        restore(folder);

        assertThat(client.streams().describe("log"))
                .returns(2L, StreamState::records)
                .returns(0L, StreamState::firstOffset);
    }

    @Test
    void shouldKeepTheRecordsOfATopicThatIsDeletedDuringAHold() {
        queue("jobs", Map.of(), "a");
        TopicPartition first =
                new TopicPartition("jobs", 0, client.topics().get("jobs").id());
        BackupCuts cuts = client.backups().cuts();
        long generation = cuts.hold(1, false);
        try {
            client.exchanges().deleteQueue("/", "jobs", false, false);

            assertThat(client.topics().list()).isEmpty();
            assertThat(cuts.read(first, 0, 1, 1000).batches()).hasSize(1);
            assertThat(cuts.hold(1, false)).isEqualTo(generation);
        } finally {
            cuts.release(1);
        }
        assertThatThrownBy(() -> cuts.read(first, 0, 1, 1000)).hasMessageContaining("take a new cut");
    }

    @Test
    void shouldTakeSettledRangesBackDuringSeveralHolds() {
        StoredBackupHolds holds = new StoredBackupHolds(client);
        holds.writeFirst();
        holds.writeSecond();

        holds.assertStored();
    }

    @Test
    void shouldSendTheDeadLettersThatWaited() throws Exception {
        QueueLeases jobs = queue(
                "jobs",
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "failed",
                        "x-queue-type",
                        "quorum",
                        "x-overflow",
                        "reject-publish",
                        "x-dead-letter-strategy",
                        "at-least-once"),
                "a");
        jobs.settle(lease(jobs), Settlement.Outcome.REJECT, null, "");
        backUp(folder);
        QueueLeases failed = queue("failed", Map.of());
        lease(failed);
        await(() -> client.queueGroups()
                        .describe("jobs", "declared")
                        .partitions()
                        .get(0)
                        .deadPending()
                == 0);

        restore(folder);

        assertThat(unsettled("jobs")).isEmpty();
        assertThat(text(lease(queue("failed", Map.of())))).isEqualTo("a");
    }

    @Test
    void shouldSendTheDeadLettersOfDeletedQueues() throws Exception {
        StoredLetters letters = new StoredLetters(client);
        letters.writeFirst();
        letters.writeSecond();
        backUp(folder);
        letters.assertLettersArrive();

        restore(folder);

        assertThat(client.topics().list()).map(Topic::name).containsExactly("full");
        letters.assertLettersArrive();
    }

    @Test
    void shouldRelayTheRecordsThatWaitedForAQueue() {
        // Their settings are restored first, which gives the relay time to run during the restore.
        IntStream.range(0, 30).forEach(i -> client.topics().create("earlier-" + i, 1, 1));
        StoredRelay relay = new StoredRelay(client);
        relay.writeFirst();
        relay.writeSecond();
        backUp(folder);

        restore(folder);

        relay.assertAllArrive();
    }

    @Test
    void shouldRelayTheRecordsOfSubjectsThatAreNoLongerListed() {
        StoredRelay relay = new StoredRelay(client);
        relay.writeFirst();
        relay.writeSecond();
        relay.replaceSubjects();
        backUp(folder);

        restore(folder);

        relay.assertAllArrive();
    }

    @Test
    void shouldRelayTheRecordsOfADeletedTopicThroughRemovedBindingsAfterTwoRestores(@TempDir Path second) {
        StoredRelayDrains drains = new StoredRelayDrains(client, "cut");
        drains.write();
        backUp(folder);
        restore(folder);

        backUp(second);
        restore(second);

        drains.assertEachArrivesOnce();
        drains.assertNothingElseArrives();
    }

    @Test
    void shouldKeepABindingThatIsRemovedJustAfterTheCut() throws Exception {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        queue("full", Map.of("x-max-length", 1L, "x-overflow", "reject-publish"), "in the way");
        Binding binding = Binding.toQueue("amq.topic", "full", "tick.#");
        client.exchanges().bind(binding);
        try (Producer producer = client.newProducer()) {
            ProducerRecord tick = record("ticks", "waiting").withSubject("tick.a");
            producer.send(tick).join();
            producer.send(tick.withDeliverAt(Instant.now().plus(LONG))).join();
        }
        DisturbedBackup.run(client, folder, () -> client.exchanges().unbind(binding));

        restore(folder);

        assertThat(CommandRun.output(("consume full --queue declared -n 1 -a " + node.address()).split(" ")))
                .contains("in the way");
        assertThat(text(lease(leases("full")))).isEqualTo("waiting");
    }

    @Test
    void shouldRelayAScheduledRecordWhoseTopicListsNoSubjectsAnyMore() {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        QueueLeases bound = queue("bound", Map.of());
        client.exchanges().bind(Binding.toQueue("amq.topic", "bound", "tick.#"));
        client.backups().cuts().hold(1, true);
        try (Producer producer = client.newProducer()) {
            producer.send(record("ticks", "a")
                            .withSubject("tick.a")
                            .withDeliverAt(Instant.now().plusMillis(500)))
                    .join();
            client.topics().update("ticks", config -> config.subjects(List.of()));
        } finally {
            client.backups().cuts().release(1);
        }

        assertThat(text(lease(bound))).isEqualTo("a");
    }

    @Test
    void shouldRestoreScheduledRecordsOfSubjectsThatAreNoLongerListed() {
        client.topics()
                .create(
                        "ticks",
                        TopicConfig.builder().subjects("tick.>", "tock.>").build());
        try (Producer producer = client.newProducer()) {
            for (String subject : List.of("tick.a", "tock.a")) {
                producer.send(record("ticks", subject)
                                .withSubject(subject)
                                .withDeliverAt(Instant.now().plusSeconds(3600)))
                        .join();
            }
        }
        client.topics().update("ticks", config -> config.subjects("tock.>"));
        backUp(folder);

        restore(folder);

        assertThat(client.schedules().list("ticks", "", 10).records())
                .map(one -> new String(one.record().value(), UTF_8))
                .containsExactlyInAnyOrder("tick.a", "tock.a");
    }

    @Test
    void shouldRefuseFurtherRecordsWhileTooManyRangesWait() {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        queue("full", Map.of("x-max-length", 1L, "x-overflow", "reject-publish"), "in the way");
        try (Producer producer = client.newProducer()) {
            IntStream.range(0, 100_000)
                    .forEach(i -> producer.send(record("ticks", "").withSubject("tick.a")));
        }
        while (!client.mirrors()
                .describe("ticks")
                .partitions()
                .get(0)
                .unrelayed()
                .isEmpty()) {
            LockSupport.parkNanos(20_000_000);
        }
        client.exchanges().bind(Binding.toQueue("amq.topic", "full", "tick.#"));
        RelayCut.Builder cut = RelayCut.newBuilder();
        LongStream.range(0, 100_000).forEach(cut.getRowBuilder()::addBounds);
        client.backups()
                .cuts()
                .restoreUnrelayed(
                        TopicPartition.of("ticks", 0), List.of(), cut.build().toByteArray());

        ManagedChannel channel =
                NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
        try {
            PublishRequest.Builder request = PublishRequest.newBuilder().setTopic("ticks");
            request.setPartition(0).addRecordsBuilder().setSubject("tick.a");
            assertThatThrownBy(() -> LogServiceGrpc.newBlockingStub(channel).publish(request.build()))
                    .hasMessageContaining("ranges of records wait");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void shouldRelayRestoredRecordsThatTheRelayHasPassed() {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        QueueLeases bound = queue("bound", Map.of());
        client.exchanges().bind(Binding.toQueue("amq.topic", "bound", "tick.#"));
        try (Producer producer = client.newProducer()) {
            producer.send(record("ticks", "a").withSubject("tick.a")).join();
        }
        lease(bound);

        client.backups().cuts().restoreUnrelayed(TopicPartition.of("ticks", 0), List.of(0L, 1L));

        assertThat(text(lease(bound))).isEqualTo("a");
    }

    @Test
    void shouldRelayAScheduledRecordThatIsOverdueAtTheRestore() throws Exception {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        queue("bound", Map.of());
        client.exchanges().bind(Binding.toQueue("amq.topic", "bound", "tick.#"));
        client.backups().cuts().hold(1, true);
        try (Producer producer = client.newProducer()) {
            producer.send(record("ticks", "a")
                            .withSubject("tick.a")
                            .withDeliverAt(Instant.now().plusMillis(300)))
                    .join();
            backUp(folder);
        } finally {
            client.backups().cuts().release(1);
        }
        lease(leases("bound"));

        restore(folder);

        assertThat(text(lease(leases("bound")))).isEqualTo("a");
    }

    @Test
    void shouldKeepRecordsForAGroupThatHasNotCommitted() {
        StoredKafkaReaders readers = new StoredKafkaReaders(client, HOST + ":9092");
        readers.write();
        backUp(folder);

        restore(folder);

        readers.assertKept();
    }

    /** Each step has run before the first backup, and is repeated until the second one is complete. */
    private void backUpDuring(Runnable... steps) {
        AtomicBoolean isDone = new AtomicBoolean();
        Stream.of(steps).forEach(Runnable::run);
        CompletableFuture<?>[] loops = Stream.of(steps)
                .map(step -> CompletableFuture.runAsync(
                        () -> {
                            while (!isDone.get()) {
                                step.run();
                            }
                        },
                        loop -> new Thread(loop).start()))
                .toArray(CompletableFuture[]::new);
        try {
            backUp(folder);
            backUp(folder);
        } finally {
            isDone.set(true);
            CompletableFuture.allOf(loops).join();
        }
    }

    private static void backUp(Path to) {
        CommandRun.output("backup", "create", to.toString(), "-a", node.address());
    }

    private void restore(Path from) {
        clear();
        CommandRun.output("backup", "verify", from.toString());
        CommandRun.output("backup", "restore", from.toString(), "-a", node.address());
    }

    private static QueueLeases queue(String name, Map<String, Object> arguments, String... values) {
        client.exchanges().declare(QueueDeclaration.of(name).withArguments(arguments));
        for (String value : values) {
            client.exchanges().publish(new ExchangeMessage("/", "", name, value.getBytes(UTF_8), Map.of(), Map.of()));
        }
        return leases(name);
    }

    private static QueueLeases leases(String queue) {
        return client.queueLeases(queue, "declared", "worker");
    }

    private static Producer transactional(String id) {
        return client.newTransactionalProducer(new TransactionSettings(id, LONG), ProducerSettings.DEFAULT);
    }

    private static void move(Producer producer, QueueLeases from, String to) {
        from.poll(1, Duration.ofMillis(100), LONG)
                .forEach(input -> process(producer, from, input, to).commit());
    }

    private static Transaction process(Producer producer, QueueLeases from, String to) {
        return process(producer, from, lease(from), to);
    }

    private static Transaction process(Producer producer, QueueLeases from, QueueLeases.Leased input, String to) {
        Transaction transaction = producer.beginTransaction();
        transaction.send(record(to, text(input))).join();
        transaction.accept(from, List.of(input.lease()));
        return transaction;
    }

    private static QueueLeases.Leased lease(QueueLeases from) {
        List<QueueLeases.Leased> leased = from.poll(1, Duration.ofSeconds(30), LONG);
        assertThat(leased).hasSize(1);
        return leased.get(0);
    }

    private static List<String> unsettled(String queue) {
        List<String> values = new ArrayList<>();
        while (client.queueGroups()
                        .describe(queue, "declared")
                        .partitions()
                        .get(0)
                        .ready()
                > 0) {
            leases(queue).poll(100, Duration.ofMillis(100), LONG).forEach(one -> values.add(text(one)));
        }
        return values;
    }

    private static String text(QueueLeases.Leased leased) {
        return new String(leased.record().value(), UTF_8);
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(20);
        }
    }
}
