package io.holdfast.consensus.engine;

import io.holdfast.consensus.AwakeClock;
import io.holdfast.consensus.raft.Peer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The addresses of other nodes, and when each was last heard from. Any thread. */
final class KnownNodes {
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Long> heard = new ConcurrentHashMap<>();

    /** End of the last pause that was excluded. Guarded by this object. */
    private long pauseEndMs = Long.MIN_VALUE;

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

    /**
     * A loop could not read between these times, so that is no silence of the other nodes. A short part still counts, so that even a node
     * that is always slow notices when it is cut off.
     */
    synchronized void excludePause(long fromMs, long untilMs) {
        long pauseMs = untilMs - Math.max(fromMs, pauseEndMs) - AwakeClock.STEP_MS_MAX;
        if (pauseMs > 0) {
            pauseEndMs = untilMs;
            heard.replaceAll((name, heardMs) -> Math.min(heardMs + pauseMs, untilMs));
        }
    }

    /** Time at which that node was last heard from, plus the pauses of this node since then; very early if never. */
    long heardMs(String name) {
        return heard.getOrDefault(name, Long.MIN_VALUE / 2);
    }
}
