package io.holdfast.node.metadata;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which process runs each node, and which processes are proven to have ended. A process is identified by the time of its start, in
 * milliseconds. A node that only does not answer gives no proof. In memory only. Any thread.
 */
public final class NodeProcesses {
    private static final String OWNED_PREFIX = "__holdfast-";
    private static final Pattern OWNED = Pattern.compile(OWNED_PREFIX + "[^@]*@(-?\\d{1,10})-(\\d{1,18})");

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

    /** A name for something that is of no use after the end of this process. */
    public String ownedName(String purpose) {
        return OWNED_PREFIX + purpose + "@" + nodeId + "-" + own;
    }

    /** Whether it is an {@link #ownedName} of a process that has ended. */
    public boolean hasOwnerEnded(String name) {
        Matcher owner = OWNED.matcher(name);
        return owner.matches() && hasEnded((int) Long.parseLong(owner.group(1)), Long.parseLong(owner.group(2)));
    }

    public boolean hasEnded(int node, long process) {
        return node == nodeId ? process != own : process < latest(node) || process == ended.getOrDefault(node, -1L);
    }
}
