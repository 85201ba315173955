package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.environment.FaultyBucket;
import io.holdfast.chaos.environment.Wire;
import io.holdfast.chaos.workload.HeldDelivery;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.Engine;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeState;
import io.holdfast.client.ReplicaTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A running scenario: the operations that its script can use. Each fault is written to the histories and the report. It ends when the
 * opposite operation is called, and at the latest at the end of the script. One thread.
 */
public final class Run {
    private static final Duration READY_PATIENCE = Duration.ofMinutes(3);
    private static final long NEARLY_FULL_BYTES = 6 << 20;

    /** Enough for elections on a slow machine, and far less than a lease. */
    private static final Duration RETURN_PATIENCE = Duration.ofSeconds(10);

    private final Environment environment;
    private final ClusterView cluster;
    private final List<Workload> workloads;
    private final Random random;
    private final FaultLog log;
    private final Operator operator;
    private final Duration length;
    private final Path folder;
    private long endNanos;
    private final Set<Integer> down = new TreeSet<>();
    private final Set<Integer> paused = new TreeSet<>();
    private final Set<Integer> gone = new TreeSet<>();
    private final Set<Integer> toldToFail = new HashSet<>();
    private final Set<List<Integer>> cuts = new HashSet<>();
    private final Set<Integer> bent = new TreeSet<>();
    private final Set<Integer> hung = new TreeSet<>();
    private final Set<Integer> filled = new TreeSet<>();
    private final Set<Integer> rewired = new TreeSet<>();

    /**
     * A fault of the cluster.
     *
     * @param node number of the affected node; 0 if it does not affect a single node
     * @param fromNanos time since the start of the run
     * @param untilNanos the same as {@code fromNanos} if the fault has no duration
     */
    public record Fault(int node, String what, long fromNanos, long untilNanos) {}

    Run(
            Environment environment,
            HoldfastClient client,
            List<Workload> workloads,
            long seed,
            FaultLog log,
            Duration length,
            Path folder) {
        this.environment = environment;
        this.cluster = new ClusterView(environment, client);
        this.workloads = workloads;
        this.random = new Random(seed);
        this.log = log;
        this.operator = new Operator(environment, log, folder);
        this.length = length;
        this.folder = folder;
    }

    /** Starts the time for faults. The workloads run. */
    void begin() {
        endNanos = System.nanoTime() + length.toNanos();
    }

    /** Whether there is time for more faults. */
    public boolean goesOn() {
        return System.nanoTime() < endNanos;
    }

    public Random random() {
        return random;
    }

    UsageMeter usageMeter(int node) throws IOException {
        return new UsageMeter(environment, cluster, node, folder);
    }

    Operator operator() {
        return operator;
    }

    /** Runs a step of all workloads at the same time. */
    void forAllWorkloads(Consumer<Workload> step) {
        List<String> problems = new ArrayList<>();
        Runner.atOnce(workloads, step, problems);
        if (!problems.isEmpty()) {
            throw new IllegalStateException(String.join("; ", problems));
        }
    }

    /** Whether the environment supports this kind of fault. */
    boolean can(Ability ability) {
        return environment.abilities().contains(ability);
    }

    public List<Integer> nodes() {
        return environment.nodes().stream().filter(node -> !gone.contains(node)).toList();
    }

    /** All nodes except one. */
    public List<Integer> others(int node) {
        return nodes().stream().filter(other -> other != node).toList();
    }

    public int anyNode() {
        return nodes().get(random.nextInt(nodes().size()));
    }

    /** Nodes in a random order. */
    public List<Integer> shuffled() {
        List<Integer> all = new ArrayList<>(nodes());
        Collections.shuffle(all, random);
        return all;
    }

    /** The leader of a random partition of the workloads' topics. Waits until there is one. */
    public int leader() {
        return leader(workloads.get(random.nextInt(workloads.size())).topic());
    }

    /** The leader of the first partition of a topic. Waits until there is one. */
    public int leader(String topic) {
        return cluster.leader(topic, this::isUp);
    }

    public int metadataLeader() {
        return cluster.metadataLeader(this::isUp);
    }

    /** Waits until a node leads a partition. */
    void awaitLeaderOfAny(int node) {
        cluster.awaitLeaderOfAny(node);
    }

    private boolean isUp(int node) {
        return node != 0 && !down.contains(node) && !paused.contains(node);
    }

    /** Waits for a random time between these two, in seconds. */
    public void calm(double fromSeconds, double toSeconds) throws InterruptedException {
        Thread.sleep((long) (1000 * (fromSeconds + random.nextDouble() * (toSeconds - fromSeconds))));
    }

    /** Waits until each workload has completed this many operations. */
    public void awaitProgress(int operations) {
        Map<Workload, Long> targets = new LinkedHashMap<>();
        workloads.forEach(workload -> targets.put(workload, workload.okCount() + operations));
        targets.forEach((workload, target) -> ClusterView.await(
                "progress of " + workload.name(), READY_PATIENCE, () -> workload.okCount() >= target));
    }

    public void kill(int node) throws IOException {
        environment.kill(node);
        down.add(node);
        log.begin(node, "down", "kill");
    }

    /** Kills a node while its AMQP consumer holds a message. Fails unless a consumer on the other node gets it soon. */
    void killHolder(int node, int other) throws Exception {
        try (HeldDelivery held = new HeldDelivery(environment, node, other)) {
            kill(node);
            log.note(
                    other,
                    "returned-after-ms",
                    held.awaitReturn(RETURN_PATIENCE).toMillis());
        }
    }

    public void kill(Collection<Integer> several) throws IOException {
        for (int node : several) {
            kill(node);
        }
    }

    /** Stops a node with SIGTERM, and waits until its process ends. */
    public void stop(int node) throws IOException {
        log.begin(node, "down", "stop");
        environment.stop(node);
        down.add(node);
    }

    /** Starts a node if it is down, and waits until it serves. */
    public void start(int node) throws IOException {
        startAll(List.of(node));
    }

    /** Starts nodes at the same time, and waits until they serve. */
    public void startAll(Collection<Integer> several) throws IOException {
        for (int node : several) {
            startIfDown(node);
        }
        for (int node : several) {
            environment.awaitServing(node, READY_PATIENCE);
            down.remove(node);
            toldToFail.remove(node);
            log.end(node, "down", "start");
        }
    }

    /** Starts nodes at the same time, and waits until they are ready. */
    void startAndAwaitReady(List<Integer> several) throws IOException {
        startAll(several);
        for (int node : several) {
            environment.awaitReady(node, READY_PATIENCE);
        }
    }

    /** Starts a node without waiting until it serves. */
    public void startSoon(int node) throws IOException {
        environment.start(node);
        down.remove(node);
        log.end(node, "down", "start");
    }

    /** Waits until a node stops by itself, as it must. */
    void awaitExit(int node) {
        ClusterView.await("node " + node + " to stop by itself", READY_PATIENCE, () -> !environment.isRunning(node));
        down.add(node);
    }

    public void pause(int node) throws IOException {
        if (down.contains(node)) {
            return;
        }
        environment.pause(node);
        paused.add(node);
        log.begin(node, "paused", "pause");
    }

    public void goOn(int node) throws IOException {
        environment.goOn(node);
        paused.remove(node);
        log.end(node, "paused", "go-on");
    }

    /** Cuts the connection in one direction. {@link Environment#CLIENTS} stands for the clients. */
    public void cut(int from, int to) throws IOException {
        environment.cut(from, to);
        cuts.add(List.of(from, to));
        log.begin(from, "cut to " + name(to), "cut");
    }

    public void join(int from, int to) throws IOException {
        environment.join(from, to);
        cuts.remove(List.of(from, to));
        log.end(from, "cut to " + name(to), "join");
    }

    private static String name(int node) {
        return node == Environment.CLIENTS ? "clients" : Integer.toString(node);
    }

    public void cutBoth(int one, int other) throws IOException {
        cut(one, other);
        cut(other, one);
    }

    /** Cuts the connections between a node and all other nodes. Clients still reach it. */
    public void isolate(int node) throws IOException {
        for (int other : others(node)) {
            cutBoth(node, other);
        }
    }

    public void joinAll() throws IOException {
        for (List<Integer> link : List.copyOf(cuts)) {
            join(link.get(0), link.get(1));
        }
    }

    /** Changes the quality of the connections of a node: delay, loss and order of packets. */
    public void rewire(int node, Wire wire) throws IOException {
        environment.rewire(node, wire, random.nextLong());
        log.end(node, "bad wire", "good-wire");
        rewired.remove(node);
        if (!wire.equals(Wire.GOOD)) {
            rewired.add(node);
            log.begin(node, "bad wire", "bad-wire");
        }
    }

    /** Kills nodes at the same time, and removes the data that they had not flushed. */
    public void cutPower(Collection<Integer> several, boolean torn) throws IOException {
        int lost = environment.cutPower(new TreeSet<>(several), torn ? 1 + random.nextInt(Integer.MAX_VALUE - 1) : 0);
        for (int node : several) {
            down.add(node);
            log.begin(node, "down", "cut-power");
        }
        log.note(0, "lost-writes", lost);
    }

    /**
     * Fails if a node reports a damaged replica. Only for scenarios that damage no files: a replica must open without the data that it had
     * not flushed.
     */
    public void checkUndamaged() {
        checkUndamaged(nodes());
    }

    /** Fails if one of these nodes reports a damaged replica. */
    public void checkUndamaged(List<Integer> intact) {
        for (int node : intact) {
            List<String> damaged = cluster.damage(node);
            if (!damaged.isEmpty()) {
                throw new IllegalStateException(
                        "node " + node + " reports damage that the run did not cause: " + damaged);
            }
        }
    }

    public void moveClock(int node, Duration by) throws IOException {
        environment.moveClock(node, by);
        bent.add(node);
        if (by.isZero()) {
            log.end(node, "clock", "clock-right");
        } else {
            log.begin(node, "clock", "move-clock");
        }
    }

    public void slowSyncs(int node, Duration by) throws IOException {
        environment.slowSyncs(node, by);
        bent.add(node);
        if (by.isZero()) {
            log.end(node, "slow disk", "fast-disk");
        } else {
            log.begin(node, "slow disk", "slow-disk");
        }
    }

    /** Makes each change of a node's files wait, or continue. */
    public void hangDisk(int node, boolean hangs) throws IOException {
        environment.hangDisk(node, hangs);
        if (hangs) {
            hung.add(node);
            log.begin(node, "hung disk", "hang-disk");
        } else {
            hung.remove(node);
            log.end(node, "hung disk", "resume-disk");
        }
    }

    SickDiskChecks sickDiskChecks() {
        return new SickDiskChecks(environment, log);
    }

    /** Makes each further flush fail. Waits until the node stops by itself, as it must. */
    public void failSyncs(int node) throws IOException {
        toldToFail.add(node);
        environment.failSyncs(node);
        log.begin(node, "down", "fail-flushes");
        awaitExit(node);
    }

    /** Leaves less free space than {@code storage.disk-free-min}. The node must continue to run. */
    public void nearlyFillDisk(int node) throws IOException {
        environment.fillDisk(node, NEARLY_FULL_BYTES);
        filled.add(node);
        log.begin(node, "disk full", "nearly-fill-disk");
    }

    /** Fills the disk completely. The node must continue to run. */
    public void fillDisk(int node) throws IOException {
        environment.fillDisk(node, 0);
        filled.add(node);
        log.begin(node, "disk full", "fill-disk");
    }

    public void freeDisk(int node) throws IOException {
        environment.freeDisk(node);
        filled.remove(node);
        log.end(node, "disk full", "free-disk");
    }

    /** A further client of the cluster. The caller closes it. */
    HoldfastClient connect() {
        return HoldfastClient.connect(environment.clients());
    }

    /** Writes a figure about the whole cluster to the histories and the report. */
    void note(String what, int figure) {
        log.note(0, what, figure);
    }

    /** Whether a node that is down has files of a kind. */
    public boolean hasFiles(int node, Damage.Kind kind) throws IOException {
        return !kind.files(environment.dataDirectory(node)).isEmpty();
    }

    public boolean isRunning(int node) {
        return environment.isRunning(node);
    }

    /** Has a node compare all its data with the checksums, and waits until it has. */
    public void scrub(int node) {
        cluster.scrub(node);
    }

    /** Waits until a node reports no damaged replica. */
    public void awaitRepaired(int node) {
        ClusterView.await(
                "the repair of node " + node,
                READY_PATIENCE,
                () -> cluster.damage(node).isEmpty());
    }

    /** Damages files of a node that is down. */
    public void damage(int node, Damage damage, Damage.Kind kind) throws IOException {
        List<Path> damaged = damage.apply(environment.dataDirectory(node), kind, random);
        log.note(node, damage.words() + " " + kind.words(), damaged.size());
    }

    /** Makes a sector of a file unreadable for a node, which can be running. Its earlier sector becomes readable again. */
    void failReads(int node, Path file, long position) throws IOException {
        environment.failReads(node, file, position);
        log.note(node, "unreadable-sector", String.valueOf(file.getFileName()));
    }

    /** How many reads of a node have met an unreadable sector. */
    long failedReads(int node) throws IOException {
        return environment.failedReads(node);
    }

    /** Replaces the certificates of a secured cluster, and waits until running nodes use the new ones. */
    public void renewCertificates() throws IOException {
        environment.renewCertificates();
        log.note(0, "renew-certificates", nodes().size());
    }

    public void wipe(int node) throws IOException {
        environment.wipe(node);
        down.add(node);
        log.begin(node, "down", "wipe");
    }

    /** The folder is gone for all nodes during a step, as if it were not mounted. */
    void withoutSharedFolder(Scenario.Faults step) throws Exception {
        Path folder = environment.sharedFolder();
        Path away = Files.move(folder, folder.resolveSibling("unmounted"));
        log.begin(Environment.CLIENTS, "store", "unmount");
        try {
            step.inject(this);
        } finally {
            LocalCluster.deleteTree(folder); // an upload that was under way can have made it again
            Files.move(away, folder);
            log.end(Environment.CLIENTS, "store", "mount");
        }
    }

    /** The bucket has a fault during a step. */
    void withFaultyBucket(FaultyBucket.Fault fault, Scenario.Faults step) throws Exception {
        FaultyBucket bucket = environment.bucket().orElseThrow();
        bucket.set(fault);
        log.begin(
                Environment.CLIENTS,
                "store",
                fault.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        try {
            step.inject(this);
        } finally {
            bucket.set(FaultyBucket.Fault.NONE);
            log.end(Environment.CLIENTS, "store", "mend-bucket");
        }
    }

    /** The bucket refuses the key of one node during a step. */
    void withoutBucket(int node, Scenario.Faults step) throws Exception {
        FaultyBucket bucket = environment.bucket().orElseThrow();
        bucket.refuse(Environment.accessKey(node));
        log.begin(node, "store", "withdraw-key");
        try {
            step.inject(this);
        } finally {
            bucket.refuse(null);
            log.end(node, "store", "return-key");
        }
    }

    /** What each replica of a topic's first partition knows of its objects. */
    List<ReplicaTier> tiers(String topic) {
        return cluster.tiers(topic, nodes());
    }

    /** Kills a node and deletes its data. It keeps its settings. */
    public void loseDisk(int node) throws IOException {
        environment.loseDisk(node);
        down.add(node);
        log.begin(node, "down", "lose-disk");
    }

    /** Fails if the nodes do not all name the same cluster. All must run. */
    public void checkOneCluster() throws IOException {
        cluster.checkOneCluster(nodes());
    }

    /** Adds a node, and waits until it is ready. */
    public int addNode() throws IOException {
        int node = environment.add();
        log.note(node, "add-node", node);
        environment.start(node);
        environment.awaitReady(node, READY_PATIENCE);
        return node;
    }

    /** Requests the removal of a node. The cluster moves its replicas to other nodes. */
    public void beginToRemove(int node) {
        log.begin(node, "leaving", "remove-node");
        cluster.setState(node, NodeState.REMOVING);
    }

    /** Waits until a node is removed from the cluster, and stops its process. */
    public void finishToRemove(int node) throws IOException {
        cluster.awaitGone(node);
        log.end(node, "leaving", "node-removed");
        environment.kill(node);
        gone.add(node);
    }

    /** The engine that the partitions have or move to. */
    public Engine engine() {
        return cluster.engine();
    }

    /** Starts a move of all partitions to an engine, even if nodes are down. */
    public void moveTo(Engine engine) {
        log.note(0, "move-to", engine.name().toLowerCase(Locale.ROOT));
        cluster.setEngine(engine);
    }

    /** Waits until a node runs a replica on this engine. */
    public void awaitSomeMoved(Engine engine) {
        cluster.awaitSomeOn(engine);
    }

    /** Waits until the move is complete, and all nodes run all their replicas on this engine. All must run. */
    public void awaitAllMoved(Engine engine) {
        cluster.awaitAllOn(engine, nodes().size());
        log.note(0, "moved-to", engine.name().toLowerCase(Locale.ROOT));
    }

    /** Nodes whose processes ended although the run did not stop them. */
    List<Integer> diedByThemselves() {
        return nodes().stream()
                .filter(node -> !down.contains(node) && !toldToFail.contains(node) && !environment.isRunning(node))
                .toList();
    }

    private interface Repair {
        void make() throws IOException;
    }

    /** Removes all faults that have not ended. If one cannot be removed, the others are removed all the same. */
    void mend() throws IOException {
        List<Repair> repairs = new ArrayList<>();
        paused.forEach(node -> repairs.add(() -> goOn(node)));
        cuts.forEach(link -> repairs.add(() -> join(link.get(0), link.get(1))));
        rewired.forEach(node -> repairs.add(() -> rewire(node, Wire.GOOD)));
        bent.forEach(node -> repairs.add(() -> moveClock(node, Duration.ZERO)));
        bent.forEach(node -> repairs.add(() -> slowSyncs(node, Duration.ZERO)));
        hung.forEach(node -> repairs.add(() -> hangDisk(node, false)));
        filled.forEach(node -> repairs.add(() -> freeDisk(node)));
        nodes().forEach(node -> repairs.add(() -> startIfDown(node)));
        nodes().forEach(node -> repairs.add(() -> start(node)));
        IOException failure = null;
        for (Repair repair : repairs) {
            try {
                repair.make();
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void startIfDown(int node) throws IOException {
        if (!environment.isRunning(node)) {
            environment.start(node);
        }
    }

    /** Waits until each replica of the workloads' topics has all records. */
    public void awaitAllCaughtUp() {
        workloads.forEach(this::awaitCaughtUp);
    }

    /** Waits until all nodes have replicas of the workloads' topics. */
    void awaitAllReplicated() {
        workloads.forEach(workload -> cluster.awaitReplicas(workload.topic(), nodes().size()));
    }

    void awaitCaughtUp(Workload workload) {
        cluster.awaitCaughtUp(workload.topic());
    }
}
