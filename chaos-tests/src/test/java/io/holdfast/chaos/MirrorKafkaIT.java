package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.RestoredBatch;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves from a real Kafka. The property {@code holdfast.kafka} can name a running one. */
@Timeout(600)
class MirrorKafkaIT {
    @TempDir
    static Path folder;

    private static DocumentedShell shell;
    private static String kafka;
    private static Admin admin;
    private static MirrorSite site;
    private static String holdfast;

    @BeforeAll
    static void start() throws Exception {
        shell = KafkaPrograms.shell(folder);
        kafka = System.getProperty("holdfast.kafka");
        kafka = kafka != null ? kafka : KafkaPrograms.startBroker(shell, folder);
        site = new MirrorSite(EmbeddedCluster.startWith(3, List.of(RunningCluster.KAFKA)));
        holdfast = site.cluster().kafkaAddresses();
        admin = Admin.create(Map.of("bootstrap.servers", kafka));
    }

    @AfterAll
    static void stop() {
        admin.close();
        shell.close();
        site.close();
    }

    @Test
    void shouldLetAGroupHandleEachRecordOnceThroughAMove() throws Exception {
        create("orders", 2, Map.of("remote.storage.enable", "false", "retention.ms", "7200000"));
        List<String> sent = new ArrayList<>();
        List<String> handled = new ArrayList<>();
        try (var mirror = site.mirror("--from-kafka " + kafka + " orders");
                var other = site.mirror("--compression lz4 --from-kafka " + kafka + " orders")) {
            load(kafka, "orders", sent, () -> site.records("orders").size() > 1_000);
            try (var consumer = member(kafka)) {
                handle(consumer, handled, 500);
                site.run(1, "mirror promote orders --timeout 2s --from-kafka " + kafka);
            }
            admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(3)))
                    .all()
                    .get();
            load(kafka, "orders", sent, () -> site.records("orders").stream().anyMatch(one -> one.partition() == 2));
            site.run(0, "mirror promote orders --quiet-time 1s --from-kafka " + kafka);
        }
        assertThat(site.run(0, "mirror verify orders --from-kafka " + kafka)).contains(sent.size() + " records");
        assertThat(log(holdfast, "orders")).hasSameSizeAs(sent).isEqualTo(log(kafka, "orders"));
        assertThat(site.client().topics().get("orders").config().retainFor()).hasHours(2);

        load(holdfast, "orders", sent, () -> true);
        try (var consumer = member(holdfast)) {
            handle(consumer, handled, sent.size());
        }
        assertThat(handled.stream().sorted().toList())
                .isEqualTo(sent.stream().sorted().toList());
    }

    @Test
    @Tag("slow")
    void shouldLetAStreamsProgramCountEachRecordOnceThroughAMove() throws Exception {
        create("count-in", 3, Map.of());
        create("count-out", 1, Map.of());
        List<String> sent = new ArrayList<>();
        try (var mirror = site.mirror("--from-kafka " + kafka + " count-*")) {
            try (StartedProgram program = streams(kafka, "state")) { // it is killed with a transaction open
                load(kafka, "count-in", sent, () -> site.records("count-out").size() > 10_000);
            }
            load(kafka, "count-in", sent, () -> true);
            site.run(0, "mirror promote count-* --from-kafka " + kafka);
        }
        try (StartedProgram program = streams(holdfast, "other-state")) {
            load(holdfast, "count-in", sent, () -> true);
            await(
                    "the offsets of all input",
                    PATIENCE,
                    () -> site.records("count-out").size() >= sent.size()
                            && site.client().consumerGroups().describe("count").partitions().stream()
                                    .allMatch(one -> one.lag() == 0));
        }
        assertThat(site.values("count-out"))
                .isEqualTo(IntStream.rangeClosed(1, sent.size())
                        .mapToObj(Integer::toString)
                        .toList());
    }

    private static StartedProgram streams(String address, String state) throws IOException {
        return StartedProgram.start(
                new ProcessBuilder(StartedProgram.builtJava(
                        Path.of("compat/kafka/exactly-once"),
                        "io.holdfast.exactlyonce.StreamsCount",
                        address,
                        "count-in",
                        "count-out",
                        folder.resolve(state).toString())),
                folder,
                "Java");
    }

    @Test
    void shouldKeepWhatKafkaHasBeyondItsSizeLimit() throws Exception {
        create("packed", 1, Map.of("retention.bytes", "100000"));
        try (var producer = producer(kafka, Map.of())) { // Kafka deletes nothing, because they share a segment
            IntStream.range(0, 300).forEach(i -> producer.send(new ProducerRecord<>("packed", "x".repeat(1_000))));
        }
        try (var mirror = site.mirror("--from-kafka " + kafka + " packed")) {
            await("the records", PATIENCE, () -> site.records("packed").size() == 300);
            site.run(0, "mirror verify packed --wait 3m --from-kafka " + kafka);
        }

        assertThat(site.client().mirrors().retainedFrom("packed")).containsExactly(0L);
        site.run(0, "mirror promote packed --quiet-time 1ms --from-kafka " + kafka);
        assertThat(site.records("packed")).hasSize(300);
    }

    @Test
    void shouldNotPromoteOldTimestampsThatKafkaKeepsInANewSegment() throws Exception {
        create("backfill", 1, Map.of());
        try (var producer = producer(kafka, Map.of("compression.type", "lz4"))) {
            long old = System.currentTimeMillis() - 7_200_000;
            producer.send(new ProducerRecord<>("backfill", 0, old, null, "old")).get();
            producer.send(new ProducerRecord<>("backfill", "new")).get();
        }
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "backfill"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("retention.ms", "3600000"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        try (var mirror = site.mirror("--from-kafka " + kafka + " backfill")) {
            await("the records", PATIENCE, () -> site.values("backfill").contains("new"));
            await(
                    "the limit",
                    PATIENCE,
                    () -> site.client()
                                    .topics()
                                    .get("backfill")
                                    .config()
                                    .retainFor()
                                    .toHours()
                            == 1);
        }
        String promote = "mirror promote backfill --quiet-time 1ms --from-kafka " + kafka;

        assertThat(site.run(1, promote + " --plan")).contains("would delete up to 1 records", "retention.ms");
        site.run(1, promote + " --timeout 3s");
        assertThat(site.values("backfill")).containsExactly("old", "new");

        site.run(0, promote + " --apply-retention");
        await("retention", PATIENCE, () -> site.values("backfill").equals(List.of("new")));
        assertThat(site.run(1, "mirror verify backfill --from-kafka " + kafka))
                .contains("start: offset 0 at the source");
    }

    @Test
    void shouldKeepTheCompressionOfEachBatchAndNameWhatItLeavesOut() throws Exception {
        create("codecs", 1, Map.of("retention.bytes", "100000"));
        create("__codecs", 1, Map.of());
        List<String> codecs = List.of("gzip", "snappy", "lz4", "zstd", "none");
        for (String codec : codecs) {
            try (var producer = producer(kafka, Map.of("compression.type", codec))) {
                producer.send(new ProducerRecord<>("codecs", "x".repeat(codec.equals("none") ? 10 : 200_000)));
            }
        }
        try (var mirror = site.mirror("--from-kafka " + kafka + " codecs")) {
            await("the records", PATIENCE, () -> site.records("codecs").size() == codecs.size());
        }
        String topics = " codecs --from-kafka " + kafka;
        String others = admin.listTopics().names().get().stream()
                .filter(name -> !name.endsWith("codecs"))
                .map(name -> " --except " + name)
                .collect(Collectors.joining());

        assertThat(site.client()
                        .backups()
                        .read(io.holdfast.client.TopicPartition.of("codecs", 0), 0, Long.MAX_VALUE, 1 << 20)
                        .batches())
                .extracting(one -> new RecordBatch(one.bytes()).compression().name())
                .containsExactly("GZIP", "SNAPPY", "LZ4", "ZSTD", "NONE");
        assertThat(notesOf("mirror run --plan * --from-kafka " + kafka + others))
                .contains("topic __codecs is left out");
        assertThat(site.run(0, "mirror promote --quiet-time 1ms" + topics)).contains("with all records");
        assertThat(site.run(0, "mirror verify" + topics)).contains("5 records: no differences");
    }

    private static String notesOf(String command) {
        PrintStream before = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            site.run(0, command);
        } finally {
            System.setErr(before);
        }
        return printed.toString(UTF_8);
    }

    @Test
    void shouldKeepTheOffsetsOfACompactedTopic() throws Exception {
        create(
                "stock",
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "100",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "message.timestamp.type",
                        "LogAppendTime"));
        List<String> sent = new ArrayList<>();
        load(kafka, "stock", sent, () -> log(kafka, "stock").size() < sent.size() / 3);
        try (var producer = producer(kafka, Map.of())) {
            producer.send(new ProducerRecord<>("stock", "key1", null)).get();
        }
        List<String> before = log(kafka, "stock");

        try (var mirror = site.mirror("--from-kafka " + kafka + " stock")) {
            await(
                    "the tombstone",
                    PATIENCE,
                    () -> site.records("stock").stream().anyMatch(one -> one.value() == null));
        }

        try (var producer = producer(holdfast, Map.of())) {
            assertThatThrownBy(producer.send(new ProducerRecord<>("stock", "key", "own"))::get)
                    .hasMessageContaining("read-only mirror");
        }
        site.run(0, "mirror verify stock --wait 1ms --from-kafka " + kafka);
        assertThat(log(holdfast, "stock")).isSubsetOf(before).containsAll(log(kafka, "stock"));
        assertThat(site.client().topics().get("stock").config().compaction()).isNotNull();
    }

    @Test
    void shouldStopOnlyThePartitionsWithBadInput() throws Exception {
        create("bad", 4, Map.of("max.message.bytes", "30000000"));
        try (var producer = producer(kafka, Map.of("max.request.size", 30_000_000))) {
            try (var mirror = site.mirror("--from-kafka " + kafka + " bad")) {
                producer.send(new ProducerRecord<>("bad", 2, null, "before")).get();
                producer.send(new ProducerRecord<>("bad", 2, null, "x".repeat(20_000_000)))
                        .get();
                site.awaitProgress("bad", one -> one.problem().matches("partition 2 .*offset 1 is too large.*"));
            }
            appendToMirror(0);
            appendToMirror(1);
            producer.send(new ProducerRecord<>("bad", 1, null, "other")).get();
            try (var mirror = site.mirror("--from-kafka " + kafka + " bad")) {
                assertThat(site.awaitProgress("bad", one -> one.stoppedPartitions() == 3)
                                .problem())
                        .contains("partition 0", "truncated");
                producer.send(new ProducerRecord<>("bad", 0, null, "other"));
                producer.send(new ProducerRecord<>("bad", 0, null, "later"));
                producer.send(new ProducerRecord<>("bad", 3, null, "good")).get();
                site.awaitProgress("bad", one -> one.problem().contains("another record at offset 0"));
                await("the good partition", PATIENCE, () -> site.values("bad").contains("good"));
                admin.deleteTopics(List.of("bad")).all().get();
                create("bad", 4, Map.of());
                site.awaitProgress("bad", one -> one.problem().contains("created again"));
            }
        }
        assertThat(site.values("bad")).containsExactly("lost", "lost", "before", "good");
    }

    /** As if Kafka had lost the record in an unclean election. */
    private static void appendToMirror(int partition) {
        RecordBatchBuilder batch = new RecordBatchBuilder(io.holdfast.record.Compression.NONE);
        batch.add(new LogRecord(1, null, "lost".getBytes(UTF_8), List.of()));
        MirrorAdmin mirrors = site.client().mirrors();
        mirrors.copyBatches(
                mirrors.describe("bad"),
                partition,
                new MirrorAdmin.Part(0, List.of(new RestoredBatch(0, 1, batch.build())), 1, 0, 0));
    }

    @Test
    void shouldLogInWithAPropertiesFileAndNameRemoteStorage() throws Exception {
        try (MirrorSite secured = new MirrorSite(EmbeddedCluster.startSecured(1, List.of(RunningCluster.KAFKA)))) {
            secured.client()
                    .topics()
                    .create(
                            "tiered",
                            io.holdfast.client.TopicConfig.builder()
                                    .kafkaSettings(Map.of("remote.storage.enable", "true"))
                                    .build());
            secured.send("tiered", "a");
            secured.client().security().updateUser("admin", user -> user.password("correct horse battery"));
            Path file = Files.writeString(folder.resolve("client.properties"), """
                    \uFEFFbootstrap.servers=%s
                    security.protocol=SASL_SSL
                    sasl.mechanism=PLAIN
                    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
                      username="admin" password="correct horse battery";
                    ssl.truststore.type=PEM
                    ssl.truststore.location=%s
                    """.formatted(
                            secured.cluster().kafkaAddresses(),
                            secured.cluster().certificates().resolve("ca.crt"))
                    .replace("\n", "\r\n"));

            assertThat(site.run(0, "mirror run tiered --plan --kafka-config " + file))
                    .contains("stay on the nodes' disks");
            try (var mirror = site.mirror("tiered --kafka-config " + file)) {
                site.awaitEqual(secured, "tiered");
            }
            assertThat(site.run(0, "doctor")).contains("tiered has remote.storage.enable");
        }
    }

    private static void create(String topic, int partitions, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(settings)))
                .all()
                .get();
        // Until a new partition has a leader, Kafka can refuse a producer's first batch, and then store its second one.
        try (var consumer = consumer(kafka)) {
            consumer.endOffsets(IntStream.range(0, partitions)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
        }
    }

    private static KafkaProducer<String, String> producer(String address, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", address);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Commits and aborts transactions in turn. */
    private static void load(String address, String topic, List<String> committed, BooleanSupplier isEnough) {
        try (var producer = producer(
                address, Map.of("transactional.id", topic, "compression.type", "zstd", "metadata.max.age.ms", 1_000))) {
            producer.initTransactions();
            await("enough records", PATIENCE, () -> {
                producer.beginTransaction();
                for (int i = 0; i < 200; i++) {
                    ProducerRecord<String, String> record =
                            new ProducerRecord<>(topic, "key" + i % 50, "value" + committed.size());
                    record.headers().add("trace", new byte[] {(byte) i}).add("empty", null);
                    producer.send(record);
                    committed.add(record.value());
                }
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "key0", "aborted"));
                producer.flush();
                producer.abortTransaction();
                return isEnough.getAsBoolean();
            });
        }
    }

    private static KafkaConsumer<String, String> consumer(String address) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        address,
                        "group.id",
                        "billing",
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "allow.auto.create.topics",
                        false),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static KafkaConsumer<String, String> member(String address) {
        KafkaConsumer<String, String> consumer = consumer(address);
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    private static void handle(KafkaConsumer<String, String> consumer, List<String> handled, int total) {
        await("the records", PATIENCE, () -> {
            consumer.poll(KafkaCluster.POLL).forEach(record -> handled.add(record.value()));
            return handled.size() >= total;
        });
        consumer.commitSync();
    }

    private static List<String> log(String address, String topic) {
        try (var consumer = consumer(address)) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<String> lines = new ArrayList<>();
            await("the end of " + topic, PATIENCE, () -> {
                consumer.poll(KafkaCluster.POLL)
                        .forEach(one -> lines.add(Arrays.asList(
                                        one.partition(),
                                        one.offset(),
                                        one.timestamp(),
                                        one.key(),
                                        one.value(),
                                        List.of(one.headers().toArray()))
                                .toString()));
                return partitions.stream().allMatch(one -> consumer.position(one) >= ends.get(one));
            });
            return lines.stream().sorted().toList();
        }
    }
}
