package io.holdfast.client;

import java.util.List;
import java.util.Map;

/**
 * Which replicas of a partition, or of the metadata, are up and have caught up.
 *
 * @param replicas by node id
 */
public record Replication(Condition condition, Map<Integer, State> replicas) {
    /** What the replicas can do together. */
    public enum Condition {
        HEALTHY,
        /** A majority is in sync, but fewer replicas than configured. */
        UNDER_REPLICATED,
        /** A majority is up, but still starts, catches up or elects a leader. */
        RECOVERING,
        /** There is no majority without replicas that are down or damaged. */
        MAJORITY_DOWN,
        /** At least half of the voters have lost their data. An operator must recover from that. */
        MAJORITY_LOST
    }

    /** The state of one replica. */
    public enum State {
        /** It votes and has caught up. It can be hibernated. */
        IN_SYNC,
        /** It votes, but lacks entries that another replica has. */
        BEHIND,
        /** It votes, but has known no leader for 10 seconds. */
        LEADERLESS,
        /** It moves to or from its node, and does not vote. */
        JOINING,
        /** Its node has lost its data. It votes again when it has a copy. */
        EMPTY,
        /** Damage has stopped it. */
        DAMAGED,
        /** Its node has not reported on its replicas yet. */
        STARTING,
        /** Its node does not answer. */
        DOWN
    }

    /** Whether a majority is in sync, so that writes succeed. */
    public boolean isAvailable() {
        return condition == Condition.HEALTHY || condition == Condition.UNDER_REPLICATED;
    }

    /** The ids of the nodes whose replicas have this state, in ascending order. */
    public List<Integer> nodes(State state) {
        return replicas.keySet().stream()
                .filter(node -> replicas.get(node) == state)
                .sorted()
                .toList();
    }
}
