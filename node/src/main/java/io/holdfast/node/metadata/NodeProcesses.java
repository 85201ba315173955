package io.holdfast.node.metadata;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which process runs each node, and which processes are proven to have ended. A process is identified by the time of its start, in
 * milliseconds. A node that only does not answer gives no proof. In memory only. Any thread.
 */
public final class NodeProcesses {
    private final int nodeId;
    private final long own;
    private final Runnable changed;
    private final Map<Integer, Long> latest = new ConcurrentHashMap<>();
    private final Map<Integer, Long> ended = new ConcurrentHashMap<>();

    NodeProcesses(int nodeId, long own, Runnable changed) {
        this.nodeId = nodeId;
        this.own = own;
        this.changed = changed;
    }

    /** The process of this node. */
    public long own() {
        return own;
    }

    /** The process of another node that answered last; 0 if it is unknown. */
    public long latest(int node) {
        return latest.getOrDefault(node, 0L);
    }

    /** An answer corrects {@link #ended}: a firewall or a proxy can refuse connections for a process that still runs. */
    public void answered(int node, long process) {
        Long before = latest.put(node, process);
        boolean isBack = ended.remove(node, process);
        if (isBack || before == null || before != process) {
            changed.run();
        }
    }

    /** Records that nothing listens on the port of this process any more. */
    public void ended(int node, long process) {
        ended.put(node, process);
        changed.run();
    }

    public boolean hasEnded(int node, long process) {
        return node == nodeId ? process != own : process < latest(node) || process == ended.getOrDefault(node, -1L);
    }
}
