package io.holdfast.cli.local;

import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.OwnFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nodes on this machine, as separate processes on loopback addresses. Another process can find the cluster by its folder. */
public final class LocalCluster {
    public static final String PORTS_FILE = "cluster.properties";
    private static final String CERTIFICATES = "certificates";
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(15);

    private final Path folder;
    private final List<LocalNode> nodes;
    private final List<String> extraYaml;
    private List<String> moreJvmOptions = List.of();
    private @Nullable String classPath;
    private LocalSecurity security = LocalSecurity.NONE;

    private LocalCluster(Path folder, List<LocalNode> nodes, List<String> extraYaml) {
        this.folder = folder;
        this.nodes = new CopyOnWriteArrayList<>(nodes); // clients of a scenario read it while nodes are added
        this.extraYaml = extraYaml;
    }

    /** The port for Kafka's clients beside an API port: 9092, where they look first, for 7400. 0 if there is no such port. */
    public static int kafkaPort(int apiPort) {
        return LocalGateway.KAFKA.port(apiPort);
    }

    /** Whether a node could listen on this port of the loopback address. */
    public static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Checks that a folder is empty or belongs to Holdfast. Other files would be mixed with the data.
     *
     * @param marker name of a file that each folder of Holdfast has
     * @throws IllegalArgumentException if the folder has other files
     */
    public static void checkIsOurs(Path folder, String marker) throws IOException {
        if (!Files.isDirectory(folder) || Files.exists(folder.resolve(marker))) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> !IncidentalFiles.contains(file.getFileName().toString()))
                    .findFirst()
                    .ifPresent(file -> {
                        throw new IllegalArgumentException("choose an empty folder with --dir: " + folder
                                + " has other files in it, such as " + file.getFileName());
                    });
        }
    }

    /** Creates a cluster on well-known ports, in a folder of its own. Does not start it. */
    public static LocalCluster create(Path folder, int nodes, int basePort) throws IOException {
        checkIsOurs(folder, PORTS_FILE);
        List<LocalPorts> ports = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            ports.add(LocalPorts.fixed(basePort, id));
        }
        return create(folder, ports, List.of());
    }

    /**
     * Creates a cluster on free ports. Does not start it.
     *
     * @param extraYaml lines to add to the configuration of each node
     */
    public static LocalCluster createOnFreePorts(Path folder, int nodes, List<String> extraYaml) throws IOException {
        return create(folder, LocalPorts.free(nodes), extraYaml);
    }

    /**
     * Creates a cluster whose nodes have an address each. Does not start it.
     *
     * @param extraYaml lines to add to the configuration of each node
     */
    public static LocalCluster createOnHosts(Path folder, List<String> hosts, List<String> extraYaml)
            throws IOException {
        return create(folder, hosts.stream().map(LocalPorts::at).toList(), extraYaml);
    }

    private static LocalCluster create(Path folder, List<LocalPorts> ports, List<String> extraYaml) throws IOException {
        Path absolute = folder.toAbsolutePath();
        DurableDirectory.createPrivate(absolute);
        LocalCluster cluster = new LocalCluster(absolute, new ArrayList<>(), extraYaml);
        for (LocalPorts some : ports) {
            cluster.layOut(some);
        }
        String initial = cluster.initialNodes();
        for (LocalNode node : cluster.nodes) {
            node.writeConfig(initial, extraYaml);
        }
        cluster.storePorts();
        return cluster;
    }

    /**
     * Encrypts the connections of nodes that are started from now on, and has them check users. Creates the certificates that are
     * missing.
     *
     * @param acceptsPlaintext also accept connections that are not encrypted, from clients that may do everything
     */
    public LocalSecurity secure(boolean acceptsPlaintext) throws IOException {
        security = LocalSecurity.create(
                folder.resolve(CERTIFICATES),
                nodes.stream().map(LocalNode::host).toList(),
                acceptsPlaintext);
        for (LocalNode node : nodes) {
            node.setSecurity(security);
            node.writeConfig(initialNodes(), extraYaml);
        }
        return security;
    }

    /** Replaces the certificates of a secured cluster. Running nodes read them within seconds. */
    public void renewCertificates() throws IOException {
        security.renew(nodes.stream().map(LocalNode::host).toList());
    }

    public LocalSecurity security() {
        return security;
    }

    private LocalNode layOut(LocalPorts ports) {
        int id = nodes.size() + 1;
        LocalNode node = new LocalNode(id, folder.resolve("node-" + id), ports);
        node.setSecurity(security);
        node.setMoreJvmOptions(moreJvmOptions);
        if (classPath != null) {
            node.setClassPath(classPath);
        }
        nodes.add(node);
        return node;
    }

    private String initialNodes() {
        return nodes.stream().map(n -> n.id() + "@" + n.nodeAddress()).collect(Collectors.joining(","));
    }

    private void storePorts() throws IOException {
        Properties properties = new Properties();
        for (LocalNode node : nodes) {
            properties.setProperty(Integer.toString(node.id()), node.ports().text());
        }
        try (var out = Files.newBufferedWriter(folder.resolve(PORTS_FILE))) {
            properties.store(out, "api, raft, http and node port, and address, of each node");
        }
    }

    /** Adds a node on well-known ports. It joins the cluster when it is started. */
    public LocalNode add(int basePort) throws IOException {
        return join(LocalPorts.fixed(basePort, nodes.size() + 1));
    }

    /** Adds a node on free ports. It joins the cluster when it is started. */
    public LocalNode addOnFreePorts() throws IOException {
        return join(LocalPorts.free(1).get(0));
    }

    /** Adds a node on an address of its own. It joins the cluster when it is started. */
    public LocalNode addOnHost(String host) throws IOException {
        return join(LocalPorts.at(host));
    }

    private LocalNode join(LocalPorts ports) throws IOException {
        String others = initialNodes();
        LocalNode node = layOut(ports);
        if (security.certificates() != null) {
            LocalSecurity.create(security.certificates(), List.of(node.host()), security.acceptsPlaintext());
        }
        node.writeConfig(others, extraYaml);
        storePorts();
        return node;
    }

    /** The cluster in a folder, or null if there is none. */
    public static @Nullable LocalCluster find(Path folder) throws IOException {
        Path absolute = folder.toAbsolutePath();
        Path file = absolute.resolve(PORTS_FILE);
        if (!Files.exists(file)) {
            return null;
        }
        Properties properties = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            properties.load(in);
        }
        List<LocalNode> nodes = new ArrayList<>();
        for (int id = 1; id <= properties.size(); id++) {
            LocalPorts ports = LocalPorts.parse(properties.getProperty(Integer.toString(id)));
            nodes.add(new LocalNode(id, absolute.resolve("node-" + id), ports));
        }
        LocalCluster cluster = new LocalCluster(absolute, nodes, List.of());
        cluster.security = LocalSecurity.find(absolute.resolve(CERTIFICATES));
        nodes.forEach(node -> node.setSecurity(cluster.security));
        return cluster;
    }

    /** Configures a node that lost its data with the addresses of the nodes that run now. */
    public void introduce(int id) throws IOException {
        String others = nodes.stream()
                .filter(node -> node.id() != id && node.isRunning())
                .map(node -> node.id() + "@" + node.nodeAddress())
                .collect(Collectors.joining(","));
        node(id).writeConfig(others, extraYaml);
    }

    /** Sets JVM options that the nodes get in addition to the usual ones, from their next start on. */
    public void setMoreJvmOptions(List<String> options) {
        moreJvmOptions = List.copyOf(options);
        nodes.forEach(node -> node.setMoreJvmOptions(options));
    }

    /** Trades the top rate of the nodes for low latency from their first seconds on. Has no effect on a secured cluster. */
    public void preferQuickWarmUp() {
        if (security.certificates() == null) {
            setMoreJvmOptions(JvmOptions.QUICK_COMPILER_ONLY);
        }
    }

    /** Sets the class path of the nodes from their next start on. By default, they use that of this process. */
    public void setClassPath(String path) {
        classPath = path;
        nodes.forEach(node -> node.setClassPath(path));
    }

    public Path folder() {
        return folder;
    }

    public List<LocalNode> nodes() {
        return nodes;
    }

    public LocalNode node(int id) {
        return nodes.get(id - 1);
    }

    public List<String> addresses() {
        return nodes.stream().map(LocalNode::address).toList();
    }

    /** Starts all nodes that do not run, and waits until they are ready. */
    public void start(Duration patience) throws IOException {
        for (LocalNode node : nodes) {
            if (!node.isRunning()) {
                node.start();
            }
        }
        for (LocalNode node : nodes) {
            node.awaitReady(patience);
        }
    }

    /** Stops all nodes at the same time. */
    public void stop() {
        nodes.parallelStream().forEach(node -> node.stop(STOP_PATIENCE));
    }

    public void kill() {
        nodes.forEach(LocalNode::kill);
    }

    /** Deletes the files of a stopped cluster. Other files in its folder stay, such as a tier or a backup. */
    public void delete() throws IOException {
        nodes.forEach(node -> deleteTree(node.folder()));
        deleteTree(folder.resolve(CERTIFICATES));
        Files.deleteIfExists(folder.resolve(PORTS_FILE));
        OwnFiles.deleteIfEmpty(folder);
    }

    /** Deletes a folder and everything in it. Has no effect if it does not exist. */
    public static void deleteTree(Path tree) {
        try {
            if (!Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS)) {
                DurableDirectory.deleteTree(tree);
                return;
            }
            boolean keepsFolder = false;
            try (Stream<Path> files = Files.list(tree)) {
                for (Path file : files.toList()) {
                    // The root of a volume has folders that are not ours, such as snapshots.
                    if (Files.isDirectory(file)
                            && IncidentalFiles.contains(file.getFileName().toString())) {
                        keepsFolder = true;
                    } else if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                        DurableDirectory.deleteTree(file);
                    } else {
                        Files.deleteIfExists(file);
                    }
                }
            }
            if (!keepsFolder) {
                DurableDirectory.deleteTree(tree);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
