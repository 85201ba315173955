package io.holdfast.chaos.workload;

import com.google.protobuf.ByteString;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.RecordPosition;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue: producers, and members of a group that accept, retry and reject records, forget them, or settle them too late. The history has
 * {@code enqueue}, {@code lease}, {@code settle} and {@code drain-dead}.
 */
public final class QueueWorkload extends Workload {
    private static final String GROUP = "workers";
    private static final int PRODUCERS = 2;
    private static final long PRODUCER_PAUSE_MS = 12;
    private static final long LEASE_MS = 2000;
    private static final int LATE_MS = 700;
    private static final int FAILURES_MAX = 3;
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(3);

    private final QueueShape shape;

    public QueueWorkload(QueueShape shape, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(shape.topic(), environment, folder, beganNanos, seed);
        this.shape = shape;
    }

    public static Maker of(QueueShape shape) {
        return (environment, folder, beganNanos, seed) ->
                new QueueWorkload(shape, environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        createTopic(shape.topic(), shape.partitions());
        make(() -> client().queueGroups()
                .create(
                        shape.topic(),
                        GROUP,
                        QueueGroupConfig.builder()
                                .lease(Duration.ofMillis(LEASE_MS))
                                .retryDelay(Duration.ofMillis(50))
                                .retryDelayMax(Duration.ofMillis(400))
                                .failuresMax(FAILURES_MAX)
                                .build()));
        fill();
    }

    /** Writes the records that exist before the first fault. All of them are acknowledged. */
    private void fill() {
        Map<Long, CompletableFuture<RecordPosition>> sent = new LinkedHashMap<>();
        Random random = new Random(shape.recordsBefore());
        try (Producer producer = client().newProducer()) {
            for (int i = 0; i < shape.recordsBefore(); i++) {
                long value = nextValue();
                sent.put(
                        value,
                        producer.send(ProducerRecord.of(
                                shape.topic(), i % shape.partitions(), null, value(value, 0, random))));
            }
        }
        long process = history().newProcess();
        sent.forEach((value, answer) -> {
            answer.join();
            history().invoke(process, "enqueue", value);
            history().complete(process, Type.OK, "enqueue", value);
        });
    }

    @Override
    public void start() {
        for (int p = 0; p < PRODUCERS; p++) {
            startClient("producer-" + p, new Putter());
        }
        for (int m = 0; m < shape.members(); m++) {
            startClient("member-" + m, new Member("member-" + m));
        }
    }

    private final class Putter extends Writer {
        @Override
        public void take(Random random) {
            long value = nextValue();
            byte[] bytes = value(value, random.nextInt(8) == 0 ? random.nextInt(LogShape.SEVERAL_PAGES) : 0, random);
            write(
                    ProducerRecord.of(shape.topic(), random.nextInt(shape.partitions()), null, bytes),
                    "enqueue",
                    value,
                    at -> value);
            pause(PRODUCER_PAUSE_MS);
        }
    }

    private final class Member implements Step {
        private final QueueLeases leases;
        private final Settlements settlements = new Settlements(environment(), shape.topic(), GROUP);
        private long process = history().newProcess();
        /** The process numbers of operations that run at the same time: one for each record of a request. */
        private final List<Long> settlers = new ArrayList<>();

        Member(String member) {
            leases = client().queueLeases(shape.topic(), GROUP, member);
        }

        @Override
        public void take(Random random) {
            pause(shape.pauseMs() - 1 - random.nextInt(shape.pauseMs()));
            history().invoke(process, "lease", null);
            List<Leased> leased;
            try {
                leased = leases.poll(shape.recordsPerLease(), Duration.ofMillis(200), null);
            } catch (HoldfastException e) {
                // Its leases are unknown, and expire.
                history().complete(process, Type.INFO, "lease", null);
                process = history().newProcess();
                pause(100);
                return;
            }
            List<List<Long>> told = new ArrayList<>();
            for (Leased one : leased) {
                told.add(List.of(value(one), lease(one), LEASE_MS));
            }
            history().complete(process, Type.OK, "lease", told);
            // Settles several records at a time in random order. The offsets between them are settled earlier, later,
            // or never.
            List<Leased> left = new ArrayList<>(leased);
            Collections.shuffle(left, random);
            while (!left.isEmpty()) {
                List<Leased> together = left.subList(0, 1 + random.nextInt(left.size()));
                settle(together, random);
                together.clear();
            }
        }

        private static long value(Leased leased) {
            return number(leased.record().value());
        }

        /** The number of a lease in the history. */
        private static long lease(Leased leased) {
            return UUID.nameUUIDFromBytes(leased.lease().toByteArray()).getMostSignificantBits();
        }

        private void settle(List<Leased> together, Random random) {
            if (random.nextInt(60) == 0) {
                pause(LEASE_MS + random.nextInt(LATE_MS)); // too late
            } else if (together.get(0).deliveryCount() > 1) {
                pause(random.nextInt(LATE_MS)); // so that who comes too late finds it in other hands
            }
            List<Settled> wishes = new ArrayList<>();
            for (Leased one : together) {
                int dice = random.nextInt(100);
                if (dice != 0) { // else forgotten
                    String wish = dice < 5 ? "dead" : dice < 15 ? "again" : "done";
                    wishes.add(new Settled(one, List.of(value(one), lease(one), wish)));
                }
            }
            if (!wishes.isEmpty()) {
                settle(wishes);
            }
        }

        private void settle(List<Settled> wishes) {
            while (settlers.size() < wishes.size()) {
                settlers.add(history().newProcess());
            }
            for (int i = 0; i < wishes.size(); i++) {
                history().invoke(settlers.get(i), "settle", wishes.get(i).told);
            }
            long began = System.nanoTime();
            List<@Nullable HoldfastException> answers =
                    settlements.settle(wishes.stream().map(Settled::settlement).toList());
            for (int i = 0; i < wishes.size(); i++) {
                HoldfastException failure = answers.get(i);
                List<Object> told = wishes.get(i).told;
                if (failure == null) {
                    history().complete(settlers.get(i), Type.OK, "settle", told);
                    succeeded(began);
                    continue;
                }
                Type result = outcome(failure);
                history().complete(settlers.get(i), result, "settle", told, error(failure));
                if (result == Type.INFO) {
                    settlers.set(i, history().newProcess());
                }
            }
        }

        @Override
        public void close() {
            settlements.close();
        }
    }

    /** A record and its settlement: value, lease and outcome, as in the history. */
    private record Settled(Leased leased, List<Object> told) {
        Settlement settlement() {
            Outcome outcome = switch (told.get(2).toString()) {
                case "dead" -> Outcome.OUTCOME_REJECT;
                case "again" -> Outcome.OUTCOME_RETRY;
                default -> Outcome.OUTCOME_ACCEPT;
            };
            return Settlement.newBuilder()
                    .setLeaseToken(ByteString.copyFrom(leased.lease().toByteArray()))
                    .setOutcome(outcome)
                    .setReason("chaos")
                    .build();
        }
    }

    /** Members continue until no record is left. Then the dead letters are read. */
    @Override
    public void readAll() {
        long deadline = System.nanoTime() + FINAL_PATIENCE.toNanos();
        try (Member last = new Member("last")) {
            while (!isEmpty() && System.nanoTime() < deadline) {
                long before = okCount();
                last.take(nothingRare());
                if (okCount() > before) {
                    deadline = System.nanoTime() + FINAL_PATIENCE.toNanos();
                }
            }
        }
        long process = history().newProcess();
        history().invoke(process, "drain-dead", null);
        List<Long> dead = new ArrayList<>();
        String deadLetters = shape.topic() + "." + GROUP + ".dlq";
        if (!client().topics().list(deadLetters).isEmpty()) {
            try (Reader reader = client().newReader(ReaderSettings.of(deadLetters))) {
                reader.forEach(record -> dead.add(number(record.value())));
            }
        }
        history().complete(process, Type.OK, "drain-dead", dead);
    }

    private boolean isEmpty() {
        try {
            for (QueueGroupDescription.Partition partition :
                    client().queueGroups().describe(shape.topic(), GROUP).partitions()) {
                if (partition.error() != null || partition.floor() != partition.end()) {
                    return false;
                }
            }
            return true;
        } catch (HoldfastException e) {
            return false;
        }
    }
}
