package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Producer;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.Record;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What Kafka's clients set on a topic holds for every protocol, and they read it back. */
class KafkaTopicSettingsIT extends KafkaCluster {
    private static final String FOREVER = Long.toString(Long.MAX_VALUE);
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(1, List.of());
        admin = Admin.create(settings(Map.of()));
    }

    @AfterAll
    static void closeAdmin() {
        admin.close();
    }

    private static void create(String topic, int partitions, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
                .all()
                .get();
    }

    /** The settings that are not defaults. */
    private static Map<String, String> described(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> set = new HashMap<>();
        admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(entry -> !entry.isDefault())
                .forEach(entry -> set.put(entry.name(), entry.value()));
        return set;
    }

    private static void alter(String topic, String name, String value, boolean validateOnly) throws Exception {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry(name, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)),
                        new AlterConfigsOptions().validateOnly(validateOnly))
                .all()
                .get();
    }

    private static PublishRequest.Builder publish(String topic, String key) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .addRecords(Record.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }

    @Test
    void shouldPlaceAKeyInOnePartitionForAllProtocols() throws Exception {
        create("placed", 3, Map.of());
        assertOnePlacement("placed");

        admin.createPartitions(Map.of("placed", NewPartitions.increaseTo(5)))
                .all()
                .get();
        assertOnePlacement("placed");
    }

    private static void assertOnePlacement(String topic) throws Exception {
        try (KafkaProducer<String, String> kafka = producer(Map.of("linger.ms", "0"));
                HoldfastClient fresh = cluster.connect();
                Producer ours = fresh.newProducer()) {
            for (int length = 0; length < 16; length++) {
                String key = "k\u00fcy-\u20ac-0123456789".substring(0, length);
                int partition =
                        kafka.send(new ProducerRecord<>(topic, key, "v")).get().partition();
                io.holdfast.client.ProducerRecord record =
                        io.holdfast.client.ProducerRecord.of(topic, key.getBytes(UTF_8), new byte[1]);
                assertThat(ours.send(record).get().partition()).as(key).isEqualTo(partition);
                assertThat(LogServiceGrpc.newBlockingStub(cluster.channel(1))
                                .publish(publish(topic, key).build())
                                .getResults(0)
                                .getPartition())
                        .as(key)
                        .isEqualTo(partition);
            }
        }
    }

    @Test
    void shouldRefuseAClientThatPlacesKeysByRanges() throws Exception {
        create("unknown-placement", 2, Map.of());
        PublishRequest byRanges = publish("unknown-placement", "key")
                .setPartition(0)
                .setKeysVersion(0)
                .build();
        assertThatThrownBy(
                        () -> LogServiceGrpc.newBlockingStub(cluster.channel(1)).publish(byRanges))
                .hasMessageContaining("use a newer client");
    }

    @Test
    void shouldKeepThePartitionerOfATopic() throws Exception {
        send("implicit", 1);
        assertThat(client.topics()
                        .update(
                                "implicit",
                                TopicConfig.builder().retainBytes(1 << 30).build())
                        .config()
                        .partitioner())
                .isEqualTo(Partitioner.KAFKA);
        client.topics()
                .create(
                        "native",
                        TopicConfig.builder()
                                .partitions(2)
                                .partitioner(Partitioner.RANGES)
                                .build());
        alter("native", "segment.ms", "1000", false);
        assertThatThrownBy(() -> client.topics().update("native", config -> config.partitioner(Partitioner.KAFKA)))
                .hasMessageContaining("create a new topic");
        assertThat(client.topics().get("native").config().partitioner()).isEqualTo(Partitioner.RANGES);
    }

    @Test
    void shouldReadBackSettingsAtTheEndsOfTheirRanges() throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "cleanup.policy",
                "compact,delete",
                "retention.ms",
                FOREVER,
                "retention.bytes",
                FOREVER,
                "delete.retention.ms",
                FOREVER,
                "min.compaction.lag.ms",
                FOREVER,
                "max.compaction.lag.ms",
                FOREVER,
                "segment.ms",
                "1",
                "max.message.bytes",
                "2000",
                "message.timestamp.after.max.ms",
                "0"));
        create("extreme", 1, settings);
        assertThat(described("extreme")).isEqualTo(settings);

        alter("extreme", "segment.ms", null, false);
        alter("extreme", "max.message.bytes", null, false);
        alter("extreme", "retention.ms", "0", false);
        alter("extreme", "flush.ms", "7", true);
        settings.keySet().removeAll(List.of("segment.ms", "max.message.bytes"));
        settings.put("retention.ms", "0");
        assertThat(described("extreme")).isEqualTo(settings);
    }

    @Test
    void shouldRefuseAMessageSizeThatCannotHold() {
        assertThatThrownBy(() -> create("huge", 1, Map.of("max.message.bytes", "100000000")))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("limits.batch-size");
    }

    @Test
    void shouldStampOnlyNewRecordsWithTheirAppendTime() throws Exception {
        create("stamped", 1, Map.of());
        long startMs = System.currentTimeMillis();
        long stampedMs;
        try (KafkaProducer<String, String> producer =
                producer(Map.of("compression.type", "gzip", "linger.ms", "60000"))) {
            producer.send(new ProducerRecord<>("stamped", 0, 9L, "k", "old"));
            producer.send(new ProducerRecord<>("stamped", 0, 5L, "k", "old"));
            producer.flush();
            alter("stamped", "message.timestamp.type", "LogAppendTime", false);
            var sent = producer.send(new ProducerRecord<>("stamped", 0, 7L, "k", "new"));
            producer.flush();
            stampedMs = sent.get().timestamp();
        }
        assertThat(stampedMs).isGreaterThanOrEqualTo(startMs);

        List<String> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition("stamped", 0)));
            TestCluster.await("3 records", TestCluster.PATIENCE, () -> {
                consumer.poll(POLL).forEach(record -> read.add(record.timestampType() + " " + record.timestamp()));
                return read.size() >= 3;
            });
        }
        assertThat(read).containsExactly("CreateTime 9", "CreateTime 5", "LogAppendTime " + stampedMs);
    }

    @Test
    void shouldTellTheOffsetOfARecordWithAMessageId() throws Exception {
        create("with-ids", 1, Map.of());
        client.topics().update("with-ids", config -> config.dedupWindow(Duration.ofMinutes(5)));
        List<Long> offsets = new ArrayList<>();
        try (KafkaProducer<String, String> kafka = producer(Map.of("linger.ms", "0"))) {
            for (String id : List.of("a", "b", "c", "b")) {
                ProducerRecord<String, String> record = new ProducerRecord<>("with-ids", "v");
                record.headers().add(HeaderNames.MESSAGE_ID, id.getBytes(UTF_8));
                offsets.add(kafka.send(record).get().offset());
            }
        }
        assertThat(offsets).containsExactly(0L, 1L, 2L, 1L);
    }

    @Test
    void shouldRefuseTimestampsOutOfBounds() throws Exception {
        create(
                "bounded",
                1,
                Map.of("message.timestamp.before.max.ms", "86400000", "message.timestamp.after.max.ms", "86400000"));
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (long timestampMs : new long[] {0, Long.MAX_VALUE}) {
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>("bounded", 0, timestampMs, "k", "v"))
                                .get())
                        .hasCauseInstanceOf(InvalidTimestampException.class);
            }
            assertThat(producer.send(new ProducerRecord<>("bounded", "k", "v"))
                            .get()
                            .offset())
                    .isZero();
        }
        PublishRequest.Builder old = publish("bounded", "k");
        old.getRecordsBuilder(0).getEventTimeBuilder().setSeconds(1);
        assertThatThrownBy(
                        () -> LogServiceGrpc.newBlockingStub(cluster.channel(1)).publish(old.build()))
                .hasMessageContaining("timestamp_before_max");
    }

    @Test
    void shouldOnlyValidateNewPartitionsIfAsked() throws Exception {
        create("validated", 1, Map.of());
        CreatePartitionsOptions validate = new CreatePartitionsOptions().validateOnly(true);
        admin.createPartitions(Map.of("validated", NewPartitions.increaseTo(4)), validate)
                .all()
                .get();
        assertThatThrownBy(
                        () -> admin.createPartitions(Map.of("validated", NewPartitions.increaseTo(1_000_000)), validate)
                                .all()
                                .get())
                .hasMessageContaining("at most");
        assertThat(client.topics().get("validated").config().partitions()).isEqualTo(1);
    }
}
