package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that has skipped a billion offsets, as after a recovery: readers cross the gap, and no count or limit takes it for records. */
class SkippedOffsetsIT extends AmqpCluster {
    private static final long GAP = 1_000_000_000;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        shareWith(RunningCluster.MQTT, RunningCluster.KAFKA);
    }

    private static void skip(String topic) {
        List<Long> ends = client.topics().offsets(topic, Position.latest());
        for (int p = 0; p < ends.size(); p++) {
            client.backups().skip(TopicPartition.of(topic, p), ends.get(p), ends.get(p) + GAP, 0);
        }
    }

    private static void create(String topic) {
        client.topics().create(topic, TopicConfig.builder().partitions(1).build());
    }

    private static void publishAroundAGap(String topic) {
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(topic, null, "before".getBytes(UTF_8)))
                    .join();
            skip(topic);
            producer.send(ProducerRecord.of(topic, null, "after".getBytes(UTF_8)))
                    .join();
        }
    }

    private static long ready(String topic, String group) {
        return client.queueGroups().describe(topic, group).partitions().get(0).ready();
    }

    @Test
    void shouldCountTheRecordsOfAQueueGroupAlsoAfterASeek() {
        create("jobs");
        client.queueGroups().create("jobs", "g", QueueGroupConfig.builder().build());
        publishAroundAGap("jobs");

        assertThat(ready("jobs", "g")).isEqualTo(2);
        assertThat(client.queueGroups()
                        .planPurge("jobs", "g", List.of(), List.of())
                        .records())
                .isEqualTo(2);
        try (QueueConsumer worker = client.newQueueConsumer(QueueSettings.of("jobs", "g"))) {
            for (long offset : List.of(0L, GAP + 1)) {
                QueueDelivery delivery = worker.poll(PATIENCE);
                assertThat(delivery.record().offset()).isEqualTo(offset);
                delivery.accept().join();
            }
        }
        assertThat(ready("jobs", "g")).isZero();
        client.queueGroups().update("jobs", "g", config -> config.paused(true));
        client.queueGroups().seek("jobs", "g", List.of(), Position.earliest());
        assertThat(ready("jobs", "g")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop-head", "reject-publish"})
    void shouldNotFillAQueueOfLimitedLength(String overflow) throws Exception {
        Channel channel = confirming(1);
        channel.queueDeclare(overflow, true, false, false, Map.of("x-max-length", 2, "x-overflow", overflow));
        for (String body : List.of("first", "second")) {
            channel.basicPublish("", overflow, null, body.getBytes(UTF_8));
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
            skip(overflow);
        }

        assertThat(channel.messageCount(overflow)).isEqualTo(2);
        assertThat(channel.basicGet(overflow, true).getBody()).asString(UTF_8).isEqualTo("first");
        assertThat(channel.basicGet(overflow, true).getBody()).asString(UTF_8).isEqualTo("second");
    }

    @Test
    void shouldCountTheLagOfAConsumerGroupAndTheRecordsOfATopic() {
        create("events");
        publishAroundAGap("events");
        client.consumerGroups().create("audit", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("audit", List.of(new SeekTarget("events", 0, Position.earliest(), "")));

        RunningCluster.await(
                "a lag of 2",
                PATIENCE,
                () -> client.consumerGroups()
                                .describe("audit")
                                .partitions()
                                .get(0)
                                .lag()
                        == 2);
        assertThat(CommandLineRun.run(0, "topic", "delete", "events", "--plan", "-a", cluster.address(1)))
                .contains(" 2 records");
    }

    @Test
    void shouldGiveAKafkaConsumerInsideTheGapTheNextRecord() {
        create("read");
        publishAroundAGap("read");

        assertThat(readWithKafka("read", 7)).containsExactly("after");
    }

    /** A consumer of Kafka whose offset is before the start of the log continues at the end. */
    @Test
    void shouldKeepTheGapWhenRetentionDeletesTheRecordBeforeIt() {
        client.topics()
                .create(
                        "trimmed",
                        TopicConfig.builder()
                                .partitions(1)
                                .retainFor(Duration.ofHours(1))
                                .build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("trimmed", null, "before".getBytes(UTF_8)))
                    .join();
            skip("trimmed");
            WallClock.setOffset(Duration.ofHours(2));
            producer.send(ProducerRecord.of("trimmed", null, "after".getBytes(UTF_8)))
                    .join();

            RunningCluster.await("the first trim", PATIENCE, () -> start("trimmed") > 0);
            assertThat(start("trimmed")).isEqualTo(1);
            assertThat(readWithKafka("trimmed", 1)).containsExactly("after");

            WallClock.setOffset(Duration.ofHours(4));
            RunningCluster.await("the trim of the gap", PATIENCE, () -> start("trimmed") == GAP + 2);
        } finally {
            WallClock.setOffset(Duration.ZERO);
        }
    }

    @Test
    void shouldKeepTheGapWhenAStreamRemovesTheRecordBeforeIt() {
        StreamConfig one = StreamConfig.builder().recordsMax(1).build();
        client.topics()
                .create(
                        "limited",
                        TopicConfig.builder().partitions(1).stream(one).build());
        publishAroundAGap("limited");

        RunningCluster.await("the trim", PATIENCE, () -> start("limited") > 0);
        assertThat(start("limited")).isEqualTo(1);
        assertThat(readWithKafka("limited", 1)).containsExactly("after");
    }

    /** kafkajs and kafka-python 2.0 wait before the offsets of aborted records, and commit there. */
    @Test
    void shouldContinueBeforeAbortedRecordsThatWereDeleted() {
        create("aborted");
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("aborted", null, "before".getBytes(UTF_8)))
                    .join();
            for (long end = 2; end <= 3; end++) {
                abortOne("aborted");
                long stable = end;
                RunningCluster.await(
                        "the abort",
                        PATIENCE,
                        () -> client.topics()
                                        .offsets("aborted", Position.latest())
                                        .get(0)
                                == stable);
                client.topics().trim(TopicPartition.of("aborted", 0), end);
            }
            producer.send(ProducerRecord.of("aborted", null, "after".getBytes(UTF_8)))
                    .join();
        }

        assertThat(start("aborted")).isEqualTo(3);
        assertThat(readWithKafka("aborted", 1)).containsExactly("after");
        assertThatThrownBy(() -> readWithKafka("aborted", 0)).isInstanceOf(OffsetOutOfRangeException.class);
    }

    private static void abortOne(String topic) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.kafkaAddress(2), "transactional.id", topic);
        try (var kafka = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            kafka.initTransactions();
            kafka.beginTransaction();
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, "aborted"));
            kafka.flush();
            kafka.abortTransaction();
        }
    }

    private static long start(String topic) {
        return client.topics().offsets(topic, Position.earliest()).get(0);
    }

    /** Returns the first values that arrive. */
    private static List<String> readWithKafka(String topic, long offset) {
        var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> kafka = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddress(2), "auto.offset.reset", "none"),
                new StringDeserializer(),
                new StringDeserializer())) {
            kafka.assign(List.of(partition));
            kafka.seek(partition, offset);
            RunningCluster.await("a record", PATIENCE, () -> {
                kafka.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return !values.isEmpty();
            });
        }
        return values;
    }

    @Test
    void shouldDeliverBothSidesToAnAbsentSession() throws Exception {
        MosquittoClients mqtt = new MosquittoClients(cluster.mqttAddress(1), folder);
        mqtt.subscribe("doors/#", "-c", "-i", "guard", "-E");
        mqtt.publish("doors/1", "before");
        skip("holdfast-mqtt");
        mqtt.publish("doors/1", "after");

        assertThat(mqtt.subscribe("doors/#", "-c", "-i", "guard", "-C", "2")).containsExactly("before", "after");
    }

    @Test
    void shouldKeepTheGapThroughABackup() throws Exception {
        create("saved");
        client.queueGroups().create("saved", "g", QueueGroupConfig.builder().build());
        publishAroundAGap("saved");
        String backups = folder.resolve("backups").toString();

        CommandLineRun.run(0, "backup", "create", backups, "-a", cluster.address(1));
        CommandLineRun.run(0, "backup", "restore", backups, "-t", "saved=copy", "-a", cluster.address(1));

        assertThat(client.topics().offsets("copy", Position.latest())).containsExactly(GAP + 2);
        assertThat(ready("copy", "g")).isEqualTo(2);
    }
}
