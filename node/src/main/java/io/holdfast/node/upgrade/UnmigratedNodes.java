package io.holdfast.node.upgrade;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Greetings;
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
 * Keeps Raft away from the nodes whose directories a version below {@link FeatureLevel#SERVED} may still open. Such a version opens its
 * partitions before it learns the level and stops, and would apply their new entries wrongly. Any thread.
 */
public final class UnmigratedNodes {
    /** Follows the version in the node's row, because older versions must be able to apply the row. The node removes it when its directory has the level. */
    private static final String MARK = " (not upgraded)";

    private final ClusterState state;
    private final Greetings greetings;
    private volatile Marked marked = new Marked(ClusterNodes.EMPTY, List.of());

    /** Spares each write to a socket the search through all nodes. */
    private record Marked(ClusterNodes among, List<NodeRow> rows) {}

    public UnmigratedNodes(ClusterState state, Greetings greetings) {
        this.state = state;
        this.greetings = greetings;
    }

    /** The row of such a node that lets the level rise. */
    public static NodeRow rowOf(NodeRow node) {
        return node.toBuilder()
                .setFeatureLevel(Math.max(node.getFeatureLevel(), FeatureLevel.SERVED))
                .setVersion(isMarked(node) ? node.getVersion() : node.getVersion() + MARK)
                .build();
    }

    public static boolean existIn(MetadataImage image) {
        return image.nodes().values().stream().anyMatch(UnmigratedNodes::isMarked);
    }

    private static boolean isMarked(NodeRow node) {
        return node.getVersion().endsWith(MARK);
    }

    /** Whether the requests of the Raft peer of this name must be refused. */
    public boolean has(String peer) {
        return any(node -> MetadataImage.peer(node).name().equals(peer));
    }

    /** A node that runs a newer version now is left out, because the migration and its registration can need its vote. */
    private boolean any(Predicate<NodeRow> matches) {
        for (NodeRow node : markedRows()) {
            if (matches.test(node) && greetings.presentLevelOf(node.getNodeId()) < FeatureLevel.SERVED) {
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
                            .filter(UnmigratedNodes::isMarked)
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
