package io.holdfast.node.gateway;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.LeaderEpochs;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A topic that a caller may see, as it was at the time of the lookup. Leaders are the current ones. Any thread. */
public final class TopicView {
    /** The leader epoch of a topic that has none. */
    public static final int NO_EPOCH = LeaderEpochs.NONE;

    private final TopicRow row;
    private final ClusterState state;

    public TopicView(TopicRow row, ClusterState state) {
        this.row = row;
        this.state = state;
    }

    public String name() {
        return row.getName();
    }

    /** No other topic ever has this id, not even a later one with the same name. */
    public long id() {
        return row.getTopicId();
    }

    public TopicConfig config() {
        return row.getConfig();
    }

    /** The same for all partitions, and for the whole life of the topic. */
    public int leaderEpoch() {
        return LeaderEpochs.of(row);
    }

    public int partitionCount() {
        return row.getAssignmentsCount();
    }

    public boolean has(int partition) {
        return partition >= 0 && partition < row.getAssignmentsCount();
    }

    /** In the order of their numbers. */
    public List<PartitionView> partitions() {
        return IntStream.range(0, partitionCount()).mapToObj(this::partition).toList();
    }

    /** The nodes whose replicas of a partition are up and have caught up. */
    public List<Integer> inSync(int partition) {
        return state.health().of(MetadataImage.group(row, partition)).inSync();
    }

    /** Whether no majority of a partition's replicas answers this node. */
    public boolean isUnreachable(int partition) {
        PartitionView view = has(partition) ? partition(partition) : null;
        return view != null && 2 * view.down().size() >= view.replicas().size();
    }

    public PartitionView partition(int partition) {
        PartitionAssignment assignment = row.getAssignments(partition);
        List<Integer> replicas = assignment.getReplicaNodesList();
        boolean moves = assignment.getUnconfirmedChange() != 0;
        return new PartitionView(
                state.answeringLeader(MetadataImage.group(row, partition)),
                replicas,
                replicas.stream().filter(state::isDown).toList(),
                moves ? assignment.getArrivingNodesList() : List.of(),
                moves ? assignment.getLeavingNodesList() : List.of());
    }

    /** Null if the partition has taken no keys from another one, or does not exist. */
    public LogFollower.@Nullable Parent parent(int partition) {
        return LogFollower.Parent.of(row, partition);
    }

    /** The size of this node's replica of a partition; 0 if it has none. */
    public long bytesHere(int partition) {
        PartitionReplica replica = state.replica(MetadataImage.group(row, partition));
        return replica == null || replica.damage() != null || replica.highWatermark() == 0
                ? 0
                : replica.log().bytesOnDisk();
    }
}
