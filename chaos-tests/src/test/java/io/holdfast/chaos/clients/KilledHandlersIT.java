package io.holdfast.chaos.clients;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.build.Seeds;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueuedPage;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.HoldfastExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills the consumer and the worker of each client with SIGKILL, while their handlers send results without a flush. The inputs arrive
 * faster than the topic of the results takes them, and at last it takes none. Each acknowledged input must have its result.
 */
@Tag("loss")
class KilledHandlersIT {
    private static final long[] SEEDS = Seeds.many(1);
    private static final int RESULTS_PER_SECOND = 200;
    private static final int INPUTS_MAX = 1200;
    private static final int INPUTS_AT_ONCE = 40;
    private static final int PAUSE_MS = 50;
    /** Five of these exceed the interval in which the clients commit. */
    private static final int HELD_PAUSE_MS = 300;

    @RegisterExtension
    static final HoldfastExtension NODE = new HoldfastExtension();

    @TempDir
    static Path folder;

    private static Map<String, List<String>> programs;

    private final HoldfastClient admin = NODE.client();

    @BeforeAll
    static void build() throws Exception {
        Packages.assumePrograms();
        Packages packages = Packages.ofCheckout(folder);
        packages.buildGoDriver();
        programs = new HashMap<>(packages.drivers());
        List<String> jvm = new ArrayList<>(NodeArchive.SHORT_RUN);
        jvm.addAll(NodeArchive.options());
        jvm.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        jvm.addAll(List.of("-cp", NodeArchive.classPath(), JavaRelay.class.getName()));
        programs.put("java", jvm);
    }

    @ParameterizedTest
    @CsvSource({
        "java,relay-records", "java,relay-jobs", "python,relay-records", "python,relay-jobs",
        "node,relay-records", "node,relay-jobs", "go,relay-records", "go,relay-jobs"
    })
    void shouldHaveTheResultOfEachAcknowledgedInput(String language, String role) throws Exception {
        for (long seed : SEEDS) {
            String name = language + "-" + role + "-" + seed;
            Run run = new Run(name + "-inputs", name, role.equals("relay-jobs"));
            create(run);

            feedAndKill(run, start(language, role, run), new Random(name.hashCode()));

            Set<Long> acknowledged = acknowledged(run);
            assertThat(acknowledged).as("the acknowledged inputs").hasSizeGreaterThan(1);
            acknowledged.removeAll(Set.copyOf(AllClients.stored(admin, run.results)));
            assertThat(acknowledged)
                    .as("acknowledged inputs without a result, with -Dholdfast.seed=%d", seed)
                    .isEmpty();
        }
    }

    /** The group has the name of the results. The value of an input is its offset. */
    private record Run(String inputs, String results, boolean isQueue) {
        Path log() {
            return folder.resolve(results + ".log");
        }
    }

    private void create(Run run) {
        AllClients.createTopic(admin, run.inputs);
        admin.topics()
                .create(
                        run.results,
                        TopicConfig.builder()
                                .publishBytesPerSecond(RESULTS_PER_SECOND * JavaRelay.KEY_BYTES)
                                .build());
        if (run.isQueue) {
            AllClients.createQueueGroup(admin, run.inputs, run.results);
        } else {
            admin.consumerGroups()
                    .create(run.results, ConsumerGroupConfig.builder().build());
        }
    }

    private Process start(String language, String role, Run run) throws IOException {
        List<String> command = new ArrayList<>(programs.get(language));
        command.addAll(List.of(role, NODE.address(), run.inputs, run.results));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(run.log().toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("XDG_CONFIG_HOME", folder.resolve("config").toString());
        return builder.start();
    }

    private void feedAndKill(Run run, Process relay, Random random) throws InterruptedException {
        int target = 100 + random.nextInt(300);
        try (Producer producer = admin.newProducer()) {
            long count = feed(producer, run, 0, 1);
            awaitAcknowledged(run, relay, 1);
            while (count < INPUTS_MAX && acknowledged(run).size() < target) {
                count = feed(producer, run, count, INPUTS_AT_ONCE);
                Thread.sleep(PAUSE_MS);
            }
            awaitAcknowledged(run, relay, target);
            holdResults(run);
            for (int rounds = 5 + random.nextInt(5); rounds > 0; rounds--) {
                count = feed(producer, run, count, INPUTS_AT_ONCE);
                Thread.sleep(HELD_PAUSE_MS);
            }
        } finally {
            relay.destroyForcibly().waitFor();
        }
    }

    /** Uses up the rate of the results for minutes. Otherwise those that are on their way at the kill would still arrive. */
    private void holdResults(Run run) {
        admin.topics().update(run.results, config -> config.publishBytesPerSecond(JavaRelay.KEY_BYTES));
        ProducerSettings impatient = ProducerSettings.builder()
                .deliveryTimeout(Duration.ofSeconds(1))
                .build();
        ProducerRecord large =
                ProducerRecord.of(run.results, new byte[500 * JavaRelay.KEY_BYTES], "-1".getBytes(UTF_8));
        try (Producer producer = admin.newProducer(impatient)) {
            RunningCluster.await(
                    "a refused result",
                    PATIENCE,
                    () -> producer.send(large)
                            .handle((position, failure) -> failure != null)
                            .join());
        }
    }

    private static long feed(Producer producer, Run run, long first, int count) {
        for (long value = first; value < first + count; value++) {
            producer.send(
                    ProducerRecord.of(run.inputs, null, Long.toString(value).getBytes(UTF_8)));
        }
        producer.flush();
        return first + count;
    }

    private void awaitAcknowledged(Run run, Process relay, int count) {
        RunningCluster.await(
                count + " acknowledged inputs",
                PATIENCE,
                () -> !relay.isAlive() || acknowledged(run).size() >= count);
        assertThat(relay.isAlive())
                .as(() -> "whether the client runs: " + contentOf(run.log().toFile(), UTF_8))
                .isTrue();
    }

    private Set<Long> acknowledged(Run run) {
        if (!run.isQueue) {
            return offsetsBefore(admin.consumerGroups().describe(run.results).partitions().stream()
                    .mapToLong(partition -> Objects.requireNonNullElse(partition.committed(), 0L))
                    .sum());
        }
        Set<Long> offsets = offsetsBefore(admin.queueGroups()
                .describe(run.inputs, run.results)
                .partitions()
                .getFirst()
                .next());
        String next = "";
        do {
            QueuedPage unsettled = admin.queueGroups().peek(run.inputs, run.results, PeekSettings.all(), next);
            unsettled.records().forEach(record -> offsets.remove(record.place().offset()));
            next = unsettled.nextPage();
        } while (!next.isEmpty());
        return offsets;
    }

    private static Set<Long> offsetsBefore(long end) {
        return new TreeSet<>(LongStream.range(0, end).boxed().toList());
    }
}
