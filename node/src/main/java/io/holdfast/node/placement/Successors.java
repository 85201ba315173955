package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.metadata.ClusterState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chooses who takes over a group that this node leads. Any thread. */
public final class Successors {
    /** How well a member could lead. The best comes first. */
    public enum Fitness {
        READY,
        /** It would move no records to the tier. */
        WITHOUT_STORE,
        /** It could win the election, but would accept no writes until its node has started and applied the log. */
        NOT_READY,
        /** Its disk is nearly full, so it would accept no records. */
        FULL,
        DAMAGED,
        /** It lacks entries, or would refuse to lead because of its disk. */
        BEHIND
    }

    private Successors() {}

    /** The other members among the candidates, the fittest first, and otherwise in their order. */
    public static List<Peer> among(ClusterState state, ReplicatedGroup group, List<Peer> candidates, Fitness worst) {
        Set<String> members = Peer.names(group.members());
        Map<Fitness, List<Peer>> byFitness = new EnumMap<>(Fitness.class);
        for (Peer peer : candidates) {
            if (peer.nodeId() != state.nodeId() && members.contains(peer.name())) {
                byFitness
                        .computeIfAbsent(fitness(state, group, peer.nodeId()), fitness -> new ArrayList<>())
                        .add(peer);
            }
        }
        byFitness.keySet().removeIf(fitness -> fitness.compareTo(worst) > 0);
        return byFitness.values().stream().flatMap(List::stream).toList();
    }

    static Fitness fitness(ClusterState state, ReplicatedGroup group, int node) {
        if (!group.isCaughtUp(node) || state.disks().standsAside(node, group.group())) {
            return Fitness.BEHIND;
        }
        if (state.damaged().nodes(group.group()).contains(node)) {
            return Fitness.DAMAGED;
        }
        if (state.space().isNearlyFull(node)) {
            return Fitness.FULL;
        }
        if (!state.health().isReady(node)) {
            return Fitness.NOT_READY;
        }
        return lacksStore(state, group.group(), node) ? Fitness.WITHOUT_STORE : Fitness.READY;
    }

    /** Whether the group needs the store of the tier, and the node cannot use it. */
    static boolean lacksStore(ClusterState state, GroupId group, int node) {
        return state.health().lacksStore(node) && state.image().tier().has(group.topicId());
    }
}
