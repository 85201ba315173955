package io.holdfast.node.gateway.kafka.mirror;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.gateway.ForeignCluster.Fetched;
import io.holdfast.node.gateway.ForeignCluster.Place;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records, and encodes them again with their offsets. Kafka's own batches would not do: they have markers, aborted records
 * and older formats. One thread polls.
 */
final class KafkaFetcher {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int BATCH_BYTES = 64 << 10;
    private static final int BATCH_OFFSETS_MAX = 1 << 16;

    /** The consumer buffers a response of each broker. */
    private static final int ALL_RESPONSES_BYTES = 16 << 20;

    /** A paused partition keeps the response that has its records. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private final Map<String, Object> settings;
    private final Compression compression;
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final Stopwatch sinceAssignment = Stopwatch.createStarted();
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private volatile int brokerCount = 1;

    KafkaFetcher(Map<String, Object> settings, Compression compression) {
        this.settings = settings;
        this.compression = compression;
    }

    void setBrokerCount(int count) {
        brokerCount = Math.max(1, count);
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        if (consumer == null) {
            Map<String, Object> all = new HashMap<>(Map.of(
                    "fetch.max.bytes",
                    ALL_RESPONSES_BYTES / brokerCount,
                    "fetch.max.wait.ms",
                    100,
                    "max.poll.records",
                    1_000,
                    "receive.buffer.bytes",
                    -1));
            all.putAll(settings);
            all.keySet().removeIf(name -> name.startsWith("group."));
            all.putAll(Map.of(
                    "isolation.level",
                    "read_committed",
                    "auto.offset.reset",
                    "none",
                    "enable.auto.commit",
                    false,
                    "allow.auto.create.topics",
                    false));
            consumer = new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }
        return consumer;
    }

    List<Fetched> poll(Map<Place, Long> offsets) {
        Map<TopicPartition, Long> wanted = new HashMap<>();
        offsets.forEach((place, offset) -> wanted.put(new TopicPartition(place.topic(), place.partition()), offset));
        try {
            position(wanted);
            ConsumerRecords<byte[], byte[]> records = consumer().poll(POLL);
            List<Fetched> fetched = new ArrayList<>();
            records.nextOffsets().forEach((partition, next) -> {
                positions.put(partition, next.offset());
                fetched.add(encode(partition, records.records(partition), next.offset()));
            });
            return fetched;
        } catch (KafkaException e) {
            List<TopicPartition> named = positions.keySet().stream()
                    .filter(partition -> names(e, partition))
                    .toList();
            if (named.isEmpty()) {
                close();
            } else {
                named.forEach(positions::remove);
                consumer().assign(positions.keySet());
            }
            String problem = e instanceof InvalidOffsetException ? "" : KafkaSource.text(e);
            return (named.isEmpty() ? wanted.keySet() : named)
                    .stream()
                            .filter(wanted::containsKey)
                            .map(partition -> failed(partition, problem))
                            .toList();
        }
    }

    private void position(Map<TopicPartition, Long> wanted) {
        if (!positions.keySet().containsAll(wanted.keySet())
                || sinceAssignment.elapsed().compareTo(PAUSE_MAX) > 0) {
            sinceAssignment.reset().start();
            positions.keySet().retainAll(wanted.keySet());
            consumer().assign(wanted.keySet());
        }
        wanted.forEach((partition, offset) -> {
            if (!offset.equals(positions.put(partition, offset))) {
                consumer().seek(partition, offset);
            }
        });
        consumer().resume(Sets.intersection(consumer().paused(), wanted.keySet()));
        consumer().pause(Sets.difference(positions.keySet(), wanted.keySet()));
    }

    /** For a damaged batch, only the text has the partition. */
    private static boolean names(KafkaException failure, TopicPartition partition) {
        if (failure instanceof InvalidOffsetException invalid) {
            return invalid.partitions().contains(partition);
        }
        if (failure instanceof TopicAuthorizationException denied) {
            return denied.unauthorizedTopics().contains(partition.topic());
        }
        String text = failure.getMessage() + " ";
        return text.contains(" " + partition + " ") || text.contains(" " + partition + ". ");
    }

    private Fetched encode(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records, long next) {
        NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();
        List<LogRecord> converted = records.stream().map(KafkaFetcher::convert).toList();
        for (int from = 0, to; from < records.size(); from = to) {
            long first = records.get(from).offset();
            int headers = converted.get(from).headers().size();
            int bytes = RecordBatchBuilder.sizeInBytesMax(converted.get(from));
            if (headers > RecordBatch.HEADERS_MAX) {
                return from > 0
                        ? new Fetched(place(partition), "", batches, first)
                        : failed(
                                partition,
                                "the record at offset " + first + " has more than " + RecordBatch.HEADERS_MAX
                                        + " headers");
            }
            for (to = from + 1; to < records.size() && records.get(to).offset() - first < BATCH_OFFSETS_MAX; to++) {
                int more = RecordBatchBuilder.sizeInBytesMax(converted.get(to));
                headers += converted.get(to).headers().size();
                if (more > BATCH_BYTES - bytes || headers > RecordBatch.HEADERS_MAX) {
                    break;
                }
                bytes += more;
            }
            // A single large record stays uncompressed, so that the node's limit sees its true size.
            RecordBatchBuilder batch = new RecordBatchBuilder(
                    bytes > Limits.LARGE_BATCH_BYTES ? Compression.NONE : compression,
                    RecordBatch.HEADER_BYTES + bytes);
            for (int i = from; i < to; i++) {
                batch.add((int) (records.get(i).offset() - first), converted.get(i));
            }
            batches.put(first, batch.build());
        }
        return new Fetched(place(partition), "", batches, next);
    }

    private static LogRecord convert(ConsumerRecord<byte[], byte[]> record) {
        List<RecordHeader> headers = new ArrayList<>();
        record.headers().forEach(header -> headers.add(new RecordHeader(header.key(), header.value())));
        return new LogRecord(record.timestamp(), record.key(), record.value(), headers);
    }

    private static Fetched failed(TopicPartition partition, String problem) {
        return new Fetched(place(partition), problem, new TreeMap<>(), -1);
    }

    private static Place place(TopicPartition partition) {
        return new Place(partition.topic(), partition.partition());
    }

    void close() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
        positions.clear();
    }
}
