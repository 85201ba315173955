package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.Compression;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Tests of a class that share three nodes with small objects. The value of each record begins with its number. */
abstract class TierCluster extends KafkaCluster {
    static final long FIRST_MS = 1_700_000_000_000L;
    static final List<String> SETTINGS =
            List.of("storage.tier-object-size=32KiB", "storage.tier-delete-after=1s", "storage.segment-size=64KiB");

    static void create(String topic, int partitions) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(partitions)
                                .retainLocalBytes(20_000L)
                                .build());
    }

    /** A kilobyte each, in batches of ten. The timestamp of a record follows from its number. */
    static void write(HoldfastClient to, String topic, int partition, int from, int until) {
        try (Producer producer = to.newProducer(ProducerSettings.builder()
                .compression(Compression.NONE)
                .deliveryTimeout(PATIENCE)
                .build())) {
            for (int number = from; number < until; number++) {
                CompletableFuture<RecordPosition> sent = producer.send(record(topic, partition, number));
                if (number % 10 == 9 || number == until - 1) {
                    sent.join();
                }
            }
        }
    }

    static ProducerRecord record(String topic, int partition, int number) {
        byte[] value = (number + " ".repeat(1000)).getBytes(UTF_8);
        return new ProducerRecord(topic, partition, null, value, List.of(), FIRST_MS + number);
    }

    static void fill(String topic, int records) {
        create(topic, 1);
        write(client, topic, 0, 0, records);
        awaitOffloaded(topic, 0, records - 80);
    }

    static void awaitOffloaded(String topic, int partition, long offset) {
        awaitOffloaded(cluster, client, topic, partition, offset);
    }

    static void awaitOffloaded(EmbeddedCluster in, HoldfastClient through, String topic, int partition, long offset) {
        for (NodeDescription node : through.cluster().describe().nodes()) {
            await(
                    "offset " + offset + " of " + topic + " in the tier",
                    PATIENCE,
                    () -> !in.isRunning(node.id())
                            || in.replicas(through, node.id(), topic)
                                            .get(partition)
                                            .tier()
                                            .localStartOffset()
                                    >= offset);
        }
    }

    static ReplicaTier tierOf(String topic) {
        return cluster.replicas(client, cluster.leaderOf(client, topic, 0), topic)
                .get(0)
                .tier();
    }

    static List<ReceivedRecord> read(HoldfastClient from, ReaderSettings.Builder settings) {
        try (Reader reader = from.newReader(settings.build())) {
            return Lists.newArrayList(reader);
        }
    }

    static List<Integer> numbers(HoldfastClient from, ReaderSettings.Builder settings) {
        return Lists.transform(
                read(from, settings), record -> Integer.valueOf(new String(record.value(), UTF_8).trim()));
    }

    static List<Integer> numbers(String topic) {
        return numbers(client, ReaderSettings.builder(topic).from(Position.earliest()));
    }

    static List<Integer> range(int from, int until) {
        return IntStream.range(from, until).boxed().toList();
    }

    /** @param line after the word holdfast */
    static String run(int exitCode, String line) {
        return CommandLineRun.run(exitCode, (line + " -a " + String.join(",", cluster.addresses())).split(" "));
    }
}
