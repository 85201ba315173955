package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.config.Setting;
import io.holdfast.node.health.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node process on this machine. Its folder has its configuration, log, data and process id, so that another process can find and stop it.
 */
public final class LocalNode {
    /** Tells a node that no cluster exists yet. It is a system property, because nodes of older versions refuse unknown settings. */
    public static final String NEW_CLUSTER_PROPERTY = "holdfast.new-cluster";

    private static final String PID_FILE = "node.pid";
    private static final String CONFIG_FILE = "holdfast.yaml";

    private final int id;
    private final Path folder;
    private final LocalPorts ports;
    private final List<String> portWarnings = new ArrayList<>();
    private List<String> moreJvmOptions = List.of();
    private List<String> launcher = List.of();
    private Map<String, String> environment = Map.of();
    private LocalSecurity security = LocalSecurity.NONE;
    /** The process, if this object started it. */
    private volatile @Nullable Process started;

    private String classPath = System.getProperty("java.class.path");

    LocalNode(int id, Path folder, LocalPorts ports) {
        this.id = id;
        this.folder = folder;
        this.ports = ports;
    }

    public int id() {
        return id;
    }

    LocalPorts ports() {
        return ports;
    }

    /** Class path for the next start. The default is that of this process. */
    void setClassPath(String path) {
        classPath = path;
    }

    /** JVM options for the next start, in addition to the usual ones. */
    public void setMoreJvmOptions(List<String> options) {
        moreJvmOptions = List.copyOf(options);
    }

    /**
     * Sets how the next start runs the process.
     *
     * @param command program that runs its remaining arguments, such as nsenter; empty for none
     * @param variables environment variables of the process
     */
    public void setLauncher(List<String> command, Map<String, String> variables) {
        launcher = List.copyOf(command);
        environment = Map.copyOf(variables);
    }

    /** Must match the configuration that is written next, or was written before. */
    void setSecurity(LocalSecurity chosen) {
        security = chosen;
    }

    public String host() {
        return ports.host();
    }

    public String address() {
        return ports.host() + ":" + ports.api();
    }

    /** Address for the other nodes. */
    String nodeAddress() {
        return ports.host() + ":" + ports.node();
    }

    /** What the last {@link #start} has to say about ports that other programs have. */
    public List<String> portWarnings() {
        return List.copyOf(portWarnings);
    }

    /** host:port that {@link #start} has last chosen for the clients of a gateway; empty if it has chosen none. */
    public String gatewayAddress(LocalGateway gateway) throws IOException {
        Path file = addressFile(gateway);
        return Files.exists(file) ? Files.readString(file, UTF_8) : "";
    }

    /** Where browsers find the console, and HTTP clients the API. */
    public String httpUrl() {
        return (security.encryptsHttp() ? "https://" : "http://") + ports.host() + ":" + ports.http();
    }

    public String metricsUrl() {
        return httpUrl() + "/metrics";
    }

    public Path folder() {
        return folder;
    }

    public Path dataDirectory() {
        return folder.resolve("data");
    }

    public Path logFile() {
        return folder.resolve("node.log");
    }

    void writeConfig(String initialNodes, List<String> extraYaml) throws IOException {
        Files.createDirectories(folder);
        List<String> yaml = new ArrayList<>(List.of(
                "node:",
                "  id: " + id,
                "  data-dir: '" + dataDirectory() + "'",
                "  host: " + ports.host(),
                "listen:",
                "  api-port: " + ports.api(),
                "  raft-port: " + ports.raft(),
                "  http-port: " + ports.http(),
                "  node-port: " + ports.node(),
                "  kafka-port: " + ports.kafka(),
                "cluster:",
                "  initial-nodes: '" + initialNodes + "'"));
        yaml.addAll(security.yaml(ports.host()));
        yaml.addAll(extraYaml);
        Files.write(folder.resolve(CONFIG_FILE), yaml);
    }

    /** Starts the process; does not wait until it serves. */
    public void start() throws IOException {
        if (isRunning()) {
            throw new IOException("node " + id + " runs already");
        }
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JvmOptions.forNode(moreJvmOptions));
        if (isClusterNew()) {
            command.add("-D" + NEW_CLUSTER_PROPERTY + "=true");
        }
        command.add("-cp");
        command.add(classPath);
        command.add("io.holdfast.cli.Main");
        command.addAll(List.of("server", "--config", folder.resolve(CONFIG_FILE).toString()));
        portWarnings.clear();
        for (LocalGateway gateway : LocalGateway.values()) {
            command.addAll(choosePort(gateway));
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
        started = process;
        Files.writeString(folder.resolve(PID_FILE), Long.toString(process.pid()));
    }

    /** All nodes of a local cluster have their folders side by side, so no other node can have data. */
    private boolean isClusterNew() throws IOException {
        try (Stream<Path> nodes = Files.list(folder.resolve(".."))) {
            return nodes.noneMatch(node -> Files.exists(node.resolve("data/raft")));
        }
    }

    /** Returns the flags for it. Each start chooses again, because another broker may have the port by then. */
    private List<String> choosePort(LocalGateway gateway) throws IOException {
        Files.deleteIfExists(addressFile(gateway));
        if (ports.of(gateway) == 0 || hasOwn(gateway.setting(), ports.of(gateway))) {
            return List.of();
        }
        int port = gateway.freePort(ports.api(), "node " + id, portWarnings::add);
        if (port != 0) {
            Files.writeString(addressFile(gateway), ports.host() + ":" + port);
        }
        return List.of("--set", gateway.setting().key() + "=" + port);
    }

    private Path addressFile(LocalGateway gateway) {
        return folder.resolve(gateway.setting().gateway() + ".address");
    }

    /** Whether the user has chosen another port than the usual one. */
    private boolean hasOwn(Setting port, int usual) throws IOException {
        return System.getenv(port.environmentName()) != null
                || Files.readAllLines(folder.resolve(CONFIG_FILE), UTF_8).stream()
                        .anyMatch(line -> line.contains(port.gateway() + "-port") && !line.endsWith(" " + usual));
    }

    private Optional<ProcessHandle> process() {
        try {
            Path file = folder.resolve(PID_FILE);
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            long pid = Long.parseLong(Files.readString(file, UTF_8).trim());
            return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isOurs);
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Whether this node runs as the process. Process ids are reused, so the command line must name the configuration of this node. */
    private boolean isOurs(ProcessHandle handle) {
        Process mine = started;
        if (mine != null && mine.isAlive() && mine.pid() == handle.pid()) {
            return true; // even if its command line is empty, as it is while exec replaces the program
        }
        Path commandLine = Path.of("/proc", Long.toString(handle.pid()), "cmdline");
        try {
            return !Files.exists(commandLine)
                    || Files.readString(commandLine, UTF_8)
                            .contains(folder.resolve(CONFIG_FILE).toString());
        } catch (IOException e) {
            return false;
        }
    }

    public boolean isRunning() {
        return process().isPresent();
    }

    public long pid() {
        return process().map(ProcessHandle::pid).orElse(-1L);
    }

    /** Ends the process with SIGKILL: it runs no shutdown hook and flushes nothing. */
    public void kill() {
        process().ifPresent(handle -> {
            handle.destroyForcibly();
            handle.onExit().orTimeout(1, TimeUnit.MINUTES).join();
        });
    }

    /** Asks the node to stop, and kills it if it still runs after this time. */
    public void stop(Duration patience) {
        process().ifPresent(handle -> {
            handle.destroy();
            try {
                handle.onExit().get(patience.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                kill();
            } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
                kill();
            }
        });
    }

    /** Whether the node reports that it is ready. */
    public boolean isReady() {
        return whyNotReady().isEmpty();
    }

    /** Empty if the node is ready. */
    public String whyNotReady() {
        return LocalHttp.whyNotReady(ports, security.encryptsHttp() ? security.authority() : null);
    }

    /** Waits until the node is ready. If it dies or takes too long, fails with the end of its log. */
    public void awaitReady(Duration patience) throws IOException {
        await(String::isEmpty, patience);
    }

    /** Like {@link #awaitReady}, but the node need not have caught up, or have found a majority. */
    public void awaitServing(Duration patience) throws IOException {
        await(why -> why.isEmpty() || why.startsWith(Readiness.CATCHING_UP), patience);
    }

    private void await(Predicate<String> isEnough, Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        for (String why = whyNotReady(); !isEnough.test(why); why = whyNotReady()) {
            boolean dead = !isRunning();
            if (dead || System.nanoTime() > deadline) {
                throw new StartFailure(
                        "node " + id + (dead ? " has died" : " is not ready after " + patience + " (" + why + ")")
                                + "; its log " + logFile() + " ends with:\n" + logTail());
            }
            try {
                Thread.sleep(100);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    /** Its message has several lines, because it includes the end of the node's log. */
    public static final class StartFailure extends IOException {
        private static final long serialVersionUID = 1;

        private StartFailure(String message) {
            super(message);
        }
    }

    private String logTail() throws IOException {
        if (!Files.exists(logFile())) {
            return "(nothing)";
        }
        List<String> lines = Files.readAllLines(logFile(), java.nio.charset.StandardCharsets.ISO_8859_1);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
    }
}
