package io.holdfast.chaos.workload;

import io.holdfast.chaos.check.DecisionChecker;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Producers prepare a record, decide in a common database, and then commit the record or roll it back. All but one die from time to
 * time, before or after the decision. For {@link DecisionChecker}. The cluster must not go back to an earlier state.
 */
public final class PreparedWorkload extends Workload {
    private static final int PARTITIONS = 2;
    private static final int MORTAL_PRODUCERS = 2;
    private static final int SENDS_PER_LIFE = 30;
    private static final int DEATHS_MIN = 10;
    private static final int PAUSE_MS_MAX = 100;

    /** RocketMQ's producers register every 30 s, and the cluster repeats a question after as long. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final PreparingProducer.Library library;
    private final Map<Long, Boolean> database = new ConcurrentHashMap<>();
    private final AtomicInteger deaths = new AtomicInteger();
    private final PreparingProducer survivor;

    private PreparedWorkload(
            String name,
            PreparingProducer.Library library,
            Environment environment,
            Path folder,
            long beganNanos,
            long seed)
            throws IOException {
        super(name, environment, folder, beganNanos, seed);
        this.library = library;
        survivor = startProducer();
    }

    public static Workload ofJavaClient(Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        return new PreparedWorkload("prepared", JavaPreparingProducer::new, environment, folder, beganNanos, seed);
    }

    public static Workload ofRocketMq(Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        return new PreparedWorkload(
                "rocketmq-half", RocketMqPreparingProducer::new, environment, folder, beganNanos, seed);
    }

    /** A question aborts a transaction that is still open. */
    private PreparingProducer startProducer() {
        return library.start(environment(), topic(), value -> decide(value, false));
    }

    /** Returns the first decision about the value. */
    private boolean decide(long value, boolean commits) {
        return database.computeIfAbsent(value, absent -> {
            history().observe(DecisionChecker.DECIDE, List.of(value, commits));
            return commits;
        });
    }

    @Override
    public void prepare() {
        createTopic(topic(), PARTITIONS);
    }

    @Override
    public void start() {
        startClient("survivor", random -> send(survivor, false, random));
        for (int i = 0; i < MORTAL_PRODUCERS; i++) {
            startClient("mortal-" + i, random -> {
                try (PreparingProducer producer = startProducer()) {
                    for (int left = random.nextInt(2 * SENDS_PER_LIFE); left >= 0 && !isStopping(); left--) {
                        send(producer, left == 0, random);
                    }
                } catch (HoldfastException e) {
                    pause(PAUSE_MS_MAX); // no node has accepted the new producer
                }
            });
        }
    }

    private void send(PreparingProducer producer, boolean dies, Random random) {
        pause(random.nextInt(PAUSE_MS_MAX));
        long value = nextValue();
        long process = history().newProcess();
        long began = System.nanoTime();
        AtomicBoolean isPrepared = new AtomicBoolean();
        history().invoke(process, DecisionChecker.SEND, value);
        try {
            producer.send(value, () -> {
                isPrepared.set(true);
                history().complete(process, Type.OK, DecisionChecker.SEND, value);
                succeeded(began);
                return transact(value, dies, random);
            });
        } catch (Exception e) {
            if (!isPrepared.get()) { // otherwise the cluster must ask for the decision
                history().complete(process, Type.INFO, DecisionChecker.SEND, value, error(e));
            }
        }
    }

    private Optional<Boolean> transact(long value, boolean dies, Random random) {
        if (!dies) {
            return Optional.of(decide(value, random.nextInt(4) > 0));
        }
        if (deaths.incrementAndGet() % 2 == 0) {
            decide(value, true);
        }
        return Optional.empty();
    }

    @Override
    public void awaitEnough() {
        repeatUntilDone("let " + DEATHS_MIN + " producers die", () -> deaths.get() >= DEATHS_MIN);
    }

    @Override
    public void readAll() {
        repeatUntil(this::isDecided, PATIENCE, () -> pause(5 * PAUSE_MS_MAX));
        long undecided = undecided();
        List<Long> values = new ArrayList<>();
        try (Reader reader = client().newReader(ReaderSettings.of(topic()))) {
            reader.forEach(record -> values.add(number(record.value())));
        }
        history().observe(DecisionChecker.STORED, List.of(values, undecided));
    }

    private boolean isDecided() {
        try {
            return undecided() == 0;
        } catch (HoldfastException e) {
            return false;
        }
    }

    private long undecided() {
        return client().schedules().list(topic(), "", 1).totalRecords();
    }

    @Override
    public void close() throws IOException {
        super.close();
        survivor.close();
    }
}
