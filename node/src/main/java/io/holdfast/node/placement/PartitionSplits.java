package io.holdfast.node.placement;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConfirmSplitsCommand;
import io.holdfast.internal.v1.ConfirmedSplit;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits partitions that this node leads, as the metadata requires, and confirms at which offset each split took effect
 * (docs/design/cluster.md). When the transactions from before the split have ended, it reports where their records end.
 * When all those records are gone, it confirms that the split is over.
 * It can be interrupted at any point, because a repeated split returns the same offset.
 * The reconciler calls it, on one thread.
 */
final class PartitionSplits {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionSplits.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ClusterState state;
    private final MetadataClient metadata;
    private final Set<GroupId> splitting = ConcurrentHashMap.newKeySet();

    PartitionSplits(ClusterState state, MetadataClient metadata) {
        this.state = state;
        this.metadata = metadata;
    }

    void keep(MetadataImage image) {
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            if (TopicKeys.hasGrown(topic)) {
                keep(topic);
            }
        }
    }

    private void keep(TopicRow topic) {
        Set<Integer> toSplit = new HashSet<>();
        for (PartitionAssignment assignment : topic.getAssignmentsList()) {
            if (TopicKeys.isSplitting(assignment)) {
                toSplit.add(assignment.getParent().getPartition());
            } else if (assignment.hasParent()) {
                try {
                    follow(topic, assignment.getParent());
                } catch (Refusal e) { // the other partitions must not wait for this one
                    LOG.debug("cannot read a split partition of {} yet: {}", topic.getName(), e.message());
                }
            }
        }
        toSplit.forEach(parent -> split(topic, parent));
    }

    private void split(TopicRow topic, int parent) {
        PartitionReplica replica = led(topic, parent);
        GroupId group = MetadataImage.group(topic, parent);
        if (replica == null || !splitting.add(group)) {
            return;
        }
        replica.commands()
                .split(topic.getSplitVersion())
                .thenCompose(end -> {
                    LOG.info("{}/{} was split at offset {}", topic.getName(), parent, end);
                    return metadata.submit(
                            command(ConfirmedSplit.newBuilder()
                                    .setTopicId(topic.getTopicId())
                                    .setParent(parent)
                                    .setSplitVersion(topic.getSplitVersion())
                                    .setEndOffset(end)),
                            PATIENCE);
                })
                .whenComplete((ok, failure) -> {
                    splitting.remove(group);
                    if (failure != null) {
                        LOG.info("could not split {}/{} yet: {}", topic.getName(), parent, failure.getMessage());
                    }
                });
    }

    /** Reports what is left of the parent's records from before the split. */
    private void follow(TopicRow topic, ParentPartition parent) {
        PartitionReplica replica = led(topic, parent.getPartition());
        GroupId group = MetadataImage.group(topic, parent.getPartition());
        if (replica == null || splitting.contains(group)) {
            return;
        }
        long end = parent.getEndOffset();
        ConfirmedSplit.Builder split = ConfirmedSplit.newBuilder()
                .setTopicId(topic.getTopicId())
                .setParent(parent.getPartition())
                .setSplitVersion(topic.getSplitVersion())
                .setEndOffset(end);
        if (replica.log().firstOffset() >= end) {
            split.setIsOver(true);
        } else if (parent.hasRecordsEnd()) {
            split.setIsOver(replica.log().firstOffset() >= parent.getRecordsEnd());
        } else if (replica.stableOffset() >= end) {
            split.setRecordsEnd(replica.log().recordsEnd(end));
        }
        if ((split.getIsOver() || split.hasRecordsEnd()) && splitting.add(group)) {
            metadata.submit(command(split), PATIENCE).whenComplete((ok, failure) -> splitting.remove(group));
        }
    }

    private static MetadataCommand command(ConfirmedSplit.Builder split) {
        return MetadataCommand.newBuilder()
                .setConfirmSplits(ConfirmSplitsCommand.newBuilder().addConfirmed(split))
                .build();
    }

    /** The local replica if it leads, or if it is hibernated and the preferred leader. */
    private @Nullable PartitionReplica led(TopicRow topic, int partition) {
        PartitionReplica replica = state.replica(MetadataImage.group(topic, partition));
        boolean leads = replica != null
                && (replica.isSettled()
                        ? replica.group().isReadyLeader()
                        : state.leader(MetadataImage.group(topic, partition)) == state.nodeId());
        return leads ? replica : null;
    }
}
