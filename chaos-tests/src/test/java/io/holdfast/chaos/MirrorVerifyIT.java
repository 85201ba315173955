package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares two clusters with the command, and before a planned promotion. */
class MirrorVerifyIT {
    private static MirrorSite source;
    private static MirrorSite target;

    @BeforeAll
    static void start() throws IOException {
        source = new MirrorSite(EmbeddedCluster.start(1, List.of()));
        target = new MirrorSite(EmbeddedCluster.start(1, List.of()));
    }

    @AfterAll
    static void stop() {
        source.close();
        target.close();
    }

    @Test
    void shouldNameEachFieldOfARecordThatDiffers() {
        source.client().topics().create("fields", 1, 1);
        LogRecord same = record("k", "v");
        store("fields", same, same, same, same, same, same, same);
        forge(
                "fields",
                same,
                record("other", "v"),
                record("k", null),
                new LogRecord(1, same.key(), same.value(), List.of(new RecordHeader("h", null))),
                new LogRecord(2, same.key(), same.value(), List.of()),
                null,
                same);

        assertThat(differences("fields").lines())
                .containsExactly(
                        "topic fields, partition 0: the target lacks records, at offsets 5",
                        "topic fields, partition 0: the target has other keys, at offsets 1",
                        "topic fields, partition 0: the target has other values, at offsets 2",
                        "topic fields, partition 0: the target has other headers, at offsets 3",
                        "topic fields, partition 0: the target has other timestamps, at offsets 4",
                        "compared 1 topics and 7 records: 5 differences");
    }

    @Test
    void shouldAcceptOnlyWhatCompactionCanHaveRemoved() {
        source.client()
                .topics()
                .create(
                        "stock",
                        TopicConfig.builder()
                                .compaction(Compaction.builder().build())
                                .build());
        store("stock", record("a", "1"), record("b", "1"), record("c", "1"), record("a", "2"), record("c", null));
        forge("stock", null, null, record("c", "1"), record("a", "2"), null);

        assertThat(differences("stock")).contains("lacks records, at offsets 1, 4\n", ": 1 difference");
    }

    @Test
    void shouldNameSettingsPositionsAndDeclarationsThatDiffer() throws Exception {
        ExchangeAdmin exchanges = source.client().exchanges();
        exchanges.declare(Exchange.of("shop", Exchange.Type.DIRECT));
        exchanges.declare(QueueDeclaration.of("shop-jobs"));
        exchanges.bind(Binding.toQueue("shop", "shop-jobs", "old"));
        source.send("shop-jobs", "a", "b");
        source.client()
                .consumerGroups()
                .create("audit", ConsumerGroupConfig.builder().build());
        seek(source, "audit", "shop-jobs", 1);
        copy("shop-*", "shop-jobs");

        exchanges.unbind(Binding.toQueue("shop", "shop-jobs", "old"));
        exchanges.bind(Binding.toQueue("shop", "shop-jobs", "new\033[2J"));
        exchanges.declare(Exchange.of("returns", Exchange.Type.FANOUT));
        source.client().topics().create("shop-new", 1, 1);
        source.client().topics().update("shop-jobs", config -> config.retainFor(Duration.ofHours(1)));
        source.client().queueGroups().update("shop-jobs", "declared", config -> config.inFlightMax(7));
        source.send("shop-jobs", "c");
        seek(source, "audit", "shop-jobs", 2);
        source.run(0, "consume shop-jobs --queue declared -n 1");
        source.client().snapshots().create("before", "shop-jobs", "declared");
        try (Producer producer = source.client().newProducer()) {
            producer.send(ProducerRecord.of("shop-jobs", null, new byte[1])
                            .withDeliverAt(Instant.now().plusSeconds(3600)))
                    .join();
        }

        assertThat(differences("shop-*"))
                .contains(
                        "topic shop-new: present at the source, missing at the target",
                        "topic shop-jobs, setting config.retain_for: 3600s at the source, not set at the target",
                        "topic shop-jobs, partition 0, end: offset 3 at the source, offset 2 at the target",
                        "queue group declared, setting inFlightMax: 7 at the source",
                        "queue group declared, partition 0: offset 1 ",
                        "consumer group audit: offset 2 at the source, offset 1 at the target",
                        "exchange returns: present at the source, missing at the target",
                        "key old: missing at the source, present at the target",
                        "key new\\u001b[2J: present at the source, missing at the target",
                        "snapshot before: present at the source, missing at the target",
                        "scheduled record")
                .doesNotContain("\033");
    }

    @Test
    void shouldFindNoDifferenceWhileTheSourceIsInUse() throws Exception {
        source.client().topics().create("busy", 3, 1);
        source.client()
                .consumerGroups()
                .create("busy", ConsumerGroupConfig.builder().build());
        source.send("busy", "a");
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            for (int i = 0; !isDone.get(); i++) {
                source.send("busy", "key" + i);
                source.client()
                        .consumerGroups()
                        .seek("busy", List.of(new SeekTarget("busy", 0, Position.latest(), "")));
            }
        });
        try (var mirror = target.mirror(source, "busy")) {
            await("records", PATIENCE, () -> !target.records("busy").isEmpty());
            assertEqual("busy");
        } finally {
            isDone.set(true);
            load.join();
        }
    }

    @Test
    void shouldTellProgressFromLossAfterAPromotion() throws Exception {
        source.client().topics().create("moved", 1, 1);
        source.client()
                .queueGroups()
                .create("moved", "work", QueueGroupConfig.builder().build());
        source.client()
                .consumerGroups()
                .create("readers", ConsumerGroupConfig.builder().build());
        source.send("moved", "a", "b", "c");
        seek(source, "readers", "moved", 1);
        copy("moved", "moved");
        target.promote(source, "moved");
        target.send("moved", "own");
        target.run(0, "consume moved --queue work -n 2");
        seek(target, "readers", "moved", 4);
        assertThat(assertEqual("moved")).contains("3 records");

        seek(target, "readers", "moved", 0);
        target.client().topics().trim(TopicPartition.of("moved", 0), 2);

        assertThat(differences("moved"))
                .contains(
                        "start: offset 0 at the source, offset 2 at the target",
                        "readers: offset 1 at the source, offset 0 at the target",
                        "2 differences");
    }

    @Test
    void shouldNotPromoteAStreamThatLacksARecord() {
        source.run(0, "topic create holes --stream");
        LogRecord same = record("k", "v");
        store("holes", same, same, same, same);
        source.client().streams().delete("holes", 2);
        forge("holes", same, null, same, same);
        assertThat(differences("holes"))
                .contains("lacks records, at offsets 1", "records that the source lacks, at offsets 2");

        target.run(1, "mirror promote holes --quiet-time 1ms --timeout 3s --from " + source.address());

        assertThat(target.client().mirrors().describe("holes").status().isReadOnly())
                .isTrue();
        assertThat(differences("holes")).contains("count: 3 records");
    }

    @Test
    void shouldPrintOnlyTheFirstDifferences() throws Exception {
        ExchangeAdmin exchanges = source.client().exchanges();
        exchanges.declare(QueueDeclaration.of("many"));
        copy("many", "many");
        for (int i = 0; i < 110; i++) {
            target.client().exchanges().bind(Binding.toQueue("amq.direct", "many", "key" + i));
        }

        assertThat(differences("many").lines()).hasSize(101).last().asString().contains("the first 100");
    }

    @Test
    void shouldDescribeATopicAlthoughManyPartitionsDoNotAnswerInTime() throws IOException {
        EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
        try (MirrorSite site = new MirrorSite(cluster)) {
            site.client().topics().create("wide", 200, 1);
            long lost = site.client().topics().partitions("wide").stream()
                    .filter(partition -> partition.replicaNodes().contains(3))
                    .count();
            cluster.stop(3);

            assertThat(site.client().mirrors().describe("wide").partitions())
                    .hasSize(200)
                    .anyMatch(one -> !one.problem().isEmpty());
            await(
                    "the description of all partitions that have a majority",
                    PATIENCE,
                    () -> site.client().mirrors().describe("wide").partitions().stream()
                                    .filter(one -> !one.problem().isEmpty())
                                    .count()
                            == lost);
        }
    }

    private static String differences(String topics) {
        return target.run(1, "mirror verify --wait 1ms --from " + source.address() + " " + topics);
    }

    private static String assertEqual(String topics) {
        String printed = target.run(0, "mirror verify --wait 3m --from " + source.address() + " " + topics);
        assertThat(printed).contains("no differences");
        return printed;
    }

    private static void copy(String topics, String last) throws Exception {
        try (var mirror = target.mirror(source, topics)) {
            target.awaitEqual(source, last);
            assertEqual(topics);
        }
    }

    private static void seek(MirrorSite site, String group, String topic, long offset) {
        site.client().consumerGroups().seek(group, List.of(new SeekTarget(topic, 0, Position.offset(offset), "")));
    }

    private static LogRecord record(String key, String value) {
        return new LogRecord(1, key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8), List.of());
    }

    private static void store(String topic, LogRecord... records) {
        List<ProducerRecord> all = new ArrayList<>();
        for (LogRecord one : records) {
            all.add(new ProducerRecord(topic, 0, one.key(), one.value(), one.headers(), one.timestampMs()));
        }
        source.client().backups().publish(TopicPartition.of(topic, 0), all);
    }

    /** Creates a mirror with these records. Null leaves out an offset. */
    private static void forge(String topic, LogRecord... records) {
        List<RestoredBatch> batches = new ArrayList<>();
        for (int offset = 0; offset < records.length; offset++) {
            if (records[offset] != null) {
                RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
                batch.add(records[offset]);
                batches.add(new RestoredBatch(offset, System.currentTimeMillis(), batch.build()));
            }
        }
        MirrorAdmin mirrors = target.client().mirrors();
        mirrors.follow(source.client().mirrors().describe(topic), 0, 0);
        mirrors.copyBatches(mirrors.describe(topic), 0, new MirrorAdmin.Part(0, batches, records.length, 0, 0));
    }
}
