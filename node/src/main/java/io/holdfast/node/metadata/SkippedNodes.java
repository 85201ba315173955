package io.holdfast.node.metadata;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.NodeRow;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Raft away from the nodes without which a {@link LevelMigration} has gone on. If such a node starts with its old version, it opens its
 * partitions before it learns the level and stops, and would apply their new entries wrongly. Any thread.
 */
public final class SkippedNodes {
    /** Follows the version in the node's row, because older versions must be able to apply the row. Its next registration removes it. */
    private static final String MARK = " (not upgraded)";

    private final ClusterState state;
    private final Greetings greetings;
    private volatile Marked marked = new Marked(ClusterNodes.EMPTY, List.of());

    /** Spares each write to a socket the search through all nodes. */
    private record Marked(ClusterNodes among, List<NodeRow> rows) {}

    public SkippedNodes(ClusterState state, Greetings greetings) {
        this.state = state;
        this.greetings = greetings;
    }

    /** The row that lets the level rise without this node. */
    static NodeRow rowOf(NodeRow node) {
        return node.toBuilder()
                .setFeatureLevel(FeatureLevel.SERVED)
                .setVersion(node.getVersion() + MARK)
                .build();
    }

    /** Whether the requests of the Raft peer of this name must be refused. */
    public boolean has(String peer) {
        return any(node -> MetadataImage.peer(node).name().equals(peer));
    }

    /** The greeting of an upgraded node counts too, because its registration can need its own vote. */
    private boolean any(Predicate<NodeRow> matches) {
        for (NodeRow node : markedRows()) {
            if (matches.test(node) && greetings.featureLevelOf(node.getNodeId()) < FeatureLevel.SERVED) {
                return true;
            }
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // a section is the same object until it changes
    private List<NodeRow> markedRows() {
        ClusterNodes nodes = state.image().clusterNodes();
        Marked known = marked;
        if (known.among != nodes) {
            known = new Marked(
                    nodes,
                    nodes.rows().values().stream()
                            .filter(node -> node.getVersion().endsWith(MARK))
                            .toList());
            marked = known;
        }
        return known.rows;
    }

    /** Lets a socket of Raft, which is not connected yet, reach none of these nodes. */
    public void guard(Channel socket) {
        socket.pipeline().addFirst(new Guard());
    }

    private final class Guard extends ChannelOutboundHandlerAdapter {
        private Predicate<NodeRow> isTarget = node -> false;

        @Override
        public void connect(
                ChannelHandlerContext context,
                SocketAddress remote,
                @Nullable SocketAddress local,
                ChannelPromise promise) {
            isTarget = node -> hasAddress(node, (InetSocketAddress) remote);
            if (any(isTarget)) {
                promise.setFailure(new ConnectException("the node at " + remote + " is not upgraded"));
            } else {
                context.connect(remote, local, promise);
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (any(isTarget)) { // a paused node has kept its connection
                context.close();
            }
            context.write(message, promise);
        }
    }

    private static boolean hasAddress(NodeRow node, InetSocketAddress remote) {
        HostAndPort raft = HostAndPort.fromString(node.getRaftAddress());
        return remote.getPort() == raft.getPort()
                && (InetAddresses.isInetAddress(raft.getHost())
                        ? InetAddresses.forString(raft.getHost()).equals(remote.getAddress())
                        : raft.getHost().equals(remote.getHostString()));
    }
}
