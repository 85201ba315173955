package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.DocumentedShell.Job;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker of Kafka Connect and MirrorMaker 2, with the files of docs/protocols/kafka.md. MirrorMaker copies from and to a real Kafka. */
class KafkaConnectIT extends KafkaCluster {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final int RECORDS = 1_000;
    private static final long COMMITTED = 900;

    /** The Kafka of this test has one broker. The other settings shorten waits of one minute. */
    private static final String MIRROR_SETTINGS = """
        replication.factor = 1
        checkpoints.topic.replication.factor = 1
        heartbeats.topic.replication.factor = 1
        offset-syncs.topic.replication.factor = 1
        config.storage.replication.factor = 1
        offset.storage.replication.factor = 1
        status.storage.replication.factor = 1
        emit.checkpoints.interval.seconds = 2
        sync.group.offsets.interval.seconds = 2
        """;

    @TempDir
    Path folder;

    private DocumentedShell shell;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    @BeforeEach
    void prepareShell() throws IOException {
        shell = KafkaPrograms.shell(folder);
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @Test
    void shouldRunAWorker() throws Exception {
        String rest = "http://127.0.0.1:" + FreePort.find();
        Files.writeString(
                folder.resolve("worker.properties"),
                DocumentedSection.of("protocols/kafka.md", "Kafka Connect")
                                .code("properties")
                                .replaceFirst("holdfast-1.*", cluster.kafkaAddress(1))
                        + "listeners = " + rest + "\nplugin.discovery = service_load\n");

        shell.start("connect-distributed.sh worker.properties");

        // The worker reports its health when it has read its topics and has joined its group.
        assertThat(shell.run("curl -fs --retry 200 --retry-delay 1 --retry-all-errors " + rest + "/health"))
                .contains("healthy");
        assertThat(client.topics().list())
                .filteredOn(topic -> topic.config().replicas() == 3)
                .extracting(Topic::name)
                .contains("connect-configs", "connect-offsets", "connect-status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka->holdfast", "holdfast->kafka"})
    @Tag("slow")
    void shouldCopyRecordsAndOffsets(String direction) throws Exception {
        String kafka = KafkaPrograms.startBroker(shell, folder);
        String holdfast = cluster.kafkaAddress(1);
        String source = direction.startsWith("kafka") ? kafka : holdfast;
        String target = direction.startsWith("kafka") ? holdfast : kafka;
        String name = "orders-from-" + direction.substring(0, direction.indexOf('-'));
        TopicPartition partition = new TopicPartition(name, 0);
        fill(source, partition);
        Files.writeString(
                folder.resolve("mm2.properties"),
                DocumentedSection.of("protocols/kafka.md", "Move from Kafka, or back")
                                .code("properties")
                                .replace("kafka-1:9092", kafka)
                                .replace("holdfast-1:9092", holdfast)
                                .replace("kafka->holdfast", direction)
                                .replace("orders.*", name)
                        + MIRROR_SETTINGS);

        Job mirror = shell.start("connect-mirror-maker.sh mm2.properties");

        assertThat(awaitOffset(target, partition, mirror)).isBetween(1L, COMMITTED);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(at(target), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, RECORDS)).isEqualTo(values(RECORDS));
        }
    }

    /** Creates a topic with records, and a group of the same name that has read most of them. */
    private static void fill(String address, TopicPartition partition) throws Exception {
        try (Admin admin = Admin.create(at(address));
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(at(address), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(partition.topic(), 1, (short) 1)))
                    .all()
                    .get();
            values(RECORDS).forEach(value -> producer.send(new ProducerRecord<>(partition.topic(), value)));
            producer.flush();
            admin.alterConsumerGroupOffsets(partition.topic(), Map.of(partition, new OffsetAndMetadata(COMMITTED)))
                    .all()
                    .get();
        }
    }

    /** Waits until the group with the name of the topic has an offset, and returns it. */
    private static long awaitOffset(String address, TopicPartition partition, Job mirror) {
        OffsetAndMetadata[] copied = new OffsetAndMetadata[1];
        try (Admin admin = Admin.create(at(address))) {
            RunningCluster.await("MirrorMaker to copy the offset", PATIENCE, () -> {
                mirror.checkRuns();
                copied[0] = admin.listConsumerGroupOffsets(partition.topic())
                        .partitionsToOffsetAndMetadata()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .get(partition);
                return copied[0] != null;
            });
        }
        return copied[0].offset();
    }

    private static Map<String, Object> at(String address) {
        return Map.of("bootstrap.servers", address);
    }
}
