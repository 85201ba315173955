package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Processes of {@code holdfast consume} that are members of a group. They end when they are killed or their output is closed. Records that
 * they have accepted or committed are not delivered again, so these records must have been printed. The history has {@code enqueue}, and
 * one {@code drain} of all printed records.
 */
public final class PrintedWorkload extends Workload {
    private static final int PARTITIONS = 2;
    private static final long PRODUCER_PAUSE_MS = 4;
    private static final long GONE_MS = 6_000;
    private static final int FAILURES_MAX = 1_000;
    private static final int READ_BYTES_MAX = 4_000;
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(4);

    private final Kind kind;
    private final Path folder;
    private final AtomicInteger nextFile = new AtomicInteger();
    private final Set<Long> printed = Collections.synchronizedSet(new TreeSet<>());

    /** The kind of group. */
    public enum Kind {
        QUEUE("printed-by-queue-group", "--queue"),
        STREAM("printed-by-consumer-group", "--group");

        /** Name of the topic, the group and the history. */
        private final String topic;

        private final String option;

        Kind(String topic, String option) {
            this.topic = topic;
            this.option = option;
        }
    }

    private PrintedWorkload(Kind kind, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(kind.topic, environment, folder, beganNanos, seed);
        this.kind = kind;
        this.folder = Files.createDirectories(folder.resolve(kind.topic));
    }

    public static Maker of(Kind kind) {
        return (environment, folder, beganNanos, seed) ->
                new PrintedWorkload(kind, environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        createTopic(kind.topic, PARTITIONS);
        if (kind == Kind.QUEUE) {
            make(() -> client().queueGroups()
                    .create(
                            kind.topic,
                            kind.topic,
                            QueueGroupConfig.builder()
                                    .lease(Duration.ofMillis(GONE_MS))
                                    .failuresMax(FAILURES_MAX)
                                    .retryDelay(Duration.ofMillis(50))
                                    .retryDelayMax(Duration.ofMillis(50))
                                    .build()));
        } else {
            make(() -> client().consumerGroups()
                    .create(
                            kind.topic,
                            ConsumerGroupConfig.builder()
                                    .sessionTimeout(Duration.ofMillis(GONE_MS))
                                    .build()));
        }
    }

    @Override
    public void start() {
        startClient("producer", new Putter());
        startClient("process", this::runAndEnd);
    }

    private final class Putter extends Writer {
        @Override
        public void take(Random random) {
            long number = nextValue();
            ProducerRecord record =
                    ProducerRecord.of(kind.topic, random.nextInt(PARTITIONS), null, value(number, 0, random));
            write(record, "enqueue", number, at -> number);
            pause(PRODUCER_PAUSE_MS);
        }
    }

    private List<String> arguments(String... more) {
        String addresses = String.join(
                ",", environment().nodes().stream().map(environment()::address).toList());
        List<String> all = new ArrayList<>(List.of(kind.topic, kind.option, kind.topic, "--address", addresses));
        all.addAll(List.of(more));
        return all;
    }

    /**
     * Starts a process, waits some seconds while it prints, and ends it. Its start has no time limit, because it takes tens of seconds while
     * the workloads fill a small machine.
     */
    private void runAndEnd(Random random) {
        Path file = folder.resolve("printed-" + nextFile.incrementAndGet());
        // A short run has few processes, and those with a pipe may print nothing.
        int way = random.nextInt(printed.isEmpty() ? 2 : 4);
        try (ConsumeProcess process = way < 2
                ? ConsumeProcess.toFile(file, arguments("--follow"))
                : ConsumeProcess.toPipe(file, arguments("--follow"))) {
            switch (way) {
                case 0, 1 -> { // killed when this is over
                    process.awaitOutput(this::isStopping);
                    pause(random.nextInt(3_000));
                }
                case 2 -> {
                    process.readSome(random.nextInt(READ_BYTES_MAX), this::isStopping);
                    process.awaitEnd(this::isStopping);
                }
                default -> {
                    process.readNothing();
                    process.awaitEnd(this::isStopping);
                }
            }
            process.close();
            printed.addAll(process.printed());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One more process prints the remaining records. */
    @Override
    public void readAll() {
        boolean printedUnderFaults = !printed.isEmpty();
        long deadline = System.nanoTime() + FINAL_PATIENCE.toNanos();
        while (!isEmpty() && System.nanoTime() < deadline) {
            Path file = folder.resolve("printed-" + nextFile.incrementAndGet());
            try (ConsumeProcess last = ConsumeProcess.toFile(file, arguments())) {
                last.awaitEnd(FINAL_PATIENCE.toMillis());
                if (printed.addAll(last.printed())) {
                    deadline = System.nanoTime() + FINAL_PATIENCE.toNanos();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        long process = history().newProcess();
        history().invoke(process, "drain", null);
        history().complete(process, Type.OK, "drain", List.copyOf(printed));
        if (!printedUnderFaults) { // only now: without the drain, the checker would report all records as lost
            throw new IllegalStateException("no result: no process of " + kind.topic + " printed during the faults");
        }
    }

    private boolean isEmpty() {
        try {
            return kind == Kind.QUEUE
                    ? client().queueGroups().describe(kind.topic, kind.topic).partitions().stream()
                            .allMatch(partition -> partition.error() == null && partition.floor() == partition.end())
                    : client().consumerGroups().describe(kind.topic).partitions().stream()
                                    .filter(partition -> partition.committed() != null && partition.lag() == 0)
                                    .count()
                            == PARTITIONS;
        } catch (HoldfastException e) {
            return false;
        }
    }
}
