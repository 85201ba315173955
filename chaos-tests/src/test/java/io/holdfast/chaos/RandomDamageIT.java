package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.holdfast.build.Seeds;
import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.environment.ProcessEnvironment;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ReplicaRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages any files of one or two nodes that are down, and starts the cluster. After damage on one node, each topic must serve all its
 * acknowledged records. After damage on two, a topic may refuse instead, if both nodes name their files. Each round begins with the same data.
 * With {@code -Dholdfast.jars=FOLDER}, the nodes are those of another version.
 */
@Tag("both-engines")
@Tag("loss")
class RandomDamageIT {
    private static final long SEED = Seeds.first();
    private static final int ROUNDS = Integer.getInteger("holdfast.rounds", 3);
    private static final String JARS = System.getProperty("holdfast.jars", "");
    private static final int BYTES = 300;
    /** It is down while the other two acknowledge the last records of one topic. */
    private static final int LAGGING = 3;
    /** Time in which two nodes elect a leader, if they can. */
    private static final Duration ELECTION = Duration.ofSeconds(5);
    /** Time in which the cluster mends what it can. If it needs longer, the round only checks less. */
    private static final Duration MENDING = Duration.ofSeconds(25);

    private static Path folder;
    private static ProcessEnvironment nodes;
    private static AcknowledgedRecords active;
    private static List<AcknowledgedRecords> topics;
    private static boolean hasFailed;

    private final ListMultimap<Integer, Path> damaged = ArrayListMultimap.create();

    @BeforeAll
    static void writeData() throws Exception {
        Random random = new Random(SEED);
        folder = Files.createTempDirectory("holdfast-test-");
        List<String> jvm = new ArrayList<>(NodeArchive.SHORT_RUN);
        jvm.addAll(JARS.isEmpty() ? NodeArchive.options() : List.of());
        nodes = ProcessEnvironment.layOut(
                folder,
                3,
                List.of(
                        "partitions.journal-size: 8MiB",
                        "partitions.hibernate-after: 1h",
                        "raft.checkpoint-interval: 1h",
                        "storage.segment-size: 64KiB",
                        "shutdown.timeout: 0s"),
                jvm,
                JARS.isEmpty() ? NodeArchive.nodeClassPath() : JARS + "/*",
                0);
        assumeTrue(
                nodes.abilities().contains(Ability.READS),
                "needs Linux and a C compiler: apt-get install gcc libc6-dev");
        nodes.cluster().start(PATIENCE);
        try (HoldfastClient client = HoldfastClient.connect(nodes.clients())) {
            AcknowledgedRecords late = new AcknowledgedRecords(client, "late", 3);
            active = new AcknowledgedRecords(client, "active", 3);
            topics = List.of(new AcknowledgedRecords(client, "idle", 3), active, late);
            topics.forEach(topic -> topic.publish(client, 10, 10_000));
            int restarted = nodes.anyNode(random); // so that one node has checkpoints and a second file of its journal
            nodes.stop(restarted);
            nodes.start(restarted);
            nodes.awaitReady(restarted, PATIENCE);
            active.publish(client, 1, 200_000);
            active.publish(client, 20, BYTES);
            for (int node : nodes.nodes()) {
                topics.forEach(topic -> topic.read(client, nodes.address(node)));
            }
            nodes.kill(LAGGING);
            late.publish(client, 30, BYTES);
        }
        nodes.kill(1);
        if (random.nextInt(3) == 0) {
            nodes.stop(2);
        }
        nodes.kill(2);
        for (int node : nodes.nodes()) {
            copy(nodes.dataDirectory(node), original(node));
        }
    }

    private static Path original(int node) {
        return folder.resolve("original-" + node);
    }

    private static void copy(Path from, Path to) throws IOException {
        LocalCluster.deleteTree(to);
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file :
                    all.filter(one -> !one.startsWith(from.resolve("native"))).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), COPY_ATTRIBUTES);
            }
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
        if (!hasFailed) {
            LocalCluster.deleteTree(folder);
        }
    }

    static IntStream rounds() {
        return IntStream.range(0, ROUNDS);
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void shouldServeAllOrRefuseAndNameTheCause(int round) throws Exception {
        Random random = new Random(new Random(SEED * 1000 + round).nextLong() * 31);
        for (int node : nodes.nodes()) {
            nodes.loseDisk(node);
            copy(original(node), nodes.dataDirectory(node));
            Files.writeString(nodes.cluster().node(node).logFile(), "");
        }
        int first = 1 + random.nextInt(2);
        List<Integer> victims =
                random.nextBoolean() ? List.of(first) : List.of(first, random.nextBoolean() ? 3 - first : LAGGING);
        boolean onlyRecords = random.nextInt(6) == 0;
        List<String> faults = new ArrayList<>();
        for (int node : victims) {
            faults.addAll(onlyRecords ? flipARecord(node, random) : damage(node, random));
        }
        System.out.println("seed " + SEED + ", round " + round + ": " + faults);

        try (HoldfastClient client = HoldfastClient.connect(nodes.clients())) {
            startWithoutTheOtherFullCopy(client, first);
            long giveUp = System.nanoTime() + MENDING.toNanos();
            for (AcknowledgedRecords topic : topics) {
                RunningCluster.await(
                        topic.topic + " to serve, or the nodes to name their damage",
                        PATIENCE,
                        () -> serves(client, topic)
                                || (victims.size() == 2
                                        && !onlyRecords
                                        && System.nanoTime() > giveUp
                                        && victims.stream().allMatch(this::namesItsDamage)));
            }
        } catch (Exception | AssertionError e) {
            hasFailed = true;
            Path kept = Files.createDirectory(folder.resolve("round-" + round));
            for (LocalNode node : nodes.cluster().nodes()) {
                Files.copy(node.logFile(), kept.resolve("node-" + node.id() + ".log"));
            }
            throw new AssertionError(
                    "-Dholdfast.seed=" + SEED + ", round " + round + ": " + faults + "; the logs are in " + kept, e);
        }
    }

    private List<String> flipARecord(int node, Random random) throws IOException {
        Path file = NodeFiles.flipInJournal(
                nodes.dataDirectory(node), active.values.get(active.values.lastKey() - random.nextInt(20)));
        damaged.put(node, file);
        return List.of("a record is flipped in " + folder.relativize(file));
    }

    /** A repair of the file system that shortens a file often costs its neighbours too. */
    private List<String> damage(int node, Random random) throws IOException {
        Path file = NodeFiles.anyFile(nodes.dataDirectory(node), random);
        RandomDamage harm = RandomDamage.values()[random.nextInt(RandomDamage.values().length)];
        List<String> faults = new ArrayList<>(List.of(apply(harm, node, file, random)));
        Path mark = file.resolveSibling("flushed");
        if ((harm == RandomDamage.SHORTENED || harm == RandomDamage.REMOVED)
                && Files.exists(mark)
                && random.nextBoolean()) {
            faults.add(apply(random.nextBoolean() ? RandomDamage.ZEROED : RandomDamage.REMOVED, node, mark, random));
        }
        return faults;
    }

    private String apply(RandomDamage harm, int node, Path file, Random random) throws IOException {
        damaged.put(node, file);
        return harm + " " + folder.relativize(file) + " at " + harm.apply(nodes, node, file, random);
    }

    /** If the victim took a short log for a whole one, it would now elect the lagging node, or lead itself. */
    private void startWithoutTheOtherFullCopy(HoldfastClient client, int victim) throws IOException {
        nodes.start(victim);
        nodes.start(LAGGING);
        checkStarts(victim);
        checkStarts(LAGGING);
        long end = System.nanoTime() + ELECTION.toNanos();
        RunningCluster.await(
                "an election",
                PATIENCE,
                () -> System.nanoTime() > end || !nodes.isRunning(victim) || hasLeader(client, victim));
        nodes.start(3 - victim);
        checkStarts(3 - victim);
    }

    private static boolean hasLeader(HoldfastClient client, int victim) {
        return Stream.of(victim, LAGGING)
                .flatMap(node -> client.cluster().describe(nodes.address(node)).replicas().stream())
                .anyMatch(
                        replica -> replica.partition().topic().equals("late") && replica.role() == ReplicaRole.LEADER);
    }

    /** Only the files that belong to the whole node may prevent its start. */
    private void checkStarts(int node) throws IOException {
        try {
            nodes.awaitServing(node, PATIENCE);
        } catch (LocalNode.StartFailure e) {
            Path data = nodes.dataDirectory(node);
            boolean isOfNode = damaged.get(node).stream()
                    .anyMatch(file -> file.startsWith(data.resolve("state"))
                            || file.getFileName().toString().startsWith("format-"));
            if (nodes.isRunning(node)
                    || !isOfNode
                    || !namesItsDamage(node)
                    || !log(node).contains("holdfast node repair")) {
                throw e;
            }
        }
    }

    /** A file that is gone has no name any more, so its folder is enough. */
    private boolean namesItsDamage(int node) {
        String log = log(node);
        return damaged.get(node).stream()
                .map(Path::getParent)
                .map(parent -> parent.endsWith("current") ? parent.getParent() : parent)
                .anyMatch(parent -> log.contains(parent.toString()));
    }

    private static String log(int node) {
        try {
            return Files.readString(nodes.cluster().node(node).logFile(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if the topic takes a write, and has less than it has acknowledged. */
    private static boolean serves(HoldfastClient client, AcknowledgedRecords topic) {
        long offset = topic.tryToPublish(client);
        if (offset < 0) {
            return false;
        }
        assertThat(offset).as("the offset of a new record in %s", topic.topic).isGreaterThan(topic.values.lastKey());
        try {
            assertThat(topic.missing(client, null))
                    .as("lost offsets of %s", topic.topic)
                    .isEmpty();
            return true;
        } catch (HoldfastException refused) {
            return false;
        }
    }
}
