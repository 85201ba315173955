package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Other nodes for a partition; or the same nodes in another order, which changes the preferred leader.
 *
 * @param reason explanation for operators
 * @param giver the node that gives its replica away for room, racks or balance; 0 if the change has another reason
 */
public record PlannedChange(
        long topicId, int partition, List<Integer> from, List<Integer> to, String reason, int giver) {
    Optional<KnownDisks.Replica> givenAway() {
        return giver == 0
                ? Optional.empty()
                : Optional.of(new KnownDisks.Replica(GroupId.ofPartition(topicId, partition), giver));
    }

    /** Whether a replica moves, as opposed to only the leadership. */
    public boolean moves() {
        return !new HashSet<>(from).equals(new HashSet<>(to));
    }
}
