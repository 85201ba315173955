package io.holdfast.cli.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.TokenIssuer;
import io.holdfast.node.security.KeySource;
import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.node.tls.CertificateNames;
import io.holdfast.node.tls.NodeCertificates;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Examines this machine for a node with these settings that does not run yet. */
final class MachineExamination {
    private static final int FLUSHES = 200;
    private static final int FLUSH_BYTES = 4096;
    private static final double SLOW_MS = 20;
    private static final long FILES_MIN = 16_384;
    private static final int CONNECT_MS = 1_000;
    private static final Set<String> MEMORY = Set.of("tmpfs", "ramfs", "overlay");
    private static final Set<String> NETWORK = Set.of("nfs", "nfs4", "cifs", "smb3", "fuse.sshfs");

    private static final Duration RENEW_BEFORE = Duration.ofDays(30);
    private static final String RENEW = "renew them: holdfast certificate create --renew";

    private final NodeConfig config;
    private final Findings findings;

    MachineExamination(NodeConfig config, Findings findings) {
        this.config = config;
        this.findings = findings;
    }

    void run() throws IOException {
        findings.fine("the settings are valid: node " + config.nodeId() + " at " + config.apiAddress());
        disk();
        ports();
        neighbours();
        files();
        certificates();
        logins();
    }

    private void logins() {
        if (config.security().plaintext() == NodeConfig.Plaintext.LOGIN) {
            findings.warning(
                    "security.plaintext is login, so passwords, tokens and records can reach this node without encryption",
                    "let clients connect only through a mesh or a proxy that encrypts, or remove the setting");
        }
        for (TokenIssuer issuer : config.security().issuers()) {
            try {
                Consumer<String> ignored = key -> findings.warning(
                        "the node would ignore a key of " + issuer.issuer() + ": " + key,
                        "ignore this if the provider signs its tokens with another key");
                findings.fine("the issuer " + issuer.issuer() + " has "
                        + KeySource.read(issuer, ignored).size() + " keys for tokens");
            } catch (IOException e) {
                findings.warning(
                        "the node would accept no tokens of " + issuer.issuer() + ": " + e.getMessage(),
                        "check the identity provider, and issuer, keys and authority in security.tokens");
            }
        }
    }

    private void certificates() {
        Path folder = config.security().certificates();
        if (folder == null) {
            return;
        }
        try {
            NodeCertificates certificates =
                    CertificateFiles.find(folder, config.host()).read();
            List<String> faults = new ArrayList<>(certificates.faults());
            if (!CertificateNames.covers(certificates.identity().certificate(), config.host())) {
                faults.add("node.crt lacks the alternative name " + config.host() + " (node.host)");
            }
            faults.forEach(fault -> findings.problem(
                    "other nodes would refuse the certificates in " + folder + ": " + fault,
                    "get new ones from your authority, or " + RENEW));
            Instant expiry = certificates.expiry();
            String text = "the certificates in " + folder + " are valid until " + expiry;
            Instant now = Instant.now();
            if (expiry.isBefore(now)) {
                findings.problem(text, RENEW);
            } else if (expiry.isBefore(now.plus(RENEW_BEFORE))) {
                findings.warning(text, RENEW);
            } else if (faults.isEmpty()) {
                findings.fine(text);
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            findings.problem(
                    "the certificates in " + folder + " cannot be used: " + e.getMessage(),
                    "create them with: holdfast certificate create");
        }
    }

    private void disk() throws IOException {
        Path directory = config.dataDirectory().toAbsolutePath();
        boolean isNew = !Files.exists(directory);
        try {
            Files.createDirectories(directory);
            flushes(directory);
        } catch (IOException e) {
            findings.problem(
                    "the data directory " + directory + " cannot be written to: " + e.getMessage(),
                    "create it and give it to the user that the node runs as");
            return;
        }
        FileStore store = Files.getFileStore(directory);
        if (store.getUsableSpace() < config.diskFreeBytesMin()) {
            findings.problem(
                    "the disk of " + directory + " has " + (store.getUsableSpace() >> 20)
                            + " MiB free; the node accepts records only if "
                            + (config.diskFreeBytesMin() >> 20) + " MiB are free",
                    "free space, or use another disk (node.data-dir)");
        }
        if (MEMORY.contains(store.type())) {
            findings.warning(
                    directory + " is on " + store.type() + ", which is lost with the machine or container",
                    "use a disk, unless this node is only for tests");
        } else if (NETWORK.contains(store.type())) {
            findings.warning(
                    directory + " is on a network file system (" + store.type() + ")",
                    "use a local disk: every acknowledgement waits for a flush");
        }
        if (isNew) {
            Files.deleteIfExists(directory);
        }
    }

    /** Measures small appends with a flush each, as a node makes them under light load. */
    private void flushes(Path directory) throws IOException {
        Path file = directory.resolve("doctor.tmp");
        double[] millis = new double[FLUSHES];
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (int i = 0; i < FLUSHES; i++) {
                long begun = System.nanoTime();
                channel.write(ByteBuffer.allocate(FLUSH_BYTES));
                channel.force(false);
                millis[i] = (System.nanoTime() - begun) / 1e6;
            }
        } finally {
            Files.deleteIfExists(file);
        }
        Arrays.sort(millis);
        double median = millis[FLUSHES / 2];
        String text = String.format(
                Locale.ROOT,
                "a flush of 4 KiB takes %.2f ms, the slowest of a hundred %.2f ms",
                median,
                millis[FLUSHES * 99 / 100]);
        if (median > SLOW_MS) {
            findings.warning(text, "use a faster disk: nothing is acknowledged before it is flushed");
        } else {
            findings.fine(text);
        }
    }

    private void ports() {
        Map<String, Integer> ports = new TreeMap<>(config.gatewayPorts());
        ports.put("api", config.apiPort());
        ports.put("raft", config.raftPort());
        ports.put("http", config.httpPort());
        ports.put("node", config.nodePort());
        boolean free = true;
        for (Map.Entry<String, Integer> port : ports.entrySet()) {
            if (port.getValue() == 0) {
                continue;
            }
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(InetAddress.getByName(config.bindHost()), port.getValue()));
            } catch (IOException e) {
                free = false;
                findings.problem(
                        "the " + port.getKey() + " port " + config.bindHost() + ":" + port.getValue()
                                + " cannot be used: " + e.getMessage(),
                        "stop the process that uses it (maybe the node already runs), or choose another port");
            }
        }
        if (free) {
            findings.fine("the ports are free");
        }
    }

    private void neighbours() {
        config.initialNodes().forEach((node, address) -> {
            if (node == config.nodeId()) {
                return;
            }
            int colon = address.lastIndexOf(':');
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(
                        new InetSocketAddress(
                                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                        CONNECT_MS);
                findings.fine("node " + node + " can be reached at " + address);
            } catch (IOException | RuntimeException e) {
                findings.warning(
                        "node " + node + " cannot be reached at " + address + ": " + e.getMessage(),
                        "ignore this if the node does not run yet; else check the network");
            }
        });
    }

    private void files() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            long most = system.getMaxFileDescriptorCount();
            if (most < FILES_MIN) {
                findings.warning(
                        "a process may have " + most + " files open",
                        "raise it (ulimit -n, LimitNOFILE=) to " + FILES_MIN + " or more for hundreds of partitions");
            } else {
                findings.fine("a process may have " + most + " files open");
            }
            findings.fine("the machine has " + (system.getTotalMemorySize() >> 20) + " MiB of memory and "
                    + system.getAvailableProcessors() + " processors");
        }
    }
}
