package io.holdfast.chaos.environment;

import com.google.common.net.HostAndPort;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Nodes as processes on this machine. Inside a {@link Sandbox}, each node has its own network and, if requested, a small disk. Otherwise
 * the nodes use loopback addresses, and there are no faults of the network. Faults of disks need a C compiler.
 */
public final class ProcessEnvironment implements Environment {
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(30);
    private static final long DEATH_NANOS = 10_000_000_000L;
    private static final int PROBE_MS = 300;

    private final LocalCluster cluster;
    private final @Nullable PrivateNetwork network;
    private final @Nullable Path faultLibrary;
    private final @Nullable Path wireProgram;
    private final int smallDiskMebibytes;
    private final Map<Integer, SmallDisk> smallDisks = new HashMap<>();
    private final Map<Integer, FaultyDisk> disks = new HashMap<>();
    private final List<String> jvmOptions;
    private @Nullable FaultyBucket bucket;

    private ProcessEnvironment(
            LocalCluster cluster,
            @Nullable PrivateNetwork network,
            @Nullable Path faultLibrary,
            @Nullable Path wireProgram,
            int smallDiskMebibytes,
            List<String> jvmOptions) {
        this.cluster = cluster;
        this.jvmOptions = jvmOptions;
        this.network = network;
        this.faultLibrary = faultLibrary;
        this.wireProgram = wireProgram;
        this.smallDiskMebibytes = smallDiskMebibytes;
    }

    /**
     * Prepares the nodes without starting them.
     *
     * @param folder a new folder for all files
     * @param extraYaml further lines of each node's configuration
     * @param jvmOptions JVM options of each node
     * @param classPath class path of the nodes
     * @param smallDiskMebibytes size of a separate disk for each node; 0 for none. Only in a sandbox
     */
    public static ProcessEnvironment layOut(
            Path folder,
            int nodes,
            List<String> extraYaml,
            List<String> jvmOptions,
            String classPath,
            int smallDiskMebibytes)
            throws IOException {
        Files.createDirectories(folder);
        boolean isInside = Sandbox.isInside();
        PrivateNetwork network = isInside ? new PrivateNetwork() : null;
        List<String> hosts = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            hosts.add(PrivateNetwork.host(node));
        }
        LocalCluster cluster = isInside
                ? LocalCluster.createOnHosts(folder, hosts, extraYaml)
                : LocalCluster.createOnFreePorts(folder, nodes, extraYaml);
        cluster.setClassPath(classPath);
        cluster.setMoreJvmOptions(jvmOptions);
        boolean canCompile = NativeCode.isPossible();
        ProcessEnvironment created = new ProcessEnvironment(
                cluster,
                network,
                canCompile ? FaultyDisk.compile(folder) : null,
                canCompile && isInside ? NativeCode.compile(folder, "wire.c", "wire") : null,
                isInside ? smallDiskMebibytes : 0,
                jvmOptions);
        for (int node = 1; node <= nodes; node++) {
            created.equip(node);
        }
        return created;
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** Makes the cluster encrypt connections and check users. Call it before the first start. */
    public ProcessEnvironment secured() throws IOException {
        cluster.secure(false);
        return this;
    }

    @Override
    public ClientSettings clients() {
        return ClientSettings.builder(String.join(",", cluster.addresses()))
                .certificates(cluster.security().administrator())
                .build();
    }

    private void equip(int id) throws IOException {
        LocalNode node = cluster.node(id);
        int kafkaPort = HostAndPort.fromString(kafkaAddress(id)).getPort();
        int amqpPort = HostAndPort.fromString(amqpAddress(id)).getPort();
        int mqttPort = HostAndPort.fromString(mqttAddress(id)).getPort();
        Map<String, String> environment = new HashMap<>(Map.of(
                "HOLDFAST_LISTEN_KAFKA_PORT",
                "" + kafkaPort,
                "HOLDFAST_LISTEN_AMQP_PORT",
                "" + amqpPort,
                "HOLDFAST_LISTEN_MQTT_PORT",
                "" + mqttPort,
                "HOLDFAST_LISTEN_NATS_PORT",
                "" + HostAndPort.fromString(natsAddress(id)).getPort(),
                "HOLDFAST_LISTEN_OPENWIRE_PORT",
                "" + HostAndPort.fromString(openWireAddress(id)).getPort(),
                "HOLDFAST_LISTEN_NSQ_PORT",
                "" + HostAndPort.fromString(nsqAddress(id)).getPort(),
                "HOLDFAST_LISTEN_ROCKETMQ_PORT",
                "" + HostAndPort.fromString(rocketMqAddress(id)).getPort(),
                "HOLDFAST_LISTEN_PULSAR_PORT",
                "" + HostAndPort.fromString(pulsarAddress(id)).getPort(),
                "HOLDFAST_LISTEN_SCHEMA_PORT",
                "" + HostAndPort.fromString(schemaAddress(id)).getPort(),
                "HOLDFAST_LISTEN_STOMP_PORT",
                "" + HostAndPort.fromString(stompAddress(id)).getPort()));
        Files.createDirectories(node.dataDirectory());
        if (smallDiskMebibytes > 0) {
            smallDisks.put(id, new SmallDisk(node.dataDirectory(), smallDiskMebibytes));
        } else if (faultLibrary != null) {
            FaultyDisk disk = new FaultyDisk(faultLibrary, node.folder(), node.dataDirectory());
            disks.put(id, disk);
            environment.putAll(disk.environment());
        }
        if (network != null) {
            network.add(id);
        }
        node.setLauncher(network == null ? List.of() : PrivateNetwork.launcher(id), environment);
    }

    @Override
    public String kind() {
        return network == null ? "processes" : "network namespaces";
    }

    @Override
    public Set<Ability> abilities() {
        Set<Ability> all = EnumSet.of(Ability.PROCESSES, Ability.FILES, Ability.BUCKET);
        if (network != null) {
            all.addAll(Set.of(Ability.LINKS, Ability.SMALL_DISK));
        }
        if (wireProgram != null) {
            all.add(Ability.PACKETS);
        }
        if (faultLibrary != null) {
            all.addAll(Set.of(Ability.POWER, Ability.CLOCK, Ability.SYNCS, Ability.READS));
        }
        if (ProcessUsage.isMeasurable()) {
            all.add(Ability.USAGE);
        }
        return all;
    }

    @Override
    public ProcessUsage usage(int node, Predicate<Path> isCounted) throws IOException {
        return ProcessUsage.of(
                cluster.node(node).pid(), cluster.node(node).folder().resolve("heap.txt"), isCounted);
    }

    @Override
    public List<Integer> nodes() {
        return cluster.nodes().stream().map(LocalNode::id).toList();
    }

    @Override
    public String address(int node) {
        return cluster.node(node).address();
    }

    @Override
    public String httpUrl(int node) {
        return cluster.node(node).httpUrl();
    }

    @Override
    public Path dataDirectory(int node) {
        return cluster.node(node).dataDirectory();
    }

    @Override
    public void startBucket() throws IOException {
        InetAddress address = network == null
                ? InetAddress.getLoopbackAddress()
                : InetAddress.ofLiteral(PrivateNetwork.host(CLIENTS));
        bucket = FaultyBucket.startWithTls(address, cluster.folder().resolve("bucket.p12"));
        for (LocalNode node : cluster.nodes()) {
            List<String> options = new ArrayList<>(jvmOptions);
            options.addAll(bucket.jvmOptions(Environment.accessKey(node.id())));
            node.setMoreJvmOptions(options);
        }
    }

    @Override
    public Optional<FaultyBucket> bucket() {
        return Optional.ofNullable(bucket);
    }

    @Override
    public Path sharedFolder() {
        try {
            return Files.createDirectories(cluster.folder().toAbsolutePath().resolve("shared"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isRunning(int node) {
        return cluster.node(node).isRunning();
    }

    @Override
    public void start(int node) throws IOException {
        FaultyDisk disk = disks.get(node);
        if (disk != null) {
            disk.failSyncs(false);
        }
        cluster.node(node).start();
    }

    @Override
    public void awaitReady(int node, Duration patience) throws IOException {
        cluster.node(node).awaitReady(patience);
    }

    @Override
    public void awaitServing(int node, Duration patience) throws IOException {
        cluster.node(node).awaitServing(patience);
    }

    @Override
    public void kill(int node) throws IOException {
        cluster.node(node).kill();
        if (isRunning(node)) {
            throw new IOException("node " + node + " lives on");
        }
    }

    @Override
    public void stop(int node) throws IOException {
        cluster.node(node).stop(STOP_PATIENCE);
    }

    @Override
    public void pause(int node) throws IOException {
        signal(node, "STOP");
        awaitState(node, "T");
    }

    @Override
    public void goOn(int node) throws IOException {
        if (isRunning(node)) {
            signal(node, "CONT");
        }
    }

    private void signal(int node, String signal) throws IOException {
        Commands.run("kill", "-" + signal, Long.toString(cluster.node(node).pid()));
    }

    private void awaitState(int node, String state) throws IOException {
        Path stat = Path.of("/proc", Long.toString(cluster.node(node).pid()), "stat");
        long deadline = System.nanoTime() + DEATH_NANOS;
        while (Files.exists(stat)) {
            String line = Files.readString(stat);
            if (line.substring(line.lastIndexOf(')') + 2).startsWith(state)) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("node " + node + " does not get into state " + state + ": " + line);
            }
            Thread.onSpinWait();
        }
    }

    private PrivateNetwork network() {
        if (network == null) {
            throw new UnsupportedOperationException(Ability.LINKS.words());
        }
        return network;
    }

    private FaultyDisk disk(int node) {
        FaultyDisk disk = disks.get(node);
        if (disk == null) {
            throw new UnsupportedOperationException(Ability.POWER.words());
        }
        return disk;
    }

    @Override
    public void cut(int from, int to) throws IOException {
        network().cut(from, to);
        if (from == CLIENTS && canConnect(to)) {
            throw new IOException("node " + to + " can be reached over a link that is cut");
        }
    }

    private boolean canConnect(int node) {
        String[] address = address(node).split(":");
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address[0], Integer.parseInt(address[1])), PROBE_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void join(int from, int to) throws IOException {
        network().join(from, to);
    }

    @Override
    public void rewire(int node, Wire wire, long seed) throws IOException {
        if (wireProgram == null) {
            throw new UnsupportedOperationException(Ability.PACKETS.words());
        }
        network().rewire(node, wire, wireProgram, cluster.node(node).folder(), seed);
    }

    @Override
    public int cutPower(Set<Integer> nodes, long tornBy) throws IOException {
        for (int node : nodes) {
            kill(node);
        }
        Random seeds = new Random(tornBy);
        int lost = 0;
        for (int node : nodes) {
            long own = 1L + seeds.nextInt(Integer.MAX_VALUE);
            lost += disk(node).lose(tornBy == 0 ? 0 : own);
        }
        return lost;
    }

    @Override
    public void moveClock(int node, Duration by) throws IOException {
        disk(node).moveClock(by.toNanos());
    }

    @Override
    public void slowSyncs(int node, Duration by) throws IOException {
        disk(node).slowSyncs(by.toNanos() / 1000);
    }

    @Override
    public void hangDisk(int node, boolean hangs) throws IOException {
        disk(node).hang(hangs);
    }

    @Override
    public void failSyncs(int node) throws IOException {
        long before = disk(node).failedSyncs();
        disk(node).failSyncs(true);
        long deadline = System.nanoTime() + DEATH_NANOS;
        while (disk(node).failedSyncs() == before) {
            if (System.nanoTime() > deadline) {
                throw new IOException("node " + node + " flushes nothing that could fail");
            }
            Thread.onSpinWait();
        }
    }

    @Override
    public void failReads(int node, Path file, long position) throws IOException {
        disk(node).failReads(file, position);
    }

    @Override
    public long failedReads(int node) throws IOException {
        return disk(node).failedReads();
    }

    @Override
    public void fillDisk(int node, long bytesLeft) throws IOException {
        SmallDisk disk = smallDisks.get(node);
        if (disk == null) {
            throw new UnsupportedOperationException(Ability.SMALL_DISK.words());
        }
        disk.fill(bytesLeft);
    }

    @Override
    public void freeDisk(int node) throws IOException {
        SmallDisk disk = smallDisks.get(node);
        if (disk != null) {
            disk.free();
        }
    }

    @Override
    public void renewCertificates() throws IOException {
        cluster.renewCertificates();
        Path certificates = Objects.requireNonNull(cluster.security().certificates());
        for (LocalNode node : cluster.nodes()) {
            if (node.isRunning()) {
                ShownCertificate.await(
                        kafkaAddress(node.id()),
                        certificates.resolve(node.host()).resolve("node.crt"));
            }
        }
    }

    @Override
    public void wipe(int node) throws IOException {
        loseDisk(node);
        cluster.introduce(node);
    }

    @Override
    public void loseDisk(int node) throws IOException {
        kill(node);
        SmallDisk small = smallDisks.get(node);
        if (small != null) {
            small.replace();
        } else {
            LocalCluster.deleteTree(dataDirectory(node));
            Files.createDirectories(dataDirectory(node));
        }
        FaultyDisk disk = disks.get(node);
        if (disk != null) {
            disk.forget();
        }
    }

    @Override
    public int add() throws IOException {
        int id = cluster.nodes().size() + 1;
        LocalNode node = network == null ? cluster.addOnFreePorts() : cluster.addOnHost(PrivateNetwork.host(id));
        equip(node.id());
        return node.id();
    }

    @Override
    public void close() {
        bucket().ifPresent(FaultyBucket::close);
        for (int node : nodes()) {
            try {
                goOn(node);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                cluster.node(node).kill();
            }
        }
    }
}
