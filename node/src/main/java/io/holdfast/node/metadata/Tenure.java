package io.holdfast.node.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;

/**
 * A time in which only this node can have seen uses of a partition. A time of last use that is kept in memory holds only within one tenure:
 * a node can lose the leadership and get it back without noticing. Any thread.
 *
 * <p>A hibernated partition serves without a term. So only its preferred leader takes uses then, and keeps its tenure in the next term.
 */
public final class Tenure {
    public static final long NONE = -1;

    private volatile long seen = NONE;

    /**
     * Whether the tenure is that of the last call. Otherwise it counts as a use, because only another node knows whether there was one.
     *
     * @param use runs first, so that no other thread finds the old time of use in the new tenure
     */
    public boolean continues(long tenure, Runnable use) {
        if (tenure == seen) {
            return true;
        }
        use.run();
        seen = tenure;
        return false;
    }

    /** A number that changes when another node may have seen a use. {@link #NONE} while the replica neither leads nor is hibernated. */
    public static long of(ClusterState state, PartitionReplica replica) {
        long term = replica.group().term();
        return replica.ledSinceTerm(term).stream()
                .map(first -> isPreferred(state, replica) ? first : term)
                .findAny()
                .orElse(NONE);
    }

    /**
     * Call it before a use, and before something expires. The preferred leader may only be cut off, and learns of this node from the new term.
     *
     * @throws Refusal NOT_LEADER if the partition is hibernated and prefers another node. It is then being activated
     */
    public static void checkNotStandingIn(ClusterState state, PartitionReplica replica) {
        if (replica.isHibernated() && !isPreferred(state, replica)) {
            replica.activate();
            throw replica.notLeader();
        }
    }

    private static boolean isPreferred(ClusterState state, PartitionReplica replica) {
        return state.placement(replica.group().group()).indexOf(state.nodeId()) == 0;
    }
}
