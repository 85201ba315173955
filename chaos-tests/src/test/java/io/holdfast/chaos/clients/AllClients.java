package io.holdfast.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.check.Checkers;
import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.chaos.clients.Driver.Role;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.History;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A client for each role in each language. The producers and the receivers share one topic. */
final class AllClients {
    static final String TOPIC = "orders";

    private static final int KEYS = 16;
    private static final int ROUND_MS = 500;
    private static final int CALL_PAUSE_MS = 20;
    private static final int BURST_RECORDS = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final HoldfastClient admin;
    private final String addresses;
    private final Path folder;
    private final Random random;
    private final Set<Role> roles;
    private final History history;
    private final List<SingleCalls> callers = new ArrayList<>();
    /** The topics to which transactions copy the records. */
    private final List<String> copies = new ArrayList<>();

    private final List<Driver> drivers = new ArrayList<>();
    private final Map<String, Driver> producers = new TreeMap<>();
    private final Map<Long, Sent> sent = new ConcurrentHashMap<>();
    private final Map<Long, String> unanswered = new ConcurrentHashMap<>();
    private final Map<String, Set<Long>> received = new ConcurrentHashMap<>();
    private final Semaphore responses = new Semaphore(0);
    private final List<String> wrongLines = new CopyOnWriteArrayList<>();

    private record Sent(String key, long process) {}

    AllClients(HoldfastClient admin, String addresses, Path folder, long seed, Set<Role> roles) throws IOException {
        this.roles = roles;
        this.admin = admin;
        this.folder = folder;
        this.addresses = addresses;
        random = new Random(seed);
        history = new History(folder.resolve("clients.jsonl"), System.nanoTime());
    }

    /** @param program empty for the Java client */
    void start(String language, List<String> program) throws IOException {
        for (Role role : roles) {
            String name = language + "-" + role.name().toLowerCase(Locale.ROOT);
            Driver.Launcher launcher = (topic, output) -> {
                Driver.Task task = new Driver.Task(role, addresses, topic, name, output);
                return program.isEmpty()
                        ? new JavaDriver(task)
                        : new ProcessDriver(program, task, folder.resolve(name + ".log"));
            };
            if (role == Role.PREPARE || role == Role.REQUEST || role == Role.SETTLE) {
                callers.add(new SingleCalls(admin, role, name, addresses, launcher));
            } else {
                start(role, name, launcher);
            }
        }
    }

    private void start(Role role, String name, Driver.Launcher launcher) throws IOException {
        Consumer<String> output = line -> printed(name, role, line);
        if (role != Role.PRODUCE) {
            received.put(name, ConcurrentHashMap.newKeySet());
        }
        if (role == Role.WORK) {
            createQueueGroup(admin, TOPIC, name);
        } else if (role == Role.TRANSFER) {
            createTopic(admin, name);
            copies.add(name);
            drivers.add(new JavaDriver(new Driver.Task(Role.READ, addresses, name, "", output)));
        }
        Driver driver = launcher.start(TOPIC, output);
        drivers.add(driver);
        if (role == Role.PRODUCE) {
            producers.put(name, driver);
        }
    }

    static void createTopic(HoldfastClient admin, String name) {
        admin.topics().create(name, 1, admin.cluster().describe().nodes().size());
    }

    static void createQueueGroup(HoldfastClient admin, String topic, String name) {
        admin.queueGroups()
                .create(
                        topic,
                        name,
                        QueueGroupConfig.builder()
                                .lease(Duration.ofSeconds(10))
                                .failuresMax(1000)
                                .build());
    }

    private void printed(String name, Role role, String line) {
        String[] words = line.split(" ", -1);
        long value = Long.parseLong(words[1]);
        Sent record = sent.get(value);
        if (record == null || !words[0].equals(role == Role.PRODUCE ? "stored" : record.key)) {
            wrongLines.add(name + ": " + line);
        } else if (role == Role.PRODUCE) {
            history.complete(record.process, Event.Type.OK, KeyOrderChecker.PRODUCE, List.of(record.key, value));
            unanswered.remove(value);
            responses.release();
        } else {
            String f = switch (role) {
                case READ, SUBSCRIBE, TRANSFER -> KeyOrderChecker.FOLLOW;
                case CONSUME -> KeyOrderChecker.CONSUME;
                default -> KeyOrderChecker.WORK;
            };
            history.observe(f, List.of(name, List.of(value)));
            received.get(name).add(value);
        }
    }

    /** Sends until the step is done, and then until every client has handled a record that was sent after it, and all earlier ones. */
    void sendThrough(String step, Future<?> done) throws Exception {
        history.fault(step, null);
        while (!done.isDone()) {
            sendRound();
        }
        done.get();
        sendRound();
        awaitHandled(step, true);
        for (SingleCalls caller : callers) {
            // The first result can be from before the step.
            long count = caller.completed() + 2;
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (caller.completed() < count) {
                assertThat(deadline - System.nanoTime())
                        .as("time for %s after '%s'", caller.name(), step)
                        .isPositive();
                call();
                Thread.sleep(CALL_PAUSE_MS);
            }
        }
    }

    private void sendRound() throws IOException, InterruptedException {
        checkRun();
        send(1);
        Thread.sleep(ROUND_MS);
    }

    /** Returns when the first producer has a response, so that a fault meets the requests of the others. Any thread. */
    void sendBurst() throws IOException, InterruptedException {
        responses.drainPermits();
        send(BURST_RECORDS);
        assertThat(responses.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("a response")
                .isTrue();
    }

    private synchronized void call() throws IOException {
        for (SingleCalls caller : callers) {
            caller.call();
        }
    }

    private synchronized void send(int records) throws IOException {
        call();
        for (Map.Entry<String, Driver> producer : producers.entrySet()) {
            for (int i = 0; i < records; i++) {
                long value = sent.size();
                Sent record = new Sent(producer.getKey() + "-" + random.nextInt(KEYS), history.newProcess());
                sent.put(value, record);
                unanswered.put(value, producer.getKey());
                history.invoke(record.process, KeyOrderChecker.PRODUCE, List.of(record.key, value));
                producer.getValue().send(record.key, value);
            }
        }
    }

    private void checkRun() {
        drivers.forEach(Driver::checkRuns);
        assertThat(wrongLines).isEmpty();
    }

    private void awaitHandled(String step, boolean keepsSending) throws IOException, InterruptedException {
        long count = sent.size();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!firstMissing(count).isEmpty() && System.nanoTime() - deadline < 0) {
            if (keepsSending) {
                sendRound();
            } else {
                checkRun();
                Thread.sleep(ROUND_MS);
            }
        }
        assertThat(firstMissing(count))
                .as("clients that lack one of %d values after '%s'", count, step)
                .isEmpty();
    }

    private Map<String, Long> firstMissing(long count) {
        Map<String, Long> missing = new TreeMap<>();
        unanswered.forEach((value, name) -> missing.merge(name, value, Math::min));
        missing.values().removeIf(value -> value >= count);
        received.forEach((name, got) -> LongStream.range(0, count)
                .filter(value -> !got.contains(value))
                .findFirst()
                .ifPresent(value -> missing.put(name, value)));
        return missing;
    }

    /** Closes the clients, reads the topic, and checks the history. */
    void finish() throws Exception {
        awaitHandled("the last record", false);
        for (SingleCalls caller : callers) {
            caller.finish(PATIENCE);
        }
        for (Driver driver : drivers) {
            driver.finish();
        }
        List<Long> stored = stored(admin, TOPIC);
        history.observe(KeyOrderChecker.STORED, List.of("final-reader", stored));
        history.close();

        assertThat(Checkers.check(history.file()).get(0).examples()).isEmpty();
        assertThat(wrongLines).isEmpty();
        assertThat(stored).hasSize(sent.size());
        copies.forEach(topic ->
                assertThat(stored(admin, topic)).as(topic).hasSameSizeAs(stored).doesNotHaveDuplicates());
    }

    static List<Long> stored(HoldfastClient admin, String topic) {
        List<Long> stored = new ArrayList<>();
        try (Reader reader = admin.newReader(ReaderSettings.of(topic))) {
            while (!reader.isFinished()) {
                ReceivedRecord record = reader.poll(Duration.ofMillis(ROUND_MS));
                if (record != null) {
                    stored.add(Long.valueOf(new String(record.value(), UTF_8)));
                }
            }
        }
        return stored;
    }
}
