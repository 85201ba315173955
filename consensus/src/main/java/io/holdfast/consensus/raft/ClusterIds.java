package io.holdfast.consensus.raft;

/** The rule by which the two ends of each connection between nodes compare their clusters. */
public final class ClusterIds {
    private ClusterIds() {}

    /** An empty id differs from none: its node has no cluster yet, or is of a version that does not send the id. */
    public static boolean differ(String own, String other) {
        return !own.isEmpty() && !other.isEmpty() && !own.equals(other);
    }

    /** The reason that a refused caller is given. */
    public static String refusal(String own, String caller) {
        return "the node at this address belongs to cluster " + own + ", but its caller belongs to " + caller;
    }
}
