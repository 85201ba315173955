package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.environment.FaultyBucket;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A log: idempotent producers, a reader at each replica, and one at the leader. The history has {@code send}, {@code poll} and {@code
 * assign}. A key is a partition.
 */
public final class LogWorkload extends Workload {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int RECORDS_PER_POLL = 200;
    /** Leaders apply the retention of topics once a second. */
    private static final long TRIMMING_ENDS_MS = 5_000;

    private final LogShape shape;

    public LogWorkload(LogShape shape, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(shape.topic(), environment, folder, beganNanos, seed);
        this.shape = shape;
    }

    public static Maker of(LogShape shape) {
        return (environment, folder, beganNanos, seed) -> new LogWorkload(shape, environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        if (shape.localBytes() > 0) {
            make(() -> environment()
                    .bucket()
                    .ifPresentOrElse(
                            bucket -> client().tier()
                                    .set(FaultyBucket.PLACE, bucket.endpoint().toString()),
                            () -> client().tier()
                                    .set(environment().sharedFolder().toString(), "")));
        }
        createTopic(shape.topic(), shape.config());
        fill();
    }

    @Override
    public void start() {
        for (int s = 0; s < shape.senders(); s++) {
            startClient("sender-" + s, new Sender());
        }
        for (int node : environment().nodes()) {
            startClient(
                    "poller-" + node,
                    new Poller(
                            node % shape.partitions(), "n" + node, environment().address(node)));
        }
        startClient("poller-leader", new Poller(0, "leader", null));
        if (shape.localBytes() > 0) {
            startClient("poller-slow", new SlowPoller());
        }
    }

    /** Writes the records that exist before the first fault. All of them are acknowledged. */
    private void fill() {
        Random random = new Random(shape.recordsBefore());
        Map<Long, CompletableFuture<RecordPosition>> sent = new LinkedHashMap<>();
        long process = history().newProcess();
        try (Producer producer = client().newProducer()) {
            for (int i = 0; i < shape.recordsBefore() * shape.partitions(); i++) {
                long value = nextValue();
                byte[] bytes = value(value, shape.largeBytes(), random);
                sent.put(value, producer.send(ProducerRecord.of(shape.topic(), i % shape.partitions(), null, bytes)));
            }
        }
        sent.forEach((value, answer) -> {
            RecordPosition at = answer.join();
            history().invoke(process, "send", List.of(List.of("send", at.partition(), value)));
            history()
                    .complete(
                            process,
                            Type.OK,
                            "send",
                            List.of(List.of("send", at.partition(), List.of(at.offset(), value))));
        });
    }

    private final class Sender extends Writer {
        @Override
        public void take(Random random) {
            int key = random.nextInt(shape.partitions());
            long value = nextValue();
            int bytes = random.nextInt(shape.largeOneIn()) == 0 ? random.nextInt(shape.largeBytes()) : 0;
            write(
                    ProducerRecord.of(shape.topic(), key, null, value(value, bytes, random)),
                    "send",
                    List.of(List.of("send", key, value)),
                    at -> List.of(List.of("send", key, List.of(at.offset(), value))));
            pause(shape.pauseMs());
        }
    }

    /** Follows a partition. After a failure it continues at the same offset, or sometimes at the start of the next partition. */
    private class Poller implements Step {
        private final String node;
        private final @Nullable String address;
        private final long process = history().newProcess();
        private int key;
        private long next;
        private @Nullable Reader reader;

        /** @param address node to read from; null for the leader */
        Poller(int key, String node, @Nullable String address) {
            this.key = key;
            this.node = node;
            this.address = address;
            assign();
        }

        private void assign() {
            history().invoke(process, "assign", List.of(key));
            history().complete(process, Type.OK, "assign", List.of(key));
        }

        @Override
        public void take(Random random) {
            Reader from = reader;
            if (from == null) {
                try {
                    from = open();
                } catch (HoldfastException e) { // the cluster is down
                    pause(100);
                    return;
                }
                reader = from;
            }
            history().invoke(process, "poll", List.of(List.of("poll")));
            List<List<Long>> records = new ArrayList<>();
            try {
                ReceivedRecord record = from.poll(POLL);
                while (record != null) {
                    records.add(List.of(record.offset(), number(record.value())));
                    next = record.offset() + 1;
                    record = records.size() < recordsPerPoll() ? from.poll(Duration.ZERO) : null;
                }
                complete(Type.OK, records);
            } catch (HoldfastException e) {
                complete(records.isEmpty() ? Type.FAIL : Type.OK, records);
                from.close();
                reader = null;
                pause(100);
                if (random.nextInt(3) == 0) {
                    key = (key + 1) % shape.partitions();
                    next = 0;
                    assign();
                }
            }
        }

        int recordsPerPoll() {
            return RECORDS_PER_POLL;
        }

        ReaderSettings.Builder settings() {
            return ReaderSettings.builder(shape.topic());
        }

        private Reader open() {
            ReaderSettings settings = settings()
                    .partition(key)
                    .from(next == 0 ? Position.earliest() : Position.offset(next))
                    .follow(true)
                    .mode(address == null ? ReadMode.leader() : ReadMode.any())
                    .node(address)
                    .build();
            return client().newReader(settings);
        }

        private void complete(Type type, List<List<Long>> records) {
            Map<String, ?> polled = records.isEmpty() ? Map.of() : Map.of(Integer.toString(key), records);
            history().complete(process, type, "poll", List.of(List.of("poll", polled)), Map.of("node", node));
        }

        @Override
        public void close() {
            if (reader != null) {
                reader.close();
            }
        }
    }

    /** Falls behind the senders, so that its records are in the tier. */
    private final class SlowPoller extends Poller {
        SlowPoller() {
            super(0, "slow", null);
        }

        @Override
        int recordsPerPoll() {
            return 5;
        }

        @Override
        ReaderSettings.Builder settings() {
            return super.settings().bytesAheadMax(64 << 10);
        }

        @Override
        public void take(Random random) {
            super.take(random);
            pause(random.nextInt(2_000));
        }
    }

    @Override
    public void readAll() {
        stopTrimming();
        new ReplicaReads(this).readAll();
    }

    /** Stops the retention, so that all replicas are read from the same offset. */
    private void stopTrimming() {
        if (shape.retainBytes() > 0) {
            client().topics().update(shape.topic(), config -> config.retainBytes(0));
            pause(TRIMMING_ENDS_MS);
        }
    }
}
