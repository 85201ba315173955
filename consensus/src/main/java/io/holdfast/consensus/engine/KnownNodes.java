package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.Peer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The addresses of other nodes, and when each was last heard from. Any thread. */
final class KnownNodes {
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Long> heard = new ConcurrentHashMap<>();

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
        return Peer.of(name, address(name));
    }

    /** Empty if it is unknown. */
    String address(String name) {
        return addresses.getOrDefault(name, "");
    }

    /** Records that something has arrived from that node. */
    void heard(String name) {
        heard.put(name, System.nanoTime() / 1_000_000);
    }

    /** Time at which that node was last heard from; very early if never. */
    long heardMs(String name) {
        return heard.getOrDefault(name, Long.MIN_VALUE / 2);
    }
}
