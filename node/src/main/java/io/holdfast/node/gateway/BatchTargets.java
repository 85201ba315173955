package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicPartition;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one connection needs to know about a partition before it sends a batch there. It tells nothing about topics to which the caller may
 * not publish. Each batch asks, so it remembers the permitted topics until users or permissions change. One thread at a time.
 */
public final class BatchTargets {
    private static final int REMEMBERED_MAX = 1_000;

    private final ClusterState state;
    private final AccessControl access;

    private final Set<String> permitted = new HashSet<>();
    private @Nullable Principal permittedTo;
    private @Nullable Object permittedBy;

    BatchTargets(ClusterState state, AccessControl access) {
        this.state = state;
        this.access = access;
    }

    /**
     * The sequence that a partition expects from a producer. It is 0 if the partition does not know the producer in this epoch, and if a batch
     * of the caller would be refused anyway.
     */
    public long nextSequence(RequestContext context, TopicPartition partition, long producerId, int epoch) {
        if (!mayPublish(context.principal(), partition.getTopic())) {
            return 0;
        }
        try {
            PartitionReplica replica = state.replica(state.group(partition));
            return replica == null
                    ? 0
                    : replica.component(ReplicaProducers.class).nextSequence(producerId, epoch);
        } catch (Refusal e) {
            return 0;
        }
    }

    /** False also if a batch of the caller would be refused anyway. */
    public boolean hasOneReplica(RequestContext context, String topic) {
        TopicRow row = state.image().topic(topic);
        return row != null && new TopicView(row, state).replicas() == 1 && mayPublish(context.principal(), topic);
    }

    private boolean mayPublish(Principal principal, String topic) {
        if (!access.isEnforced()) {
            return true;
        }
        Object users = state.image().users();
        if (users != permittedBy || !principal.equals(permittedTo) || permitted.size() >= REMEMBERED_MAX) {
            permitted.clear();
            permittedBy = users;
            permittedTo = principal;
        }
        if (permitted.contains(topic)) {
            return true;
        }
        // Only names of existing topics are kept, because a client can send very long ones.
        TopicRow row = state.image().topic(topic);
        if (row == null || !access.may(principal, Need.topic(Action.ACTION_PUBLISH, topic))) {
            return false;
        }
        permitted.add(row.getName());
        return true;
    }
}
