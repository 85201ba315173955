package io.holdfast.natssuite;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.EmbeddedNode;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Translates what a test needs of nats-server into the settings and users of an embedded node. */
final class HoldfastServer {
    private static final List<String> ADMINISTRATOR = List.of("administrator");
    private static final List<String> UNTRANSLATABLE =
            List.of("ws", "operator", "accounts", "authorization", "leafnodes");
    private static final List<CompletableFuture<EmbeddedNode>> STARTING = new CopyOnWriteArrayList<>();

    private HoldfastServer() {}

    /** @param hasCertificate whether the test's clients have a certificate, if they use TLS */
    static Closeable start(ServerNeeds needs, boolean hasCertificate) throws IOException {
        checkTranslatable(needs);
        if (!needs.arguments().isEmpty()) {
            return startWithLogin(needs);
        }
        List<String> settings = new ArrayList<>(List.of("listen.nats-port=" + needs.port()));
        needs.option("max_payload").ifPresent(bytes -> settings.add("limits.record-size=" + bytes + "B"));
        if (needs.option("cluster").isPresent()) {
            return startInCluster(needs, settings);
        }
        if (needs.option("tls").isPresent()) {
            settings.addAll(tls(needs, hasCertificate));
        }
        EmbeddedNode node = EmbeddedNode.start(settings);
        return () -> stop(node, needs.port());
    }

    /** A node that requires TLS also requires a user, which the clients of some tests cannot name. */
    private static List<String> tls(ServerNeeds needs, boolean hasCertificate) throws IOException {
        String withoutUsers = "security.plaintext=accept";
        Optional<Path> ownAuthority = needs.option("ca_file")
                .map(quoted -> Path.of(quoted.replace("\"", "")))
                .filter(Path::isAbsolute);
        if (ownAuthority.isPresent()) {
            return List.of(SuiteCertificates.settingThatAlsoTrusts(ownAuthority.get()), withoutUsers);
        }
        return hasCertificate ? List.of(SuiteCertificates.SETTING) : List.of(SuiteCertificates.SETTING, withoutUsers);
    }

    /** Returns when the node has closed its connections, because tests measure time from then on. The rest of the node stops later. */
    private static void stop(EmbeddedNode node, int port) throws IOException {
        try (Socket witness = new Socket(InetAddress.getLoopbackAddress(), port)) {
            InputStream greeting = witness.getInputStream();
            greeting.read();
            new Thread(node::close).start();
            greeting.readAllBytes();
        }
    }

    private static void checkTranslatable(ServerNeeds needs) {
        for (String option : UNTRANSLATABLE) {
            if (needs.option(option).isPresent()) {
                throw new UnsupportedOperationException("the option " + option + " has no translation");
            }
        }
    }

    /** A test starts its servers one after the other, but a node starts only with a majority. So the last one waits for all. */
    private static Closeable startInCluster(ServerNeeds needs, List<String> settings) {
        List<String> addresses = needs.clusterAddresses();
        if (addresses.size() < 3) {
            throw new UnsupportedOperationException("only a cluster of three has a translation");
        }
        List<String> sorted = addresses.stream().sorted().toList();
        String own = addresses.get(0);
        settings.addAll(List.of(
                "node.id=" + (sorted.indexOf(own) + 1),
                "listen.node-port=" + own.split(":")[1],
                sorted.stream()
                        .map(address -> (sorted.indexOf(address) + 1) + "@" + address)
                        .collect(Collectors.joining(",", "cluster.initial-nodes=", "")),
                "raft.election-timeout-min=500ms",
                "raft.election-timeout-max=1s"));
        CompletableFuture<EmbeddedNode> node =
                CompletableFuture.supplyAsync(() -> EmbeddedNode.start(settings), task -> new Thread(task).start());
        STARTING.add(node);
        if (STARTING.size() == addresses.size()) {
            List<CompletableFuture<EmbeddedNode>> all = List.copyOf(STARTING);
            STARTING.clear();
            all.forEach(CompletableFuture::join);
        }
        return () -> node.join().close();
    }

    /** The tests log in without TLS, which a node does not permit. */
    private static Closeable startWithLogin(ServerNeeds needs) throws IOException {
        int nodePort = ServerNeeds.freePort();
        EmbeddedNode node = EmbeddedNode.start(List.of("listen.nats-port=" + nodePort, SuiteCertificates.SETTING));
        try {
            TlsTunnel tunnel = new TlsTunnel(needs.port(), nodePort, createUser(node, needs));
            return () -> {
                tunnel.close();
                node.close();
            };
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Returns the API key for the test's token, if it has one. */
    private static Map<String, String> createUser(EmbeddedNode node, ServerNeeds needs) {
        try (HoldfastClient admin = HoldfastClient.connect(ClientSettings.builder(node.address())
                .certificates(SuiteCertificates.ADMIN)
                .build())) {
            String user = needs.argument("--user").orElse("tester");
            admin.security().createUser(user, needs.argument("--pass").orElse(null), ADMINISTRATOR);
            return needs.argument("--auth")
                    .map(token -> Map.of(
                            token,
                            admin.security().createApiKey(user, "token", null).secret()))
                    .orElse(Map.of());
        }
    }
}
