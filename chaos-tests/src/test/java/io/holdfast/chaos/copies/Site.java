package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.cli.Main;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.record.Compression;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A cluster in this JVM, with a client and the commands of its operator. */
final class Site implements AutoCloseable {
    /** Begins the names of topics that all parts may use. */
    static final String COMMON = "common-";

    /** Begins the names of topics whose contents depend on timing. Only their own part looks at them. */
    static final String PRIVATE = "private-";

    /** The node of the clients that know only one. */
    static final int ENTRY_NODE = 1;

    /** A recovery leaves at least this many offsets unused. */
    private static final long SKIP = 1_000_000_000;

    private final EmbeddedCluster cluster;
    private final HoldfastClient client;
    private final Path tier = Files.createTempDirectory("holdfast-tier-");

    Site(int nodes) throws IOException {
        cluster = EmbeddedCluster.startWith(
                nodes,
                List.of(
                        RunningCluster.MQTT,
                        RunningCluster.KAFKA,
                        RunningCluster.ROCKETMQ,
                        RunningCluster.PULSAR,
                        "storage.compaction-lag=1s",
                        "storage.tier-object-size=1KiB"));
        client = HoldfastClient.connect(
                ClientSettings.builder(address()).requestTimeout(PATIENCE).build());
        await("the feature level", PATIENCE, () -> client.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
        client.tier().set(tier.toString(), "");
    }

    EmbeddedCluster cluster() {
        return cluster;
    }

    HoldfastClient client() {
        return client;
    }

    String address() {
        return String.join(",", cluster.addresses());
    }

    /** @param line after the word holdfast */
    void run(String line) {
        assertThat(execute(line)).as("the exit code of %s", line).isZero();
    }

    int execute(String line) {
        return Main.execute((line + " -a " + address()).split(" "));
    }

    /** For an offset that can be the end of a partition. A survivor also skips the offsets of its last duplicates and refused records. */
    long withoutSkip(TopicPartition partition, long offset) {
        if (offset < SKIP) {
            return offset;
        }
        List<Long> bounds = client.backups().skippedOffsets(List.of(partition)).get(0);
        long skipped = bounds.get(bounds.size() - 1) - bounds.get(bounds.size() - 2);
        assertThat(skipped).as("the skipped offsets of %s", partition).isGreaterThanOrEqualTo(SKIP);
        return offset - skipped;
    }

    List<Topic> commonTopics() {
        return client.topics().list(COMMON).stream()
                .filter(topic -> !topic.deadLetters())
                .toList();
    }

    /** The topics that a {@link View} shows. */
    List<Topic> visibleTopics() {
        return client.topics().list().stream()
                .filter(topic -> !topic.name().startsWith(PRIVATE))
                .toList();
    }

    /** If it exists. */
    void deleteTopic(String name) {
        if (client.topics().list(name).stream().anyMatch(topic -> topic.name().equals(name))) {
            client.topics().delete(name);
        }
    }

    List<RecordPosition> send(Compression compression, List<ProducerRecord> records) {
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .compression(compression)
                .deliveryTimeout(PATIENCE)
                .build())) {
            List<CompletableFuture<RecordPosition>> sent =
                    records.stream().map(producer::send).toList();
            return sent.stream().map(CompletableFuture::join).toList();
        }
    }

    RecordPosition send(ProducerRecord record) {
        return send(Compression.NONE, List.of(record)).get(0);
    }

    /** By partition and offset. */
    List<ReceivedRecord> records(String topic) {
        List<ReceivedRecord> records = new ArrayList<>();
        try (Reader reader = client.newReader(
                ReaderSettings.builder(topic).from(Position.earliest()).build())) {
            reader.forEach(records::add);
        }
        records.sort(Comparator.comparingInt(ReceivedRecord::partition));
        return records;
    }

    /** Without the padding of {@link Step#record}. */
    static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8).replaceFirst("-+$", "");
    }

    static String text(List<RecordHeader> headers) {
        return headers.stream()
                .map(header -> header.name() + "=" + text(header.value()))
                .toList()
                .toString();
    }

    @Override
    public void close() {
        client.close();
        cluster.passed(); // the seed says more than the files
        cluster.close();
        LocalCluster.deleteTree(tier);
    }
}
