package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.DescribeProducerRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads in every mode, from leaders and followers, and what else readers and producers may ask for. */
@Tag("both-engines")
class ReadModesIT extends HealthyCluster {

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of());
    }

    @Test
    void shouldReadOwnWritesFromEveryReplicaAtOnce() {
        client.topics().create("modes", 1, 3);
        try (Producer producer = client.newProducer()) {
            for (int i = 1; i <= 40; i++) {
                producer.send(ProducerRecord.of("modes", null, ("record " + i).getBytes(UTF_8)))
                        .join();
                ReadMode session = ReadMode.session(producer.sessionToken());
                int node = 1 + i % 3;
                // Right after the acknowledgement, from any replica: all three modes that promise it must keep it.
                assertThat(read(node, session)).hasSize(i);
                assertThat(read(1 + (i + 1) % 3, ReadMode.leader())).hasSize(i);
                assertThat(read(1 + (i + 2) % 3, ReadMode.stalenessMax(Duration.ZERO)))
                        .hasSize(i);
                assertThat(read(node, ReadMode.any()).size()).isBetween(0, i);
            }
        }
    }

    private static List<ReceivedRecord> read(int node, ReadMode mode) {
        // A far end, and follow: the stream gives what the replica has, and we take what comes at once.
        ReaderSettings settings = ReaderSettings.builder("modes")
                .node(cluster.address(node))
                .mode(mode)
                .follow(true)
                .build();
        List<ReceivedRecord> records = new ArrayList<>();
        try (Reader reader = client.newReader(settings)) {
            ReceivedRecord record = reader.poll(TestCluster.PATIENCE);
            while (record != null) {
                records.add(record);
                record = reader.poll(Duration.ZERO);
            }
        }
        return records;
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void shouldKeepRecordsThroughEveryCompression(Compression compression) {
        String topic = "compressed-" + compression;
        client.topics().create(topic, 1, 3);
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(compression).build())) {
            for (int i = 0; i < 500; i++) {
                producer.send(ProducerRecord.of(
                        topic,
                        ("k" + i).getBytes(UTF_8),
                        ("value " + i + " ").repeat(20).getBytes(UTF_8)));
            }
        }
        int i = 0;
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            for (ReceivedRecord record : reader) {
                assertThat(new String(record.key(), UTF_8)).isEqualTo("k" + i);
                assertThat(new String(record.value(), UTF_8)).isEqualTo(("value " + i + " ").repeat(20));
                i++;
            }
        }
        assertThat(i).isEqualTo(500);
    }

    @Test
    void shouldStartAndStopWhereAsked() throws Exception {
        client.topics().create("positions", 1, 3);
        Instant between;
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 10; i++) {
                producer.send(ProducerRecord.of("positions", null, ("a" + i).getBytes(UTF_8)))
                        .join();
            }
            Thread.sleep(5);
            between = Instant.now();
            Thread.sleep(5);
            for (int i = 10; i < 20; i++) {
                producer.send(ProducerRecord.of("positions", null, ("b" + i).getBytes(UTF_8)))
                        .join();
            }
        }
        assertThat(offsets(ReaderSettings.builder("positions")
                        .from(Position.time(between))
                        .build()))
                .hasSize(10)
                .first()
                .isEqualTo(10L);
        assertThat(offsets(ReaderSettings.builder("positions")
                        .until(Position.time(between))
                        .build()))
                .hasSize(10)
                .last()
                .isEqualTo(9L);
        assertThat(offsets(ReaderSettings.builder("positions")
                        .from(Position.offset(5))
                        .until(Position.offset(8))
                        .build()))
                .containsExactly(5L, 6L, 7L);
        assertThat(offsets(ReaderSettings.builder("positions")
                        .from(Position.latest())
                        .build()))
                .isEmpty();
        assertThat(client.topics().trim(TopicPartition.of("positions", 0), 7)).isEqualTo(7);
        assertThat(offsets(ReaderSettings.of("positions"))).hasSize(13).first().isEqualTo(7L);
        assertThatThrownBy(() -> offsets(ReaderSettings.builder("positions")
                        .from(Position.offset(3))
                        .build()))
                .isInstanceOfSatisfying(
                        HoldfastException.class,
                        e -> assertThat(e.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE));
    }

    private static List<Long> offsets(ReaderSettings settings) {
        List<Long> offsets = new ArrayList<>();
        try (Reader reader = client.newReader(settings)) {
            reader.forEach(record -> offsets.add(record.offset()));
        }
        return offsets;
    }

    @Test
    void shouldFenceTheInstanceBeforeWhenANamedProducerOpensAgain() {
        client.topics().create("named", 1, 3);
        ProducerSettings settings = ProducerSettings.builder().name("billing").build();
        try (Producer first = client.newProducer(settings)) {
            first.send(ProducerRecord.of("named", 0, null, "one".getBytes(UTF_8)))
                    .join();
            try (Producer second = client.newProducer(settings)) {
                RecordPosition position = second.send(ProducerRecord.of("named", 0, null, "two".getBytes(UTF_8)))
                        .join();
                assertThat(position.offset()).isEqualTo(1);
                assertThat(second.producerId()).isEqualTo(first.producerId());
                assertThatThrownBy(() -> first.send(ProducerRecord.of("named", 0, null, "late".getBytes(UTF_8)))
                                .join())
                        .hasCauseInstanceOf(HoldfastException.class)
                        .hasMessageContaining("newer instance");
                assertThat(LogServiceGrpc.newBlockingStub(cluster.channel(1))
                                .describeProducer(DescribeProducerRequest.newBuilder()
                                        .setPartition(io.holdfast.v1.TopicPartition.newBuilder()
                                                .setTopic("named"))
                                        .setProducerId(second.producerId())
                                        .build())
                                .getNextSequence())
                        .isEqualTo(1);
            }
        }
        assertThat(offsets(ReaderSettings.of("named"))).containsExactly(0L, 1L);
    }

    @Test
    void shouldDeleteATopicAndItsFilesEverywhere() {
        client.topics().create("doomed", 2, 3);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("doomed", null, new byte[1000])).join();
        }
        long id = client.topics().get("doomed").id();
        client.topics().delete("doomed");
        assertThatThrownBy(() -> client.topics().get("doomed")).isInstanceOf(HoldfastException.class);
        for (int node = 1; node <= 3; node++) {
            var folder = cluster.dataDirectory(node).resolve("partitions");
            TestCluster.await("the files of the topic to go", TestCluster.PATIENCE, () -> {
                String[] left = folder.toFile().list((f, name) -> name.startsWith(id + "-"));
                return left != null && left.length == 0;
            });
        }
        client.topics().create("doomed", 1, 3); // the name is free again
        assertThat(offsets(ReaderSettings.of("doomed"))).isEmpty();
    }

    @Test
    void shouldPlanFromTheMetadataOfNowOnEveryNode() {
        List<ManagedChannel> channels = cluster.addresses().stream()
                .map(address ->
                        NettyChannelBuilder.forTarget(address).usePlaintext().build())
                .toList();
        try {
            // The name is free the moment that a delete elsewhere is answered: a stale node would say that it is taken.
            for (int i = 0; i < 8; i++) {
                topics(channels, 2 * i)
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setName("again")
                                .setConfig(TopicConfig.newBuilder().setPartitions(1))
                                .build());
                topics(channels, 2 * i + 1)
                        .deleteTopic(
                                DeleteTopicRequest.newBuilder().setName("again").build());
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static TopicServiceGrpc.TopicServiceBlockingStub topics(List<ManagedChannel> channels, int turn) {
        return TopicServiceGrpc.newBlockingStub(channels.get(turn % channels.size()))
                .withDeadlineAfter(120, TimeUnit.SECONDS);
    }
}
