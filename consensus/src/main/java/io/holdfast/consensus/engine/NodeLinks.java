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
 * The connections of this node to others: one per node and direction, for all groups. Messages are lost while there is no connection.
 * The addresses and {@link #close} are for any thread, everything else for the loop.
 */
final class NodeLinks implements Closeable {
    private static final long UNUSED_MS_MAX = 10_000;

    private final String clusterId;
    private final LoopSockets sockets = new LoopSockets();
    private final LinkConnector connector;
    private final DirectCommands directCommands = new DirectCommands();
    private final Map<String, NodeLink> links = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Long> heard = new ConcurrentHashMap<>();

    NodeLinks(Peer self, String clusterId, LinkOpener opener) {
        this.clusterId = clusterId;
        this.connector = new LinkConnector(self, clusterId, opener, sockets);
    }

    LoopSockets sockets() {
        return sockets;
    }

    String clusterId() {
        return clusterId;
    }

    /** Learns the addresses of these nodes. */
    void know(Collection<Peer> peers) {
        peers.forEach(peer -> {
            if (!peer.address().isEmpty()) {
                addresses.put(peer.name(), peer.address());
            }
        });
    }

    /** As {@link #know}, for addresses that may be old. They do not replace known ones. */
    void recall(Collection<Peer> peers) {
        peers.stream()
                .filter(peer -> !peer.address().isEmpty())
                .forEach(peer -> addresses.putIfAbsent(peer.name(), peer.address()));
    }

    /** The node of that name, with its address if it is known. */
    Peer peer(String name) {
        return Peer.of(name, addresses.getOrDefault(name, ""));
    }

    /** The link to the node of that name. */
    NodeLink to(String name) {
        return links.computeIfAbsent(
                name, added -> new NodeLink(added, () -> addresses.getOrDefault(added, ""), connector, directCommands));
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

    /** Records that something has arrived from that node. */
    void heard(String name) {
        heard.put(name, System.nanoTime() / 1_000_000);
    }

    /** Time at which that node was last heard from; very early if never. */
    long heardMs(String name) {
        return heard.getOrDefault(name, Long.MIN_VALUE / 2);
    }

    @Override
    public void close() {
        connector.close();
    }
}
