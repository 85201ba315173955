package io.holdfast.testing;

import io.holdfast.client.HoldfastClient;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.FreePorts;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster of one node in this JVM, with the code of a real one: records go through Raft to files, which are deleted when the node is
 * closed. It serves all its protocols on free ports of the loopback address. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedNode node = EmbeddedNode.start(); HoldfastClient client = node.connect()) { ... }
 * }</pre>
 */
public final class EmbeddedNode implements AutoCloseable {
    /** Another process may take a free port before the node does. */
    private static final int TRIES = 5;

    private static final String HOST = "127.0.0.1";

    private final Node node;
    private final NodeConfig config;
    private final Path data;

    private EmbeddedNode(Node node, NodeConfig config, Path data) {
        this.node = node;
        this.config = config;
        this.data = data;
    }

    /** Starts a node with default settings. Returns when it serves. */
    public static EmbeddedNode start() {
        return start(List.of());
    }

    /**
     * Starts a node. Returns when it serves. Of the environment, only {@code HOLDFAST_PARTITIONS_ENGINE} has an effect.
     *
     * @param settings each {@code key=value}, with the keys of holdfast.yaml, such as {@code limits.record-size=10KiB}
     * @throws ConfigException if a setting is unknown or invalid
     * @throws UncheckedIOException if the node cannot use its folder or its ports
     */
    public static EmbeddedNode start(List<String> settings) {
        for (int tried = 1; ; tried++) {
            try {
                return startInNewFolder(settings);
            } catch (IOException e) {
                if (tried == TRIES) {
                    throw new UncheckedIOException("the node does not start: " + e.getMessage(), e);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while the node was starting", e);
            }
        }
    }

    private static EmbeddedNode startInNewFolder(List<String> settings) throws IOException, InterruptedException {
        Path data = Files.createTempDirectory("holdfast-embedded-");
        try {
            NodeConfig config = configure(data, settings);
            Node node = Node.start(config, "embedded", reason -> {
                throw new IllegalStateException("the node stopped: " + reason);
            });
            return new EmbeddedNode(node, config, data);
        } catch (IOException | InterruptedException | RuntimeException e) {
            delete(data);
            throw e;
        }
    }

    private static NodeConfig configure(Path data, List<String> settings) throws IOException {
        List<Setting> gateways = Setting.gatewayPorts();
        List<Integer> ports = FreePorts.find(4 + gateways.size());
        List<String> all = new ArrayList<>(List.of(
                "node.data-dir=" + data,
                "node.host=" + HOST,
                "listen.api-port=" + ports.get(0),
                "listen.raft-port=" + ports.get(1),
                "listen.node-port=" + ports.get(2),
                "listen.http-port=" + ports.get(3),
                "cluster.initial-nodes=1@" + HOST + ":" + ports.get(2),
                // No other node could lead.
                "raft.election-timeout-min=50ms",
                "raft.election-timeout-max=100ms",
                "partitions.journal-size=64MiB", // no follower needs it
                "shutdown.timeout=0s"));
        for (int i = 0; i < gateways.size(); i++) {
            all.add(gateways.get(i).key() + "=" + ports.get(4 + i));
        }
        all.addAll(settings);
        return ConfigSource.loadForDevelopment(System.getenv(), all);
    }

    /** host:port for Holdfast's clients and for gRPC. */
    public String address() {
        return node.address();
    }

    /** host:port for Kafka's clients: their {@code bootstrap.servers}. Fails if the settings have turned the port off. */
    public String kafkaAddress() {
        return gatewayAddress("kafka");
    }

    /** For the serializers of Kafka's clients: their {@code schema.registry.url}. Fails if the settings have turned the port off. */
    public String schemaRegistryUrl() {
        return "http://" + gatewayAddress("schema");
    }

    /** The URL for NATS clients. Fails if the settings have turned the port off. */
    public String natsUrl() {
        return "nats://" + gatewayAddress("nats");
    }

    /** The URL for clients of AMQP 0-9-1, such as those of RabbitMQ. Fails if the settings have turned the port off. */
    public String amqpUrl() {
        return "amqp://" + gatewayAddress("amqp");
    }

    /** host:port for STOMP clients. Fails if the settings have turned the port off. */
    public String stompAddress() {
        return gatewayAddress("stomp");
    }

    /** The broker URL for ActiveMQ's clients. Fails if the settings have turned the port off. */
    public String openWireUrl() {
        return "tcp://" + gatewayAddress("openwire");
    }

    /** host:port for MQTT clients. Fails if the settings have turned the port off. */
    public String mqttAddress() {
        return gatewayAddress("mqtt");
    }

    /**
     * host:port for the clients of a gateway. Fails if there is no such gateway, or the settings have turned its port off.
     *
     * @param gateway its name, as in the setting {@code listen.NAME-port}
     */
    public String gatewayAddress(String gateway) {
        List<String> names =
                Setting.gatewayPorts().stream().map(Setting::gateway).toList();
        if (!names.contains(gateway)) {
            throw new IllegalArgumentException("name one of the gateways " + names + ", not '" + gateway + "'");
        }
        return address(config.gatewayPort(gateway), "listen." + gateway + "-port");
    }

    /** The URL of the HTTP API and of the console, without a path. Fails if the settings have turned the port off. */
    public String httpUrl() {
        return "http://" + address(config.httpPort(), "listen.http-port");
    }

    private String address(int port, String setting) {
        if (port == 0) {
            throw new IllegalStateException("remove the setting " + setting + "=0: it turns the port off");
        }
        return config.host() + ":" + port;
    }

    /** A new client, which the caller closes. */
    public HoldfastClient connect() {
        return HoldfastClient.connect(address());
    }

    /** Stops the node and deletes its files. */
    @Override
    public void close() {
        node.close();
        delete(data);
    }

    private static void delete(Path tree) {
        try {
            DurableDirectory.deleteTree(tree);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
