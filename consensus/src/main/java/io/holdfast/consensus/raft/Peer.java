package io.holdfast.consensus.raft;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * A node as a Raft peer. The peer name includes the incarnation of the node's data. A node that lost its data directory returns with a new
 * name. It is then a member of no group, so it cannot vote without remembering its earlier votes (docs/design/cluster.md).
 *
 * @param address host:port of its Raft port
 */
public record Peer(int nodeId, String incarnation, String address) {
    private static final String SEPARATOR = "-";

    public String name() {
        return nodeId + SEPARATOR + incarnation;
    }

    /** The node id in a peer name. */
    public static int nodeIdOf(String name) {
        return Integer.parseInt(name.substring(0, name.indexOf(SEPARATOR)));
    }

    /** Creates a peer from its {@link #name}. */
    public static Peer of(String name, String address) {
        return new Peer(nodeIdOf(name), name.substring(name.indexOf(SEPARATOR) + 1), address);
    }

    public static Set<String> names(Collection<Peer> peers) {
        Set<String> names = new HashSet<>();
        peers.forEach(peer -> names.add(peer.name()));
        return names;
    }
}
