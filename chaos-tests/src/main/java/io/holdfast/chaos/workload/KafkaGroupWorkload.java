package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.RecordPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A group of Kafka's Java consumers with their default timeouts. Their handlers sometimes take seconds, and members come and go.
 * No fault may separate a member from the cluster for as long as its session of 45 seconds.
 */
public final class KafkaGroupWorkload extends Workload {
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 3;
    private static final int SLOW_ONE_IN = 15;
    private static final int SLOW_MIN_MS = 4_000;
    private static final int SLOW_MAX_MS = 8_000;
    private static final int LEAVE_ONE_IN = 150;
    private static final long PAUSE_MS = 25;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(2);

    private final Map<String, Object> settings;
    /** The last acknowledged offset of each partition. */
    private final Map<Integer, Long> written = new ConcurrentHashMap<>();

    private final Map<Integer, Long> handled = new ConcurrentHashMap<>();

    private KafkaGroupWorkload(GroupProtocol protocol, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(
                protocol == GroupProtocol.CLASSIC ? "kafka-classic" : "kafka-consumer",
                environment,
                folder,
                beganNanos,
                seed);
        settings = KafkaWorkload.access(environment, null);
        settings.put("group.id", name());
        settings.put("group.protocol", protocol.name());
        settings.put("auto.offset.reset", "earliest");
    }

    public static Workload classic(Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        return new KafkaGroupWorkload(GroupProtocol.CLASSIC, environment, folder, beganNanos, seed);
    }

    /** With the protocol in which the coordinator assigns the partitions. */
    public static Workload consumer(Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        return new KafkaGroupWorkload(GroupProtocol.CONSUMER, environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        createTopic(topic(), PARTITIONS);
    }

    @Override
    public void start() {
        startClient("producer", new Offerer());
        for (int m = 0; m < MEMBERS; m++) {
            startClient("member-" + m, new Member());
        }
    }

    @Override
    public void readAll() {
        try (Member last = new Member()) {
            repeatUntil(this::isAllHandled, FINAL_PATIENCE, () -> last.take(nothingRare()));
        }
    }

    private boolean isAllHandled() {
        return written.entrySet().stream().allMatch(end -> handled.getOrDefault(end.getKey(), -1L) >= end.getValue());
    }

    private final class Offerer extends Writer {
        @Override
        public void take(Random random) {
            long value = nextValue();
            ProducerRecord record =
                    ProducerRecord.of(topic(), random.nextInt(PARTITIONS), null, value(value, 0, random));
            RecordPosition at = write(record, "offer", value, one -> List.of(one.partition(), one.offset()));
            if (at != null) {
                written.merge(at.partition(), at.offset(), Math::max);
            }
            pause(PAUSE_MS);
        }
    }

    private final class Member implements Step {
        private long process = history().newProcess();
        private KafkaConsumer<byte[], byte[]> consumer = join();

        private KafkaConsumer<byte[], byte[]> join() {
            KafkaConsumer<byte[], byte[]> joining =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            joining.subscribe(List.of(topic()));
            return joining;
        }

        @Override
        public void take(Random random) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            if (records.isEmpty()) {
                return;
            }
            List<List<Number>> ranges = ranges(records);
            history().invoke(process, "handle", ranges);
            if (random.nextInt(SLOW_ONE_IN) == 0) {
                pause(random.nextInt(SLOW_MIN_MS, SLOW_MAX_MS));
            }
            records.forEach(record -> handled.merge(record.partition(), record.offset(), Math::max));
            commit(ranges);
            if (random.nextInt(LEAVE_ONE_IN) == 0) {
                consumer.close();
                consumer = join();
            }
        }

        private void commit(List<List<Number>> ranges) {
            try {
                consumer.commitSync();
                history().complete(process, Type.OK, "handle", ranges);
            } catch (CommitFailedException | RebalanceInProgressException e) {
                history().complete(process, Type.FAIL, "handle", ranges, error(e));
            } catch (TimeoutException e) {
                history().complete(process, Type.INFO, "handle", ranges, error(e));
                process = history().newProcess();
            }
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    private static List<List<Number>> ranges(ConsumerRecords<byte[], byte[]> records) {
        List<List<Number>> ranges = new ArrayList<>();
        for (TopicPartition partition : records.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> own = records.records(partition);
            ranges.add(List.of(
                    partition.partition(),
                    own.get(0).offset(),
                    own.get(own.size() - 1).offset()));
        }
        return ranges;
    }
}
