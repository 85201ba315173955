package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.History;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the topics of {@link TransactionWorkload} with the Java client, into its history. */
final class TransactionReads {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TransactionWorkload workload;
    private final HoldfastClient client;
    private final History history;

    TransactionReads(TransactionWorkload workload) {
        this.workload = workload;
        client = workload.client();
        history = workload.history();
    }

    /** A client that follows all partitions at any replica. After a failure, it starts again as a new process. */
    Workload.Step following() {
        return new Workload.Step() {
            private long process;
            private @Nullable Reader reader;

            @Override
            public void take(Random random) {
                try {
                    if (reader == null) {
                        process = history.newProcess();
                        reader = client.newReader(ReaderSettings.builder(TransactionWorkload.TOPIC)
                                .follow(true)
                                .mode(ReadMode.any())
                                .build());
                    }
                    note(history, process, triples(available(reader)), Map.of());
                } catch (HoldfastException e) {
                    close();
                    Workload.pause(POLL.toMillis());
                }
            }

            @Override
            public void close() {
                if (reader != null) {
                    reader.close();
                    reader = null;
                }
            }
        };
    }

    /** Only the moment at which a reader has its records matters, so the invocation is written then, too. */
    static void note(History history, long process, List<List<Long>> records, Map<String, ?> more) {
        if (!records.isEmpty()) {
            history.invoke(process, "txn-read", null, more);
            history.complete(process, Type.OK, "txn-read", records, more);
        }
    }

    /** Waits until no transaction is active, and reads every replica. Returns the number of records. */
    int readFinally() {
        if (!await(this::isIdle)) {
            hangs("the coordinator");
        }
        Map<Integer, Integer> counts = new TreeMap<>();
        for (PartitionDescription route : client.topics().partitions(TransactionWorkload.TOPIC)) {
            long end = appendPlainRecord(route.partition().partition()) + 1;
            for (int node : route.replicaNodes()) {
                counts.merge(route.partition().partition(), readFinally(route, node, end), Math::max);
            }
        }
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    private int readFinally(PartitionDescription route, int node, long end) {
        String replica =
                "replica " + route.replicaNodes().indexOf(node); // the checker joins the partitions by this name
        List<ReceivedRecord> records = new ArrayList<>();
        ReaderSettings settings = ReaderSettings.builder(TransactionWorkload.TOPIC)
                .partition(route.partition().partition())
                .node(workload.environment().address(node))
                .mode(ReadMode.any())
                .until(Position.offset(end))
                .build();
        try (Reader reader = client.newReader(settings)) {
            if (!await(() -> {
                records.addAll(available(reader));
                return reader.isFinished();
            })) {
                hangs("node " + node);
            }
        }
        note(history, history.newProcess(), triples(records), Map.of("final", true, "node", replica));
        return records.size();
    }

    private boolean isIdle() {
        return client.transactions().listActive().isEmpty();
    }

    /** Readers reach this record only if no transaction hangs before it. The history has it as a transaction. Returns its offset. */
    private long appendPlainRecord(int partition) {
        long process = history.newProcess();
        long value = workload.nextValue();
        history.invoke(process, "txn-commit", List.of(value));
        try (Producer producer = client.newProducer()) {
            long offset = producer.send(ProducerRecord.of(
                            TransactionWorkload.TOPIC,
                            partition,
                            null,
                            Workload.value(value, 0, Workload.nothingRare())))
                    .join()
                    .offset();
            history.complete(process, Type.OK, "txn-commit", List.of(value));
            return offset;
        }
    }

    private void hangs(String where) {
        long process = history.newProcess();
        Map<String, Object> more = Map.of("final", true, "node", where);
        history.invoke(process, "txn-read", null, more);
        history.complete(process, Type.FAIL, "txn-read", null, more);
    }

    /** Lets a copier work until a topic has as many records as the original, and then a little more, so that it could copy too much. */
    void readCopies(String topic, int expected, Runnable copyMore) {
        await(() -> {
            copyMore.run();
            return Set.copyOf(values(topic)).size() >= expected;
        });
        copyMore.run();
        await(this::isIdle);
        long process = history.newProcess();
        history.invoke(process, "txn-copies", null);
        history.complete(process, Type.OK, "txn-copies", values(topic), Map.of("node", topic));
    }

    private List<Long> values(String topic) {
        List<Long> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> values.add(Workload.number(record.value())));
        }
        return values;
    }

    private static List<ReceivedRecord> available(Reader reader) {
        List<ReceivedRecord> records = new ArrayList<>();
        for (ReceivedRecord next = reader.poll(POLL); next != null; next = reader.poll(Duration.ZERO)) {
            records.add(next);
        }
        return records;
    }

    private static List<List<Long>> triples(List<ReceivedRecord> records) {
        return records.stream()
                .map(record -> List.of((long) record.partition(), record.offset(), Workload.number(record.value())))
                .toList();
    }

    /** Whether the condition came true in time. A failure counts as false. */
    private static boolean await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - deadline < 0) {
            try {
                if (condition.getAsBoolean()) {
                    return true;
                }
            } catch (HoldfastException e) {
                // Leaders may still change after the last fault.
            }
            Workload.pause(POLL.toMillis());
        }
        return false;
    }
}
