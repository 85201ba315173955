package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.ReadMode;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.record.Compression;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Every reader sees one log, and what cannot work with the tier is refused. */
class TierReadsIT extends TierCluster {
    @TempDir
    static Path store;

    @BeforeAll
    static void start() throws Exception {
        shareForKafka(
                3,
                Stream.concat(SETTINGS.stream(), Stream.of(RunningCluster.PULSAR, RunningCluster.ROCKETMQ))
                        .toList());
        await("the feature level", PATIENCE, () -> client.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
        assertThatThrownBy(() -> create("early", 1)).hasMessageContaining("run holdfast tier set first");
        try (Admin admin = Admin.create(settings(Map.of()))) {
            admin.createTopics(List.of(new NewTopic("stored", 1, (short) 3)
                            .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1000"))))
                    .all()
                    .get();
        }
        run(0, "tier set " + store);
        fill("history", 500);
    }

    @Test
    void shouldReadAllRecordsAtEachReplicaAndFromAnyOffset() {
        for (int node = 1; node <= 3; node++) {
            ReaderSettings.Builder here =
                    ReaderSettings.builder("history").mode(ReadMode.any()).node(cluster.address(node));
            assertThat(numbers(client, here.from(Position.earliest()))).isEqualTo(range(0, 500));
            assertThat(numbers(client, here.from(Position.offset(37)).until(Position.offset(233))))
                    .isEqualTo(range(37, 233));
        }
        TopicPartition partition = TopicPartition.of("history", 0);
        assertThat(client.topics().offset(partition, Position.earliest())).isZero();
        assertThat(client.topics().countBefore(List.of(partition), Position.offset(123)))
                .isEqualTo(123);
        assertThat(numbers(
                        client,
                        ReaderSettings.builder("history")
                                .from(Position.earliest())
                                .subjects("history")))
                .isEqualTo(range(0, 500));
    }

    @Test
    void shouldFindRecordsByTheirAppendTimeAndMoveAConsumerGroupThere() {
        List<ReceivedRecord> all =
                read(client, ReaderSettings.builder("history").from(Position.earliest()));
        client.consumerGroups().create("auditors", ConsumerGroupConfig.builder().build());
        for (int offset : List.of(0, 55, 217, 499)) {
            long timeMs = all.get(offset).appendTimeMs();
            long first = all.stream()
                    .filter(one -> one.appendTimeMs() >= timeMs)
                    .findFirst()
                    .orElseThrow()
                    .offset();
            Position time = Position.time(Instant.ofEpochMilli(timeMs));

            client.consumerGroups().seek("auditors", List.of(new SeekTarget("history", 0, time, "")));

            ConsumerGroupDescription.Partition sought =
                    client.consumerGroups().describe("auditors").partitions().get(0);
            assertThat(sought.committed()).isEqualTo(first);
            assertThat(sought.lag()).isEqualTo(500 - first);
            assertThat(client.topics().offset(TopicPartition.of("history", 0), time))
                    .isEqualTo(first);
        }
    }

    @Test
    void shouldServeTheCommandLineAndHttp() throws Exception {
        assertThat(run(0, "consume history --from earliest").lines().map(line -> Integer.valueOf(line.trim())))
                .isEqualTo(range(0, 500));
        assertThat(run(0, "topic describe history")).contains("20000 bytes a partition on disk", "are in the tier");
        assertThat(run(0, "tier status")).contains(store.toString(), "history", "LOCAL START");
        assertThat(new ObjectMapper()
                        .readTree(run(0, "tier status -o json"))
                        .at("/store/place")
                        .asString())
                .isEqualTo(store.toString());
        assertThat(run(0, "scrub --tier")).contains("objects of the tier");
        URI records =
                URI.create(cluster.httpUrl(2) + "/v1/topics/history/partitions/0/records?start.offset=42&recordsMax=1");
        String answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(records).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        assertThat(new ObjectMapper().readTree(answer).at("/records/0/offset").asLong())
                .as(answer)
                .isEqualTo(42);
    }

    @Test
    void shouldServeKafkasConsumersWithManyPartitionsInTheTier() {
        int partitions = 60;
        client.topics()
                .create(
                        "wide",
                        TopicConfig.builder()
                                .partitions(partitions)
                                .retainLocalFor(Duration.ZERO)
                                .build());
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .compression(Compression.NONE)
                .deliveryTimeout(PATIENCE)
                .build())) {
            IntStream.range(0, 40 * partitions)
                    .mapToObj(number -> producer.send(record("wide", number % partitions, number)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        IntStream.range(0, partitions).forEach(partition -> awaitOffloaded("wide", partition, 1));

        try (KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "none"))) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(p -> new org.apache.kafka.common.TopicPartition("wide", p))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            assertThat(poll(consumer, 40 * partitions).stream()
                            .map(value -> Integer.valueOf(value.trim()))
                            .sorted())
                    .isEqualTo(range(0, 40 * partitions));
        }
    }

    @Test
    void shouldServeReadersOfPulsarAndRefuseItsSubscriptionsFromTheStart() throws IOException {
        try (PulsarSocket socket = new PulsarSocket(cluster.pulsarAddress(1), PATIENCE)) {
            assertThat(socket.ask(PulsarCommand.subscribe(1, "history", "replay"))
                            .expect(Type.ERROR)
                            .command()
                            .getError()
                            .getMessage())
                    .contains("tier");
            socket.ask(PulsarCommand.reader(2, "history")).expect(Type.SUCCESS);
            socket.write(PulsarCommand.flow(2, 1000));
            for (int number = 0; number < 500; number++) {
                assertThat(socket.next().expect(Type.MESSAGE).body().trim()).isEqualTo(Integer.toString(number));
            }
        }
    }

    @Test
    void shouldServeThePullsOfRocketMq() throws IOException {
        List<String> bodies = new ArrayList<>();
        try (RocketMqSocket socket = new RocketMqSocket(cluster.rocketMqAddress(1), PATIENCE)) {
            for (long offset = 0; offset < 500; ) {
                RocketMqSocket.Pulled pulled = socket.pull("history", "pullers", 0, offset, Duration.ZERO);
                bodies.addAll(pulled.bodies());
                offset = pulled.nextOffset();
            }
        }
        assertThat(bodies).map(body -> Integer.valueOf(body.trim())).isEqualTo(range(0, 500));
    }

    @Test
    void shouldFindRecordsByTheTimestampsOfKafka() throws Exception {
        var partition = new org.apache.kafka.common.TopicPartition("history", 0);
        try (Admin admin = Admin.create(settings(Map.of()))) {
            for (int offset : List.of(0, 41, 333, 499)) {
                assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(FIRST_MS + offset)))
                                .partitionResult(partition)
                                .get()
                                .offset())
                        .isEqualTo(offset);
            }
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isEqualTo(499);
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    void shouldObeyKafkasSettingsOnlyWhenARequestSetsThem() throws Exception {
        try (Admin admin = Admin.create(settings(Map.of()))) {
            set(admin, "retention.ms", "86400000");
            assertThat(client.topics().get("stored").config().hasLocalLimit()).isFalse();

            set(admin, "local.retention.bytes", "5000");
            TopicConfig config = client.topics().get("stored").config();
            assertThat(config.retainLocalBytes()).isEqualTo(5000);
            assertThat(config.retainLocalFor()).isEqualTo(Duration.ofSeconds(1));
            assertThat(config.kafkaSettings()).isEmpty();

            set(admin, "remote.storage.enable", "false");
            assertThat(client.topics().get("stored").config().hasLocalLimit()).isFalse();
        }
    }

    private static void set(Admin admin, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "stored"),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void shouldMoveOnlyCommittedRecords() {
        create("ledger", 1);
        try (Producer producer = client.newTransactionalProducer(
                new TransactionSettings("clerk", Duration.ofMinutes(10)),
                ProducerSettings.builder()
                        .compression(Compression.NONE)
                        .deliveryTimeout(PATIENCE)
                        .build())) {
            write(client, "ledger", 0, 0, 100);
            try (Transaction aborted = producer.beginTransaction()) {
                range(1000, 1100)
                        .forEach(number ->
                                aborted.send(record("ledger", 0, number)).join());
                write(client, "ledger", 0, 100, 300);
                awaitOffloaded("ledger", 0, 60);
                assertThat(tierOf("ledger").localStartOffset()).isLessThanOrEqualTo(100);
                aborted.abort();
            }
        }
        awaitOffloaded("ledger", 0, 320);

        assertThat(numbers("ledger")).isEqualTo(range(0, 300));
        assertThat(numbers(client, ReaderSettings.builder("ledger").from(Position.offset(150))))
                .isEqualTo(range(100, 300));
        assertThat(client.topics().countBefore(List.of(TopicPartition.of("ledger", 0)), Position.latest()))
                .isEqualTo(300);
    }

    /** Nothing has read the object, so the leader must download it to see the gap. */
    @Test
    void shouldContinueBeforeAbortedRecordsThatWereTrimmedInAnObject() {
        create("gapped", 1);
        write(client, "gapped", 0, 0, 5);
        try (Producer producer = client.newTransactionalProducer(
                        new TransactionSettings("gapped", Duration.ofMinutes(10)),
                        ProducerSettings.builder().deliveryTimeout(PATIENCE).build());
                Transaction aborted = producer.beginTransaction()) {
            aborted.send(record("gapped", 0, 1000)).join();
            aborted.abort();
        }
        write(client, "gapped", 0, 5, 200);
        awaitOffloaded("gapped", 0, 100);

        client.topics().trim(TopicPartition.of("gapped", 0), 6);

        assertThat(numbers(client, ReaderSettings.builder("gapped").from(Position.offset(5))))
                .isEqualTo(range(5, 200));
    }

    @Test
    void shouldKeepTheRecordsOfAQueueGroupOnTheDisksAndNeverSkipForIt() {
        create("jobs", 1);
        assertThatThrownBy(() -> client.queueGroups()
                        .create("jobs", "replay", QueueGroupConfig.builder().build()))
                .hasMessageContaining("start the queue group at the latest record");
        write(client, "jobs", 0, 0, 100);
        client.queueGroups()
                .create(
                        "jobs",
                        "workers",
                        QueueGroupConfig.builder().start(Position.latest()).build());
        write(client, "jobs", 0, 100, 300);
        await(
                "the holder",
                PATIENCE,
                () -> run(0, "topic describe jobs").contains("from offset 100 on are kept for a queue group"));
        assertThat(tierOf("jobs").localStartOffset()).isLessThanOrEqualTo(100);

        QueueLeases worker = client.queueLeases("jobs", "workers", "one");
        List<Long> done = new ArrayList<>();
        await("the jobs", PATIENCE, () -> {
            for (QueueLeases.Leased one : worker.poll(100, Duration.ZERO, PATIENCE)) {
                done.add(one.record().offset());
                worker.settle(one, Settlement.Outcome.ACCEPT, null, "");
            }
            return done.size() >= 200;
        });
        awaitOffloaded("jobs", 0, 220);

        assertThat(done)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(100, 300).boxed().toList());
        for (Position back : List.of(Position.earliest(), Position.offset(150), Position.time(Instant.EPOCH))) {
            HoldfastException refusal = client.queueGroups()
                    .seek("jobs", "workers", List.of(), back)
                    .get(0)
                    .error();
            assertThat(refusal).hasMessageContaining("are in the tier");
            assertThat(refusal.reason()).isEqualTo(ErrorReason.INVALID_REQUEST);
        }
    }

    @Test
    void shouldNotTakeADeadLettersRecordInTheTierForADeletedOne() throws InterruptedException {
        create("letters", 1);
        client.queueGroups()
                .create(
                        "letters",
                        "workers",
                        QueueGroupConfig.builder().start(Position.latest()).build());
        write(client, "letters", 0, 0, 150);
        QueueLeases worker = client.queueLeases("letters", "workers", "one");
        DeadLetters letters = client.deadLetters("letters", "workers");
        await("the offload", PATIENCE, () -> {
            for (QueueLeases.Leased one : worker.poll(100, Duration.ZERO, PATIENCE)) {
                worker.settle(
                        one,
                        one.record().offset() == 5 ? Settlement.Outcome.REJECT : Settlement.Outcome.ACCEPT,
                        null,
                        "");
            }
            return tierOf("letters").localStartOffset() > 10;
        });
        TopicPartition partition = TopicPartition.of("letters", 0);

        assertThat(letters.redrive(letters.list()).get(0).error()).hasMessageContaining("it is in the tier");
        assertThat(run(1, "dlq redrive letters workers")).contains("0 redriven,", "1 failed");
        assertThat(numbers("letters")).isEqualTo(range(0, 150));
        assertThat(client.queueGroups().explain(partition, 5, "workers").toString())
                .contains("SETTLED", "are in the tier");

        client.topics().trim(partition, 10);
        assertThat(client.queueGroups().explain(partition, 5, "workers").toString())
                .contains("GONE", "starts at offset 10");
        assertThat(letters.redrive(letters.list()).get(0).error()).isNull();
    }

    @Test
    void shouldTakeRecordsAgainWhenRetentionHasMadeRoomInAProtectedTopic() {
        client.topics()
                .create(
                        "guarded",
                        TopicConfig.builder()
                                .partitions(1)
                                .retainLocalBytes(20_000L)
                                .retainBytes(200_000)
                                .protectUnsettled(true)
                                .build());
        TopicPartition partition = TopicPartition.of("guarded", 0);
        for (int from = 0; from < 400; from += 100) {
            write(client, "guarded", 0, from, from + 100);
            awaitOffloaded("guarded", 0, from + 20);
        }

        await("retention", PATIENCE, () -> client.topics().offset(partition, Position.earliest()) > 100);
        write(client, "guarded", 0, 400, 401);
        assertThat(numbers(client, ReaderSettings.builder("guarded").from(Position.offset(300))))
                .isEqualTo(range(300, 401));
    }

    @Test
    void shouldRefuseCompactionAndSubjectsForGoodAndKeepTheObjectsReadable() {
        fill("former", 200);
        client.topics().update("former", config -> config.retainLocalBytes(null));
        client.topics()
                .create(
                        "table",
                        TopicConfig.builder()
                                .compaction(Compaction.builder().build())
                                .build());

        assertThatThrownBy(() -> client.topics()
                        .update(
                                "former",
                                config -> config.compaction(Compaction.builder().build())))
                .hasMessageContaining("compaction");
        assertThatThrownBy(() -> client.topics().update("former", config -> config.subjects(List.of("former.>"))))
                .hasMessageContaining("subjects");
        assertThatThrownBy(() -> client.topics().update("table", config -> config.retainLocalBytes(1L)))
                .hasMessageContaining("compaction");
        assertThatThrownBy(() -> client.topics()
                        .create(
                                "stream",
                                TopicConfig.builder().stream(
                                                StreamConfig.builder().build())
                                        .retainLocalBytes(1L)
                                        .build()))
                .hasMessageContaining("stream");
        assertThat(numbers("former")).isEqualTo(range(0, 200));
    }

    @Test
    void shouldRefuseAnotherPlaceAndPlacesThatAreNone() {
        Map.of(
                        store + "/other",
                        "keep the tier in " + store,
                        "relative",
                        "absolute path",
                        "gs://bucket",
                        "s3://BUCKET",
                        "/a\nb",
                        "control character")
                .forEach((place, advice) ->
                        assertThatThrownBy(() -> client.tier().set(place, "")).hasMessageContaining(advice));
        client.tier().set(store + "/", "");

        assertThat(client.tier().status().place()).isEqualTo(store.toString());
    }
}
