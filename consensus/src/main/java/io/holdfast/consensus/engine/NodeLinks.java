package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import java.io.Closeable;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The connections of a loop to other nodes: one per node, for all its groups. Messages are lost while there is no connection.
 * {@link #nodes} and {@link #close} are for any thread, everything else for the loop.
 */
final class NodeLinks implements Closeable {
    private static final long UNUSED_MS_MAX = 10_000;

    private final KnownNodes nodes;
    private final LoopSockets sockets = new LoopSockets();
    private final LinkConnector connector;
    private final DirectCommands directCommands = new DirectCommands();
    private final Map<String, NodeLink> links = new ConcurrentHashMap<>();

    NodeLinks(Peer self, String clusterId, KnownNodes nodes, LinkOpener opener) {
        this.nodes = nodes;
        this.connector = new LinkConnector(self, clusterId, opener, sockets);
    }

    LoopSockets sockets() {
        return sockets;
    }

    KnownNodes nodes() {
        return nodes;
    }

    /** The link to the node of that name. */
    NodeLink to(String name) {
        return links.computeIfAbsent(
                name, added -> new NodeLink(added, () -> nodes.address(added), connector, directCommands));
    }

    Collection<NodeLink> all() {
        return links.values();
    }

    /** Opens links to these nodes, and closes others that have not been used for a while. */
    void keep(Set<String> names) {
        names.forEach(this::to);
        long nowMs = System.nanoTime() / 1_000_000;
        links.values().removeIf(link -> {
            boolean isUnneeded = !names.contains(link.name()) && nowMs - link.usedMs() > UNUSED_MS_MAX;
            if (isUnneeded) {
                link.close();
            }
            return isUnneeded;
        });
    }

    /** @param resume receives the groups whose entries have waited for a link, and may be sent now */
    void beginTurn(Consumer<GroupId> resume) {
        links.values().forEach(link -> link.beginTurn(resume));
    }

    /** Sends what was put into the links and cannot wait. */
    void flush() {
        links.values().forEach(NodeLink::flushIfUrgent);
        directCommands.clear();
    }

    /** Sends what the links have held back, and closes all connections. The loop calls it last. */
    void disconnect() {
        links.values().forEach(NodeLink::close);
        directCommands.clear();
        sockets.close();
    }

    @Override
    public void close() {
        connector.close();
    }
}
