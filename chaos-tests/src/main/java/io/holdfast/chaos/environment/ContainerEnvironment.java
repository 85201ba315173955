package io.holdfast.chaos.environment;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.google.common.net.HostAndPort;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.node.health.Readiness;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.utility.DockerImageName;

/**
 * Nodes as containers on a separate network. Their data is in folders of this machine. It needs Linux and a container engine on this
 * machine. Only root can cut connections and damage files. There are no faults of disks and clocks.
 */
public final class ContainerEnvironment implements Environment {
    private static final int API_PORT = 7400;
    private static final int HTTP_PORT = 7402;
    private static final int NODE_PORT = 7403;
    private static final int HTTP_TIMEOUT_MS = 500;
    private static final int STOP_SECONDS = 30;
    private static final long LOOK_MS = 50;
    private static final String CONFIG = "/etc/holdfast/holdfast.yaml";
    private static final String ENGINE_VARIABLE = "HOLDFAST_PARTITIONS_ENGINE";
    private static final String FOLDER_LABEL = "io.holdfast.chaos.folder";

    private final Path folder;
    private final String image;
    private final List<String> extraYaml;
    private final DockerClient docker = DockerClientFactory.lazyClient();
    private final Map<Integer, String> initialNodesOf = new HashMap<>();
    /** The nodes that have ever had a container. */
    private final Set<Integer> created = ConcurrentHashMap.newKeySet();

    private final ContainerNetwork network;
    private final TreeMap<Integer, GenericContainer<?>> containers = new TreeMap<>();

    private ContainerEnvironment(Path folder, String image, List<String> extraYaml) {
        this.folder = folder;
        this.image = image;
        this.extraYaml = extraYaml;
        network = new ContainerNetwork(docker, this::pid, Map.of(FOLDER_LABEL, folder.toString()));
    }

    /** Whether a container engine answers and has the image. */
    public static boolean isPossible(String image) {
        return Commands.works("docker", "image", "inspect", image);
    }

    /** Removes the containers and the network of an environment that was not closed. */
    public static void removeLeftovers(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        String own = "label=" + FOLDER_LABEL + "=" + folder.toRealPath();
        for (String id : Commands.run("docker", "ps", "--all", "--quiet", "--filter", own)
                .lines()
                .toList()) {
            Commands.run("docker", "rm", "--force", id);
        }
        Commands.run("docker", "network", "prune", "--force", "--filter", own);
    }

    /** Prepares the nodes without starting them. */
    public static ContainerEnvironment layOut(Path folder, int nodes, List<String> extraYaml, String image)
            throws IOException {
        Files.createDirectories(folder);
        ContainerEnvironment environment = new ContainerEnvironment(folder.toRealPath(), image, extraYaml);
        for (int node = 1; node <= nodes; node++) {
            environment.layOut(node, environment.initialNodes(1, nodes));
        }
        return environment;
    }

    private String initialNodes(int from, int to) {
        return Stream.iterate(from, node -> node <= to, node -> node + 1)
                .map(node -> node + "@" + network.host(node) + ":" + NODE_PORT)
                .collect(Collectors.joining(","));
    }

    private void layOut(int node, String initialNodes) throws IOException {
        initialNodesOf.put(node, initialNodes);
        Path own = folder.resolve("node-" + node);
        Files.createDirectories(dataDirectory(node));
        // The user of the image does not exist on this machine.
        Files.setPosixFilePermissions(dataDirectory(node), PosixFilePermissions.fromString("rwxrwxrwx"));
        List<String> yaml = new ArrayList<>(List.of(
                "node:",
                "  id: " + node,
                "  data-dir: /data",
                "  host: " + network.host(node),
                "listen:",
                "  kafka-port: " + LocalCluster.kafkaPort(API_PORT),
                "  amqp-port: " + LocalGateway.AMQP.port(API_PORT),
                "  mqtt-port: " + LocalGateway.MQTT.port(API_PORT),
                "  nats-port: " + LocalGateway.NATS.port(API_PORT),
                "  stomp-port: " + HostAndPort.fromString(stompAddress(node)).getPort(),
                "  openwire-port: "
                        + HostAndPort.fromString(openWireAddress(node)).getPort(),
                "  nsq-port: " + HostAndPort.fromString(nsqAddress(node)).getPort(),
                "  rocketmq-port: "
                        + HostAndPort.fromString(rocketMqAddress(node)).getPort(),
                "  pulsar-port: " + HostAndPort.fromString(pulsarAddress(node)).getPort(),
                "  schema-port: " + HostAndPort.fromString(schemaAddress(node)).getPort(),
                "cluster:",
                "  initial-nodes: '" + initialNodes + "'",
                "security: insecure"));
        yaml.addAll(extraYaml);
        Files.write(own.resolve("holdfast.yaml"), yaml);
    }

    private GenericContainer<?> create(int node) {
        Path own = folder.resolve("node-" + node);
        boolean isFirstStart = created.add(node);
        GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(image))
                .withImagePullPolicy(name -> false)
                .withNetwork(network.network())
                .withLabel(FOLDER_LABEL, folder.toString())
                .withFileSystemBind(own.resolve("holdfast.yaml").toString(), CONFIG, BindMode.READ_ONLY)
                .withFileSystemBind(dataDirectory(node).toString(), "/data", BindMode.READ_WRITE)
                .withCreateContainerCmdModifier(create -> create.withIpv4Address(network.host(node)))
                .withLogConsumer(frame -> log(node, frame))
                .withEnv(
                        "HOLDFAST_JAVA_OPTS",
                        "-Xms128m -Xmx512m -XX:MaxDirectMemorySize=2g -D" + LocalNode.NEW_CLUSTER_PROPERTY + "="
                                + isFirstStart)
                .withCommand("server", "--config", CONFIG);
        String engine = System.getenv(ENGINE_VARIABLE);
        if (engine != null) { // nodes that are processes inherit it
            container.addEnv(ENGINE_VARIABLE, engine);
        }
        containers.put(node, container);
        return container;
    }

    /** Copies the log of a container that was started again. */
    private void followLog(int node) {
        FrameConsumerResultCallback listener = new FrameConsumerResultCallback();
        listener.addConsumer(OutputFrame.OutputType.STDOUT, frame -> log(node, frame));
        listener.addConsumer(OutputFrame.OutputType.STDERR, frame -> log(node, frame));
        docker.logContainerCmd(id(node))
                .withStdOut(true)
                .withStdErr(true)
                .withFollowStream(true)
                .withTail(0)
                .exec(listener);
    }

    private void log(int node, OutputFrame frame) {
        try {
            Files.writeString(
                    logFile(node),
                    frame.getUtf8String(),
                    java.nio.file.StandardOpenOption.CREATE,
                    java.nio.file.StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public String kind() {
        return "containers";
    }

    @Override
    public Set<Ability> abilities() {
        Set<Ability> all = EnumSet.of(Ability.PROCESSES);
        if ("root".equals(System.getProperty("user.name"))) {
            all.addAll(Set.of(Ability.LINKS, Ability.FILES));
        }
        return all;
    }

    @Override
    public List<Integer> nodes() {
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("node-"))
                    .map(name -> Integer.valueOf(name.substring("node-".length())))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public String address(int node) {
        return network.host(node) + ":" + API_PORT;
    }

    private Path logFile(int node) {
        return folder.resolve("node-" + node).resolve("node.log");
    }

    @Override
    public String httpUrl(int node) {
        return "http://" + network.host(node) + ":" + HTTP_PORT;
    }

    @Override
    public Path dataDirectory(int node) {
        return folder.resolve("node-" + node).resolve("data");
    }

    private String id(int node) {
        return Objects.requireNonNull(containers.get(node)).getContainerId();
    }

    private InspectContainerResponse.ContainerState state(int node) {
        return docker.inspectContainerCmd(id(node)).exec().getState();
    }

    @Override
    public boolean isRunning(int node) {
        return containers.containsKey(node) && Boolean.TRUE.equals(state(node).getRunning());
    }

    @Override
    public void start(int node) throws IOException {
        if (containers.containsKey(node)) {
            docker.startContainerCmd(id(node)).exec();
            followLog(node);
        } else {
            create(node).start();
        }
        network.started(node);
    }

    @Override
    public void awaitReady(int node, Duration patience) throws IOException {
        await(node, false, patience);
    }

    @Override
    public void awaitServing(int node, Duration patience) throws IOException {
        await(node, true, patience);
    }

    private void await(int node, boolean mayLag, Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!isReady(node, mayLag)) {
            if (!isRunning(node) || System.nanoTime() > deadline) {
                throw new IOException("node " + node + " is not ready; its log is " + logFile(node));
            }
            look();
        }
    }

    private boolean isReady(int node, boolean mayLag) {
        try {
            HttpURLConnection http = (HttpURLConnection)
                    URI.create(httpUrl(node) + "/health/ready").toURL().openConnection();
            http.setConnectTimeout(HTTP_TIMEOUT_MS);
            http.setReadTimeout(HTTP_TIMEOUT_MS);
            if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
                return true;
            }
            try (InputStream why = http.getErrorStream()) {
                return mayLag
                        && why != null
                        && new String(why.readAllBytes(), StandardCharsets.UTF_8).startsWith(Readiness.CATCHING_UP);
            }
        } catch (IOException e) {
            return false;
        }
    }

    private static void look() throws IOException {
        try {
            Thread.sleep(LOOK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void kill(int node) throws IOException {
        if (!isRunning(node)) {
            return;
        }
        docker.killContainerCmd(id(node)).exec();
        while (isRunning(node)) {
            look();
        }
    }

    @Override
    public void stop(int node) {
        docker.stopContainerCmd(id(node)).withTimeout(STOP_SECONDS).exec();
    }

    @Override
    public void pause(int node) throws IOException {
        docker.pauseContainerCmd(id(node)).exec();
        if (!Boolean.TRUE.equals(state(node).getPaused())) {
            throw new IOException("node " + node + " is not paused");
        }
    }

    @Override
    public void goOn(int node) {
        if (Boolean.TRUE.equals(state(node).getPaused())) {
            docker.unpauseContainerCmd(id(node)).exec();
        }
    }

    @Override
    public void cut(int from, int to) throws IOException {
        network.cut(from, to);
    }

    @Override
    public void join(int from, int to) throws IOException {
        network.join(from, to, from == CLIENTS || isRunning(from));
    }

    private long pid(int node) throws IOException {
        Long pid = state(node).getPidLong();
        if (pid == null || pid == 0) {
            throw new IOException("node " + node + " does not run");
        }
        return pid;
    }

    @Override
    public void rewire(int node, Wire wire, long seed) {
        throw new UnsupportedOperationException(Ability.PACKETS.words());
    }

    @Override
    public int cutPower(Set<Integer> nodes, long tornBy) {
        throw new UnsupportedOperationException(Ability.POWER.words());
    }

    @Override
    public void moveClock(int node, Duration by) {
        throw new UnsupportedOperationException(Ability.CLOCK.words());
    }

    @Override
    public void slowSyncs(int node, Duration by) {
        throw new UnsupportedOperationException(Ability.SYNCS.words());
    }

    @Override
    public void failSyncs(int node) {
        throw new UnsupportedOperationException(Ability.SYNCS.words());
    }

    @Override
    public void fillDisk(int node, long bytesLeft) {
        throw new UnsupportedOperationException(Ability.SMALL_DISK.words());
    }

    @Override
    public void renewCertificates() {
        throw new UnsupportedOperationException("encrypt the connections of containers");
    }

    @Override
    public void freeDisk(int node) {
        throw new UnsupportedOperationException(Ability.SMALL_DISK.words());
    }

    @Override
    public void wipe(int node) throws IOException {
        String others = nodes().stream()
                .filter(other -> other != node && isRunning(other))
                .map(other -> initialNodes(other, other))
                .collect(Collectors.joining(","));
        replace(node, others);
    }

    @Override
    public void loseDisk(int node) throws IOException {
        replace(node, Objects.requireNonNull(initialNodesOf.get(node)));
    }

    /** The node gets a new folder, and therefore a new container. */
    private void replace(int node, String initialNodes) throws IOException {
        kill(node);
        LocalCluster.deleteTree(dataDirectory(node));
        Objects.requireNonNull(containers.remove(node)).stop();
        layOut(node, initialNodes);
    }

    @Override
    public int add() throws IOException {
        int node = nodes().size() + 1;
        layOut(node, initialNodes(1, node - 1));
        return node;
    }

    @Override
    public void close() {
        containers.values().forEach(GenericContainer::stop);
        network.close();
    }
}
