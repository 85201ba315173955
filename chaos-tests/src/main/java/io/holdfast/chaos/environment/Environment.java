package io.holdfast.chaos.environment;

import com.google.common.net.HostAndPort;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import io.holdfast.client.ClientSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A cluster in which faults can be injected. Nodes are numbered from 1, and {@link #CLIENTS} stands for the clients. A method returns when
 * the fault has taken effect. It throws {@link IOException} if the fault has no effect, and {@link UnsupportedOperationException} if {@link
 * #abilities} does not contain it. Any thread can read; only one at a time can inject faults.
 */
public interface Environment extends AutoCloseable {
    int CLIENTS = 0;

    /** Name for reports, one or two words. */
    String kind();

    Set<Ability> abilities();

    List<Integer> nodes();

    default int anyNode(Random random) {
        List<Integer> nodes = nodes();
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Address of a node for clients. */
    String address(int node);

    /** Address of a node for Kafka's clients. */
    default String kafkaAddress(int node) {
        HostAndPort api = HostAndPort.fromString(address(node));
        return api.getHost() + ":" + LocalCluster.kafkaPort(api.getPort());
    }

    /** Address of a node for AMQP's clients. */
    default String amqpAddress(int node) {
        return address(node, LocalGateway.AMQP);
    }

    /** Address of a node for MQTT's clients. */
    default String mqttAddress(int node) {
        return address(node, LocalGateway.MQTT);
    }

    /** Address of a node for NATS clients. */
    default String natsAddress(int node) {
        return address(node, LocalGateway.NATS);
    }

    /** Address of a node for STOMP's clients. It follows AMQP's, because the usual distance from a high API port gives no valid port. */
    default String stompAddress(int node) {
        return afterAmqp(node, 1);
    }

    default String openWireAddress(int node) {
        return afterAmqp(node, 2);
    }

    default String nsqAddress(int node) {
        return afterAmqp(node, 3);
    }

    default String schemaAddress(int node) {
        return afterAmqp(node, 4);
    }

    default String rocketMqAddress(int node) {
        return afterAmqp(node, 5);
    }

    default String pulsarAddress(int node) {
        return afterAmqp(node, 6);
    }

    private String afterAmqp(int node, int ports) {
        HostAndPort amqp = HostAndPort.fromString(amqpAddress(node));
        return amqp.getHost() + ":" + (amqp.getPort() + ports);
    }

    /** URL of the HTTP port of a node, without a path. */
    String httpUrl(int node);

    private String address(int node, LocalGateway gateway) {
        HostAndPort api = HostAndPort.fromString(address(node));
        return api.getHost() + ":" + gateway.port(api.getPort());
    }

    /** A gRPC connection to a node, with the permissions of {@link #clients}. */
    default ManagedChannel channel(int node) throws IOException {
        Path certificates = clients().certificates();
        ChannelCredentials credentials = certificates == null
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(certificates.resolve("ca.crt").toFile())
                        .keyManager(
                                certificates.resolve("client.crt").toFile(),
                                certificates.resolve("client.key").toFile())
                        .build();
        return NettyChannelBuilder.forTarget(address(node), credentials).build();
    }

    /** Settings of clients whose user may do everything. */
    default ClientSettings clients() {
        return ClientSettings.builder(nodes().stream().map(this::address).collect(Collectors.joining(",")))
                .build();
    }

    Path dataDirectory(int node);

    /** Starts the {@link #bucket}. Call it before the first start of the nodes. */
    default void startBucket() throws IOException {
        throw new UnsupportedOperationException(Ability.BUCKET.words());
    }

    /** All nodes reach it with TLS, each with its {@link #accessKey}. Empty unless it was started. */
    default Optional<FaultyBucket> bucket() {
        return Optional.empty();
    }

    static String accessKey(int node) {
        return "node" + node;
    }

    /** A folder that all nodes reach under this path. No fault of a disk affects it. */
    default Path sharedFolder() {
        throw new UnsupportedOperationException("share a folder between nodes");
    }

    boolean isRunning(int node);

    /** @param isCounted chooses among the open files */
    default ProcessUsage usage(int node, Predicate<Path> isCounted) throws IOException {
        throw new UnsupportedOperationException(Ability.USAGE.words());
    }

    /** Starts the process of a node. Does not wait until it is ready. */
    void start(int node) throws IOException;

    void awaitReady(int node, Duration patience) throws IOException;

    /** Like {@link #awaitReady}, but the node need not have caught up, or have found a majority. */
    void awaitServing(int node, Duration patience) throws IOException;

    void kill(int node) throws IOException;

    /** Stops a node with SIGTERM, and waits until its process ends. */
    void stop(int node) throws IOException;

    void pause(int node) throws IOException;

    void goOn(int node) throws IOException;

    /** Drops all packets from one side to the other. The sender gets no error. The other direction still works. */
    void cut(int from, int to) throws IOException;

    void join(int from, int to) throws IOException;

    /**
     * Changes the quality of the connections between a node and all others, also clients. {@link Wire#GOOD} restores them.
     *
     * @param seed for random decisions
     */
    void rewire(int node, Wire wire, long seed) throws IOException;

    /**
     * Kills nodes at the same time, and undoes all writes that they had not flushed.
     *
     * @param tornBy seed that chooses which unflushed writes stay, different for each node: the first ones and a part of the next, or
     *     random pages. 0: all are lost
     * @return number of lost writes of all nodes
     */
    int cutPower(Set<Integer> nodes, long tornBy) throws IOException;

    /** Changes the time of day of a node. */
    void moveClock(int node, Duration by) throws IOException;

    /** Makes each flush of a node take longer by this time. A shorter time also applies to the flushes that wait. */
    void slowSyncs(int node, Duration by) throws IOException;

    /** Makes each change of a node's files wait: also writes, renames and deletions. They continue when the hang ends. */
    default void hangDisk(int node, boolean hangs) throws IOException {
        throw new UnsupportedOperationException(Ability.SYNCS.words());
    }

    /** Makes each flush of a node fail until the node is started again. */
    void failSyncs(int node) throws IOException;

    /** Makes the 4 KiB of a node's file that have this position unreadable for the node, also after a restart. A node has one such sector. */
    default void failReads(int node, Path file, long position) throws IOException {
        throw new UnsupportedOperationException(Ability.READS.words());
    }

    /** How many reads of a node have met an unreadable sector. */
    default long failedReads(int node) throws IOException {
        throw new UnsupportedOperationException(Ability.READS.words());
    }

    /** Fills the disk of a node, except for this many bytes. */
    void fillDisk(int node, long bytesLeft) throws IOException;

    void freeDisk(int node) throws IOException;

    /** Replaces the certificates of a secured cluster, and waits until running nodes use them for new connections. */
    void renewCertificates() throws IOException;

    /** Deletes the data of a killed node. After its next start, it joins the cluster again without data. */
    void wipe(int node) throws IOException;

    /** Like {@link #wipe}, but the node keeps its settings: nobody tells it which nodes run. */
    void loseDisk(int node) throws IOException;

    /** Adds a node to the environment without starting it. It joins the existing nodes. */
    int add() throws IOException;

    /** Kills all processes and removes the environment. The folders stay. */
    @Override
    void close();
}
