package io.holdfast.node.request;

import com.google.common.collect.Maps;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReplicaState;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads that need no majority, for getting the data out of survivors. With the header {@code holdfast-any-replica}, a call is answered from
 * the node's own metadata and from one replica, as far as these have applied their logs. Any thread.
 */
public final class AnyReplica {
    static final Metadata.Key<String> HEADER =
            Metadata.Key.of("holdfast-any-replica", Metadata.ASCII_STRING_MARSHALLER);
    /** Calls that change something ignore the header. */
    private static final Pattern READING = Pattern.compile(".*/(Describe|Export|Get|List|Lookup|Read|Watch)\\w*");

    private static final Set<ReplicaState> UNREADABLE = Set.of(
            ReplicaState.REPLICA_STATE_DOWN,
            ReplicaState.REPLICA_STATE_EMPTY,
            ReplicaState.REPLICA_STATE_JOINING,
            ReplicaState.REPLICA_STATE_DAMAGED);

    private AnyReplica() {}

    public static boolean isAccepted(MethodDescriptor<?, ?> method, Metadata headers) {
        return "true".equals(headers.get(HEADER))
                && READING.matcher(method.getFullMethodName()).matches();
    }

    /** This node if it has a readable replica, or else the first one that has; 0 if none has. */
    static int node(ClusterState state, GroupId group) {
        Set<Integer> nodes = Maps.filterEntries(
                        state.health().of(group).replicas(),
                        one -> !UNREADABLE.contains(one.getValue())
                                && !(one.getKey() == state.nodeId()
                                        && state.disks().standsAsideHere(group)))
                .keySet();
        return nodes.contains(state.nodeId())
                ? state.nodeId()
                : nodes.stream().findFirst().orElse(0);
    }

    /** @throws Refusal if this node has no readable replica, or if the replica still applies its log after a start */
    public static PartitionReplica local(ClusterState state, GroupId id) {
        PartitionReplica replica = state.replica(id);
        if (replica == null || node(state, id) != state.nodeId()) {
            state.checkNotDeleted(id);
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
        }
        if (!replica.isSettled() && (state.replaying().contains(id) || !(replica.isOpen() || replica.isHibernated()))) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: node " + state.nodeId() + " still opens its replica",
                    Duration.ofMillis(200));
        }
        return replica;
    }
}
