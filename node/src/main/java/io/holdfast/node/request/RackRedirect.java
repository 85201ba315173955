package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.RackReplicas;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.RackPreference;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Sends the client of a reading stream to its own rack, when the stream opens or later. Any thread.
 *
 * @param rack empty if the client has none
 * @param fromNanos the client does not want to move before
 */
public record RackRedirect(String rack, long fromNanos) {
    public static final RackRedirect NONE = new RackRedirect("", 0);

    private static final long WAIT_MS_MAX = TimeUnit.HOURS.toMillis(1);

    public static RackRedirect of(RackPreference wanted) {
        GroupNames.checkPlace("", wanted.getRack());
        long waitMs = Bounds.millis("redirect_after", wanted.getRedirectAfter(), 0, WAIT_MS_MAX);
        return new RackRedirect(wanted.getRack(), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs));
    }

    /** @throws Refusal with the address of a node in the rack, if this node is in another one */
    public void checkNode(ClusterState state) {
        if (isDue()) {
            redirect(state, RackReplicas.otherNodeIn(state, rack));
        }
    }

    /** The same for a stream of one partition. */
    public void checkReplica(ClusterState state, GroupId group) {
        if (isDue() && !state.isInRack(rack)) {
            redirect(state, RackReplicas.replicaIn(state, group, rack));
        }
    }

    /** Whether a client with a rack would wait here in vain for the records of a partition. */
    public boolean isStranded(ClusterState state, GroupId group) {
        return !rack.isEmpty() && (state.health().isLeftBehind(group) || RackReplicas.isCutOff(state, group));
    }

    /** The failure of a stream whose replica gets no records. */
    public static Refusal leftBehind() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "use another node: a replica on this one gets no records from its leader");
    }

    private boolean isDue() {
        return !rack.isEmpty() && System.nanoTime() - fromNanos >= 0;
    }

    private static void redirect(ClusterState state, int node) {
        String address = node == 0 ? "" : state.apiAddress(node);
        if (!address.isEmpty()) {
            throw new Refusal(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                    "continue at node " + node + ": it is in the client's rack",
                    Duration.ZERO,
                    Map.of("rack_address", address));
        }
    }
}
