package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.TierStatus;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A topic with objects, garbage and a trim, and a deleted one. Its objects are no part of a data directory. */
record StoredTier(HoldfastClient client) {
    /** Only the writer of the fixtures needs it. */
    static final Path PLACE = Path.of("/tmp/holdfast-fixture-tier");

    private static final List<String> TOPICS = List.of("checkpoint", "log");
    private static final int RECORDS = 12;
    private static final int FIRST = 3;

    void write(String topic) throws Exception {
        client.tier().set(Files.createDirectories(PLACE).toString(), "");
        TopicConfig config = TopicConfig.builder()
                .partitions(1)
                .retainLocalBytes(1L)
                .retainLocalFor(Duration.ofDays(1))
                .build();
        client.topics().create(topic, config);
        client.topics().create("deleted", config);
        client.topics().delete("deleted");
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(Compression.NONE).build())) {
            for (int number = 0; number < RECORDS; number++) {
                producer.send(ProducerRecord.of(topic, null, (number + " ".repeat(1200)).getBytes(UTF_8)))
                        .join();
            }
        }
        for (int looks = 0; tier(topic).localStartOffset() < RECORDS && looks < 600; looks++) {
            Thread.sleep(100);
        }
        client.topics().trim(TopicPartition.of(topic, 0), FIRST);
    }

    private ReplicaTier tier(String topic) {
        return client.cluster().describe().replicas().stream()
                .filter(replica -> replica.partition().topic().equals(topic))
                .findAny()
                .orElseThrow()
                .tier();
    }

    void assertListed() {
        assertThat(client.tier().status()).isEqualTo(new TierStatus(PLACE.toString(), "", TOPICS, 2, false));
        for (String topic : TOPICS) {
            assertThat(client.topics().offset(TopicPartition.of(topic, 0), Position.earliest()))
                    .isEqualTo(FIRST);
            assertThat(client.topics().countBefore(List.of(TopicPartition.of(topic, 0)), Position.latest()))
                    .isEqualTo(RECORDS - FIRST);
            assertThat(tier(topic))
                    .returns((long) RECORDS, ReplicaTier::localStartOffset)
                    .returns((long) RECORDS - FIRST, ReplicaTier::objects)
                    .returns((long) FIRST, ReplicaTier::garbageObjects);
        }
    }

    void assertRestored() {
        for (String topic : TOPICS) {
            assertThat(client.topics().get(topic).config().retainLocalFor()).isEqualTo(Duration.ofDays(1));
            try (Reader reader = client.newReader(
                    ReaderSettings.builder(topic).from(Position.earliest()).build())) {
                assertThat(Lists.newArrayList(reader))
                        .map(record -> Integer.valueOf(new String(record.value(), UTF_8).trim()))
                        .isEqualTo(IntStream.range(FIRST, RECORDS).boxed().toList());
            }
        }
    }
}
