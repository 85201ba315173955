package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.holdfast.build.Seeds;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.WriteOutcome;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.RouteServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Topics with ranges get more partitions while they are written and read, and every reader still gets each key's records in order. */
class GrowthIT extends HealthyCluster {
    private static final int NODES = 3;
    private static final int KEYS = 60;
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final long SEED = Seeds.first();

    @BeforeAll
    static void start() throws Exception {
        share(NODES, TestCluster.SMALL_LOGS);
    }

    private static void create(String topic, int partitions) {
        create(client, topic, partitions);
    }

    private static void create(HoldfastClient client, String topic, int partitions) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(partitions)
                                .replicas(NODES)
                                .partitioner(Partitioner.RANGES)
                                .build());
    }

    private static void grow(String topic, int partitions) {
        grow(client, topic, partitions);
    }

    private static void grow(HoldfastClient client, String topic, int partitions) {
        TopicConfig config = client.topics().get(topic).config();
        client.topics().update(topic, config.toBuilder().partitions(partitions).build());
    }

    /** What was seen of each key: numbers that count up from 0, each for the first time in this order. */
    private static final class Seen {
        private final Map<String, Integer> next = new ConcurrentHashMap<>();
        private final List<String> wrong = new ArrayList<>();
        private final AtomicInteger first = new AtomicInteger();

        synchronized void see(byte @Nullable [] key, byte[] value, boolean mayComeAgain) {
            String name = new String(Objects.requireNonNull(key), UTF_8);
            int number = Integer.parseInt(new String(value, UTF_8));
            int expected = next.getOrDefault(name, 0);
            if (number == expected) {
                next.put(name, expected + 1);
                first.incrementAndGet();
            } else if (number > expected || !mayComeAgain) {
                wrong.add(name + ": " + number + " instead of " + expected);
            }
        }

        int count() {
            return first.get();
        }
    }

    /** Counts up for keys at random; every record acknowledged before it stops. */
    private static final class Counting implements AutoCloseable {
        private final Map<String, Integer> next = new HashMap<>();
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final List<Throwable> failures = new ArrayList<>();
        private final Thread thread;
        private volatile boolean stopping;
        private int sent;

        /** @param pace records between short pauses */
        Counting(HoldfastClient client, String topic, ProducerSettings settings, int pace) {
            thread = new Thread(() -> run(client, topic, settings, pace), "counting");
            thread.start();
        }

        private void run(HoldfastClient client, String topic, ProducerSettings settings, int pace) {
            Random random = new Random(SEED);
            try (Producer producer = client.newProducer(
                    settings.toBuilder().deliveryTimeout(PATIENCE).build())) {
                while (!stopping) {
                    String key = "key-" + random.nextInt(KEYS);
                    int number = next.merge(key, 1, Integer::sum) - 1;
                    byte[] value = Integer.toString(number).getBytes(UTF_8);
                    sent++;
                    producer.send(ProducerRecord.of(topic, key.getBytes(UTF_8), value))
                            .whenComplete((at, failure) -> {
                                if (failure == null) {
                                    acknowledged.incrementAndGet();
                                } else {
                                    synchronized (failures) {
                                        failures.add(failure);
                                    }
                                }
                            });
                    if (random.nextInt(pace) == 0) {
                        TimeUnit.MILLISECONDS.sleep(5);
                    }
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private int failures() {
            synchronized (failures) {
                return failures.size();
            }
        }

        void awaitMore(int records) {
            int target = acknowledged.get() + records;
            TestCluster.await(records + " more", PATIENCE, () -> acknowledged.get() >= target);
        }

        @Override
        public void close() throws InterruptedException {
            stopping = true;
            thread.join(PATIENCE.toMillis());
            assertThat(thread.isAlive()).isFalse();
            // A future's own callbacks may still run when the producer has seen it complete.
            TestCluster.await("all to be answered", PATIENCE, () -> acknowledged.get() + failures() == sent);
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void shouldKeepTheOrderOfKeysForReadersWhenALeaderDies() throws Exception {
        try (EmbeddedCluster own = EmbeddedCluster.start(NODES, TestCluster.SMALL_LOGS);
                HoldfastClient itsClient = own.connect()) {
            growAndKill(own, itsClient);
            own.passed();
        }
    }

    private static void growAndKill(EmbeddedCluster cluster, HoldfastClient client) throws Exception {
        create(client, "grows", 2);
        Seen live = new Seen();
        int sent;
        try (Reader reader =
                client.newReader(ReaderSettings.builder("grows").follow(true).build())) {
            Counting counting = new Counting(client, "grows", ProducerSettings.DEFAULT, 2);
            try (counting) {
                for (int partitions : List.of(3, 5, 11)) {
                    counting.awaitMore(400);
                    if (partitions == 5) { // who splits dies, perhaps in the middle of it
                        CompletableFuture<Void> growth =
                                CompletableFuture.runAsync(() -> grow(client, "grows", partitions));
                        int leader = cluster.leaderOf(client, "grows", 0);
                        cluster.kill(leader);
                        growth.join();
                        cluster.start(leader);
                    } else {
                        grow(client, "grows", partitions);
                    }
                    counting.awaitMore(400);
                }
            }
            sent = counting.sent;
            TestCluster.await("all to be read", PATIENCE, () -> {
                ReceivedRecord record;
                while ((record = reader.poll(Duration.ofMillis(10))) != null) {
                    live.see(record.key(), record.value(), false);
                }
                return live.count() >= sent;
            });
        }
        assertThat(live.wrong).isEmpty();
        Seen later = new Seen();
        try (Reader reader = client.newReader(ReaderSettings.of("grows"))) {
            reader.forEach(record -> later.see(record.key(), record.value(), false));
        }
        assertThat(later.wrong).isEmpty();
        assertThat(later.count()).isEqualTo(sent);
        List<Long> ends = client.topics().offsets("grows", Position.latest());
        assertThat(ends).as("all partitions take part").allMatch(end -> end > 0);
        System.out.println(sent + " records, partitions end at " + ends);
    }

    /** One group reads while the topic grows, another begins when it has, with everything still to read. */
    @Test
    void shouldKeepTheOrderOfKeysForConsumerGroups() throws Exception {
        create("flows", 2);
        Counting counting = new Counting(client, "flows", ProducerSettings.DEFAULT, 2);
        try (StreamReaders live = new StreamReaders("flow-readers", "flows")) {
            try (counting) {
                for (int partitions : List.of(3, 6)) {
                    counting.awaitMore(400);
                    grow("flows", partitions);
                    counting.awaitMore(400);
                }
            }
            live.awaitAll(counting.sent);
        }
        try (StreamReaders later = new StreamReaders("later-readers", "flows")) {
            later.awaitAll(counting.sent);
        }
        assertThat(client.consumerGroups().describe("flow-readers").partitions())
                .as("every partition has a reader")
                .hasSize(6)
                .allMatch(partition -> partition.committed() > 0);
    }

    /** Three members. */
    private static final class StreamReaders implements AutoCloseable {
        private final Seen seen = new Seen();
        private final List<Thread> members = new ArrayList<>();
        private volatile boolean stopping;

        StreamReaders(String group, String topic) {
            for (int m = 0; m < 3; m++) {
                Thread member = new Thread(() -> run(group, topic), group + "-" + m);
                member.start();
                members.add(member);
            }
        }

        private void run(String group, String topic) {
            GroupConsumerSettings settings = GroupConsumerSettings.builder(group, topic)
                    .commitEvery(Duration.ofMillis(200))
                    .build();
            try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
                while (!stopping) {
                    for (ReceivedRecord record : consumer.poll(Duration.ofMillis(100))) {
                        seen.see(record.key(), record.value(), true);
                    }
                }
            }
        }

        void awaitAll(int records) {
            TestCluster.await("all to be read", PATIENCE, () -> seen.count() >= records || !seen.wrong.isEmpty());
            assertThat(seen.wrong).isEmpty();
        }

        @Override
        public void close() throws InterruptedException {
            stopping = true;
            for (Thread member : members) {
                member.join(PATIENCE.toMillis());
            }
        }
    }

    /** Order is not promised then, but each record is stored, and here once, since no connection breaks. */
    @Test
    void shouldLoseNothingOfWhoDoesWithoutSequences() throws Exception {
        create("loose", 1);
        Counting counting = new Counting(
                client, "loose", ProducerSettings.builder().idempotent(false).build(), 2);
        try (counting) {
            for (int partitions : List.of(2, 4)) {
                counting.awaitMore(400);
                grow("loose", partitions);
                counting.awaitMore(400);
            }
        }
        Map<String, Integer> records = new HashMap<>();
        try (Reader reader = client.newReader(ReaderSettings.of("loose"))) {
            reader.forEach(
                    record -> records.merge(new String(Objects.requireNonNull(record.key()), UTF_8), 1, Integer::sum));
        }
        assertThat(records).isEqualTo(counting.next);
    }

    @Test
    void shouldKeepTheOrderOfKeysForQueueGroups() throws Exception {
        create("jobs", 1);
        client.queueGroups()
                .create(
                        "jobs",
                        "workers",
                        QueueGroupConfig.builder()
                                .order(QueueOrder.KEYED)
                                .lease(Duration.ofSeconds(30))
                                .build());
        Counting counting = new Counting(client, "jobs", ProducerSettings.DEFAULT, 1);
        try (counting) {
            counting.awaitMore(150);
            grow("jobs", 3);
            counting.awaitMore(150);
        }
        QueueLeases leases = client.queueLeases("jobs", "workers", "m");
        Seen seen = new Seen();
        TestCluster.await("all to be handed out", PATIENCE, () -> {
            for (Leased leased : leases.poll(50, Duration.ofMillis(500), null)) {
                seen.see(leased.record().key(), leased.record().value(), false);
                leases.settle(leased, Settlement.Outcome.ACCEPT, null, "");
            }
            return seen.count() >= counting.sent;
        });
        assertThat(seen.wrong).isEmpty();
    }

    /** For a client that does not retry, the node chooses the partition, and chooses again if keys have moved. */
    @Test
    void shouldPlaceSingleRecordsByTheKeysOfTheMoment() {
        create("singles", 1);
        var node = LogServiceGrpc.newBlockingStub(cluster.channel(2)).withDeadlineAfter(120, TimeUnit.SECONDS);
        CompletableFuture<Void> growth = new CompletableFuture<>();
        int requests = 0;
        for (int after = 0; after < 60; after += growth.isDone() ? 1 : 0) {
            PublishRequest.Builder request = PublishRequest.newBuilder().setTopic("singles");
            for (int k = 0; k < 8; k++) {
                request.addRecords(Record.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key-" + k))
                        .setValue(ByteString.copyFromUtf8(Integer.toString(requests))));
            }
            for (PublishResult result : node.publish(request.build()).getResultsList()) {
                assertThat(result.hasError()).as("%s", result).isFalse();
            }
            requests++;
            if (requests == 60) {
                growth = CompletableFuture.runAsync(() -> grow("singles", 4));
            }
        }
        growth.join();
        Seen seen = new Seen();
        try (Reader reader = client.newReader(ReaderSettings.of("singles"))) {
            reader.forEach(record -> seen.see(record.key(), record.value(), false));
        }
        assertThat(seen.wrong).isEmpty();
        assertThat(seen.count()).isEqualTo(requests * 8);
    }

    @Test
    void shouldRefuseWhatWasPlacedByOldKeysAndNothingElse() {
        create("strict", 1);
        int leader = cluster.leaderOf(client, "strict", 0);
        var stub = LogServiceGrpc.newBlockingStub(cluster.channel(leader)).withDeadlineAfter(120, TimeUnit.SECONDS);
        PublishRequest toZero = PublishRequest.newBuilder()
                .setTopic("strict")
                .setPartition(0)
                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("x")))
                .build();
        PublishRequest byOldKeys = toZero.toBuilder().setKeysVersion(0).build();
        stub.publish(byOldKeys);
        grow("strict", 2);

        assertThatThrownBy(() -> stub.publish(byOldKeys))
                .isInstanceOf(StatusRuntimeException.class)
                .satisfies(e -> {
                    HoldfastException refusal = GrpcErrors.of(e);
                    assertThat(refusal.reason()).isEqualTo(ErrorReason.KEYS_MOVED);
                    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
                });
        stub.publish(toZero); // who names a partition and no version may put there what he likes
        TestCluster.await("the new routes", PATIENCE, () -> {
            long now = RouteServiceGrpc.newBlockingStub(cluster.channel(leader))
                    .getRoutes(GetRoutesRequest.newBuilder().addTopics("strict").build())
                    .getRoutes(0)
                    .getKeysVersion();
            try {
                stub.publish(byOldKeys.toBuilder().setKeysVersion(now).build());
                return true;
            } catch (StatusRuntimeException e) {
                assertThat(GrpcErrors.of(e).reason()).isEqualTo(ErrorReason.KEYS_MOVED);
                return false;
            }
        });
    }

    @Test
    void shouldSayWhatCannotBe() {
        create("shrinks", 3);
        assertThatThrownBy(() -> grow("shrinks", 2)).hasMessageContaining("their number cannot decrease");
        client.topics()
                .create(
                        "knows-ids",
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(3)
                                .dedupWindow(Duration.ofSeconds(60))
                                .build());
        assertThatThrownBy(() -> grow("knows-ids", 2)).hasMessageContaining("message ids");
        assertThat(client.topics().get("knows-ids").config().partitions()).isEqualTo(1);
    }
}
