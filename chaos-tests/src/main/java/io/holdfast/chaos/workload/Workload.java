package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.History;
import io.holdfast.chaos.history.Rollback;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that do one kind of operation until they are stopped. Each client does one operation at a time. The history contains every
 * request and its answer.
 */
public abstract class Workload implements AutoCloseable {
    /** System property: pause of each client after each operation, in milliseconds. Default: 0. */
    public static final String REST_PROPERTY = "holdfast.chaos.rest-ms";

    static final long REST_MS = Long.getLong(REST_PROPERTY, 0);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);
    static final int REPLICAS = 3;
    private static final Duration PREPARE_PATIENCE = Duration.ofMinutes(2);
    private static final Duration FINAL_STEP_PATIENCE = Duration.ofMinutes(2);
    private static final Duration JOIN_PATIENCE = Duration.ofMinutes(3);

    private final String name;
    private final Environment environment;
    private final HoldfastClient client;
    private final History history;
    private final long seed;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong nextValue = new AtomicLong();
    private final AtomicLong okCount = new AtomicLong();
    private final List<Sample> samples = Collections.synchronizedList(new ArrayList<>());
    private volatile long restMs = REST_MS;
    private volatile boolean stopping;
    private volatile long stoppedNanos;
    private volatile @Nullable Throwable broken;

    /**
     * An operation that was acknowledged.
     *
     * @param endedNanos {@link System#nanoTime}
     */
    public record Sample(long beganNanos, long endedNanos) {}

    /** Makes a workload for a run. */
    @FunctionalInterface
    public interface Maker {
        Workload make(Environment environment, Path folder, long beganNanos, long seed) throws IOException;
    }

    /**
     * @param name also that of the topic, unless {@link #topic} says otherwise
     * @param folder for the history
     */
    Workload(String name, Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        this.name = name;
        this.environment = environment;
        this.seed = seed;
        history = new History(folder.resolve(name + ".jsonl"), beganNanos);
        client = HoldfastClient.connect(environment.clients());
    }

    public final String name() {
        return name;
    }

    public final History history() {
        return history;
    }

    final Environment environment() {
        return environment;
    }

    final HoldfastClient client() {
        return client;
    }

    /** A number that no other message of this workload has. */
    final long nextValue() {
        return nextValue.getAndIncrement();
    }

    final List<Long> nextValues(int count) {
        return Stream.generate(this::nextValue).limit(count).toList();
    }

    /** Creates the topics and groups of the workload, before there are faults. */
    public abstract void prepare();

    /** Creates a topic with as many replicas as there are nodes, at most three. */
    final void createTopic(String topic, int partitions) {
        createTopic(topic, TopicConfig.builder().partitions(partitions));
    }

    /** The same with further settings. */
    final void createTopic(String topic, TopicConfig.Builder config) {
        TopicConfig all =
                config.replicas(Math.min(REPLICAS, environment.nodes().size())).build();
        make(() -> client.topics().create(topic, all));
    }

    /** Creates something before there are faults. On a slow machine the answer can be late; then the method checks whether it exists. */
    static void make(Runnable request) {
        long deadline = System.nanoTime() + PREPARE_PATIENCE.toNanos();
        while (true) {
            try {
                request.run();
                return;
            } catch (HoldfastException e) {
                if (e.reason() == ErrorReason.TOPIC_EXISTS || e.reason() == ErrorReason.GROUP_EXISTS) {
                    return;
                }
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                pause(100);
            }
        }
    }

    /** Replaces the pause of {@link #REST_PROPERTY}. */
    public final void restAfterEachOperation(Duration pause) {
        restMs = pause.toMillis();
    }

    /** Starts its clients. */
    public abstract void start();

    /** Called after the last fault. Returns when the clients have done enough for their checker. */
    public void awaitEnough() {}

    /** The clients then end, and leave the processors to the workloads that need longer. */
    public final void endWhenEnough() {
        awaitEnough();
        beginToStop();
    }

    /** Lets messages wait in the cluster until {@link #rollBack}, if the workload can. */
    public void keepBacklog() {}

    /** Called while no node runs, if the cluster will continue from an earlier state. */
    public void rollBack(Rollback rollback) {
        history.rollBack(rollback);
    }

    /** Reads the final state after the clients have stopped. All faults are removed and all nodes are up. */
    public abstract void readAll();

    /** A topic. Scripts inject faults into the leader of its first partition. */
    public String topic() {
        return name;
    }

    /** Starts a client: a thread that repeats a step. */
    final void startClient(String clientName, Step step) {
        Random random = new Random(seed ^ clientName.hashCode());
        Thread thread = new Thread(
                () -> {
                    try (step) {
                        while (!stopping) {
                            step.take(random);
                            if (restMs > 0 && !step.isBehind()) {
                                pause(restMs);
                            }
                        }
                    } catch (RuntimeException | Error e) {
                        if (!stopping) {
                            broken = e;
                        }
                    }
                },
                name + "-" + clientName);
        threads.add(thread);
        thread.start();
    }

    /** The step that a client repeats. */
    interface Step extends AutoCloseable {
        void take(Random random);

        /** A consumer does not rest while messages wait for it. */
        default boolean isBehind() {
            return false;
        }

        @Override
        default void close() {}
    }

    /** A client that writes one record after the other. It writes the next one when the previous one is acknowledged or has failed. */
    abstract class Writer implements Step {
        private long process = history.newProcess();
        private Producer producer = newProducer();

        private Producer newProducer() {
            return client.newProducer(
                    ProducerSettings.builder().deliveryTimeout(DELIVERY_TIMEOUT).build());
        }

        final long process() {
            return process;
        }

        /**
         * Sends a record and writes the result to the history.
         *
         * @param asked value for the history when the operation starts or fails
         * @param told value for the history if the record was acknowledged
         * @return position of the record; null if it was not acknowledged
         */
        final @Nullable RecordPosition write(
                ProducerRecord record, String f, Object asked, Function<RecordPosition, Object> told) {
            history.invoke(process, f, asked);
            long began = System.nanoTime();
            try {
                RecordPosition at = producer.send(record).join();
                history.complete(process, Type.OK, f, told.apply(at));
                succeeded(began);
                return at;
            } catch (CompletionException | HoldfastException e) {
                Type outcome = outcome(e);
                history.complete(process, outcome, f, asked, error(e));
                if (outcome == Type.INFO) {
                    process = history.newProcess();
                }
                producer.close();
                producer = newProducer();
                return null;
            }
        }

        @Override
        public final void close() {
            producer.close();
        }
    }

    private void beginToStop() {
        if (!stopping) {
            stoppedNanos = System.nanoTime();
            stopping = true;
        }
    }

    /** When the clients were first told to end. */
    public final long stoppedNanos() {
        return stoppedNanos;
    }

    /** Whether the clients should end. */
    public final boolean isStopping() {
        return stopping;
    }

    /** Stops the clients and waits until they have ended. */
    public final void stop() {
        beginToStop();
        long deadline = System.nanoTime() + JOIN_PATIENCE.toNanos();
        for (Thread thread : threads) {
            try {
                thread.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
            if (thread.isAlive()) {
                throw new IllegalStateException("client " + thread.getName() + " does not come to an end");
            }
        }
        Throwable cause = broken;
        if (cause != null) {
            throw new IllegalStateException("a client of " + name + " broke", cause);
        }
    }

    /**
     * The value of a record: a number, filled up to a minimum length.
     *
     * @param bytes minimum length. The filling cannot be compressed
     */
    static byte[] value(long number, int bytes, Random random) {
        byte[] digits = Long.toString(number).getBytes(US_ASCII);
        if (bytes <= digits.length) {
            return digits;
        }
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        System.arraycopy(digits, 0, value, 0, digits.length);
        value[digits.length] = ' ';
        return value;
    }

    /** The number in a value that {@link #value} has created. */
    static long number(byte @Nullable [] bytes) {
        byte[] value = Objects.requireNonNull(bytes);
        int end = 0;
        while (end < value.length && value[end] != ' ') {
            end++;
        }
        return Long.parseLong(new String(value, 0, end, US_ASCII));
    }

    /** Records an acknowledged operation that changed something. */
    final void succeeded(long beganNanos) {
        okCount.incrementAndGet();
        samples.add(new Sample(beganNanos, System.nanoTime()));
    }

    /** Number of acknowledged operations that changed something. */
    public final long okCount() {
        return okCount.get();
    }

    /** These operations, in the order in which they ended. */
    public final List<Sample> samples() {
        synchronized (samples) {
            return List.copyOf(samples);
        }
    }

    /** The history type of a failed operation: {@code fail} or {@code info}. */
    static Type outcome(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        boolean certain = cause instanceof HoldfastException refusal && refusal.outcome() == WriteOutcome.NOT_APPLIED;
        return certain ? Type.FAIL : Type.INFO;
    }

    /** The reason of a failure, for the history. */
    static Map<String, String> error(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return Map.of("error", String.valueOf(cause.getMessage()));
    }

    /** A random number generator that never chooses a rare event. */
    static Random nothingRare() {
        return new Random() {
            private static final long serialVersionUID = 1L;

            @Override
            public int nextInt(int bound) {
                return bound - 1;
            }
        };
    }

    /**
     * Gives up without an error, because the checker reports what is missing.
     *
     * @return whether the condition became true in time
     */
    static boolean repeatUntil(BooleanSupplier isDone, Duration limit, Runnable step) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            step.run();
        }
        return true;
    }

    /** For a step after the last fault whose failure no checker would see. */
    static void repeatUntilDone(String what, BooleanSupplier attempt) {
        repeatUntilDone(what, FINAL_STEP_PATIENCE, attempt);
    }

    static void repeatUntilDone(String what, Duration limit, BooleanSupplier attempt) {
        if (!repeatUntil(attempt, limit, () -> pause(100))) {
            throw new IllegalStateException("cannot " + what + " after the last fault");
        }
    }

    static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() throws IOException {
        beginToStop();
        threads.forEach(Thread::interrupt);
        client.close();
        history.close();
    }
}
