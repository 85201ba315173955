package io.holdfast.chaos.workload;

import io.grpc.ManagedChannel;
import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/** A gRPC connection to each node, for workloads that choose the node of a call. Thread-safe. */
final class NodeConnections implements AutoCloseable {
    private final Environment environment;
    private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();

    NodeConnections(Environment environment) {
        this.environment = environment;
    }

    /** A scenario can replace all nodes that were there at its start. */
    ManagedChannel any(Random random) {
        return to(environment.anyNode(random));
    }

    ManagedChannel to(int node) {
        ManagedChannel channel = channels.computeIfAbsent(node, absent -> {
            try {
                return environment.channel(node);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        channel.resetConnectBackoff(); // the node may just have started again
        return channel;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
