package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.Peer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The connections of this node to others: one per node and direction, for all groups. Messages are lost while there is no connection.
 * {@link #flush} and the links themselves are for the loop, everything else for any thread.
 */
final class NodeLinks implements Closeable {
    private static final long UNUSED_MS_MAX = 10_000;

    private final Peer self;
    private final String clusterId;
    private final LinkOpener opener;
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("partition-links", true), NioIoHandler.newFactory());
    private final Map<String, NodeLink> links = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Long> heard = new ConcurrentHashMap<>();

    NodeLinks(Peer self, String clusterId, LinkOpener opener) {
        this.self = self;
        this.clusterId = clusterId;
        this.opener = opener;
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
                name,
                added -> new NodeLink(
                        self,
                        clusterId,
                        added,
                        () -> addresses.getOrDefault(added, ""),
                        new Bootstrap().group(threads).channel(NioSocketChannel.class),
                        opener));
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

    /** Sends what was put into the links and cannot wait. */
    void flush() {
        links.values().forEach(NodeLink::flushIfUrgent);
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
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
