package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.ChangeReplicasCommand;
import io.holdfast.internal.v1.ConfirmReplicasCommand;
import io.holdfast.internal.v1.ConfirmedReplicas;
import io.holdfast.internal.v1.Founder;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeStateRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RecoveryPhase;
import io.holdfast.internal.v1.ReplicaChange;
import io.holdfast.internal.v1.SetNodeStateCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.NodeState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The metadata commands about nodes and the placement of replicas. Each computes the next image from the current one and the command. A
 * command that is late, repeated or based on outdated metadata changes nothing.
 *
 * <p>A replica moves in two steps, and an interruption after either one is safe. First, a change sets the new nodes. The previous nodes are
 * kept as "leaving", because they may still be members of the Raft group. When the group's members match the change, its leader sends a
 * confirmation, which removes the leaving nodes.
 */
final class NodeCommands {
    private static final String STATE_PREFIX = "NODE_STATE_";

    private final MetadataImage image;
    private final ClusterNodes nodes;
    private final CommandContext context;

    private NodeCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.nodes = image.clusterNodes();
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        NodeCommands commands = new NodeCommands(image, context);
        return switch (command.getCommandCase()) {
            case REGISTER_NODE -> commands.register(command.getRegisterNode().getNode());
            case RAISE_FEATURE_LEVEL ->
                commands.raise(command.getRaiseFeatureLevel().getLevel());
            case SET_NODE_STATE -> commands.setState(command.getSetNodeState());
            case REMOVE_NODE -> commands.remove(command.getRemoveNode().getNodeId());
            case CHANGE_REPLICAS -> commands.change(command.getChangeReplicas());
            case CONFIRM_REPLICAS -> commands.confirm(command.getConfirmReplicas());
            default -> null;
        };
    }

    private MetadataImage register(NodeRow node) {
        if (nodes.isRemoved(node)) {
            context.refuse(MetadataResult.METADATA_RESULT_NODE_REMOVED);
            return image;
        }
        int level = nodes.featureLevel();
        if (node.getFeatureLevel() < level) {
            context.refuse(MetadataResult.METADATA_RESULT_NODE_TOO_OLD);
            context.reply().setMessage(FeatureLevel.tooOld(node.getNodeId(), node.getFeatureLevel(), level));
            return image;
        }
        NodeRow before = image.nodes().get(node.getNodeId());
        if (node.equals(before)) {
            return image;
        }
        if (before == null) {
            context.events().add("node " + node.getNodeId() + " joined with address " + node.getApiAddress());
        } else if (!before.getIncarnation().equals(node.getIncarnation())) {
            context.events().add("node " + node.getNodeId() + " returned without its data: it will receive new copies");
        } else {
            context.events()
                    .add("node " + node.getNodeId() + " now has address " + node.getApiAddress() + " and version "
                            + node.getVersion());
        }
        if (!image.nodes().isEmpty()) {
            return image.with(context.index(), nodes.with(node).asOf(context.nowMs()));
        }
        // A new cluster can use the highest level, because it has no nodes with older versions.
        return image.formedAt(context.nowMs())
                .with(context.index(), nodes.with(node).withFeatureLevel(node.getFeatureLevel()));
    }

    private MetadataImage raise(int level) {
        int before = nodes.featureLevel();
        if (level <= before) {
            return image;
        }
        if (level > FeatureLevel.common(image.nodes().values())) {
            context.refuse("upgrade nodes "
                    + FeatureLevel.heldBackBy(image.nodes().values())
                    + " first: they do not support feature level " + level);
            return image;
        }
        context.events().add("the feature level was raised from " + before + " to " + level);
        return image.with(context.index(), nodes.withFeatureLevel(level));
    }

    private MetadataImage setState(SetNodeStateCommand command) {
        int nodeId = command.getNodeId();
        if (!image.nodes().containsKey(nodeId)) {
            context.refuse(MetadataResult.METADATA_RESULT_NODE_NOT_FOUND);
            return image;
        }
        if (nodes.state(nodeId) == command.getState()) {
            return image;
        }
        context.events()
                .add("node " + nodeId + " was set to "
                        + command.getState()
                                .name()
                                .substring(STATE_PREFIX.length())
                                .toLowerCase(Locale.ROOT));
        return image.with(
                context.index(),
                nodes.with(NodeStateRow.newBuilder()
                        .setNodeId(nodeId)
                        .setState(command.getState())
                        .setSinceMs(context.nowMs())
                        .build()));
    }

    private MetadataImage remove(int nodeId) {
        NodeRow node = image.nodes().get(nodeId);
        if (node == null) {
            context.refuse(MetadataResult.METADATA_RESULT_NODE_NOT_FOUND);
            return image;
        }
        if (nodes.state(nodeId) != NodeState.NODE_STATE_REMOVING || image.isUsed(nodeId)) {
            context.refuse("wait until node " + nodeId + " has no replicas");
            return image;
        }
        context.events().add("node " + nodeId + " has no replicas any more and was removed");
        return image.with(context.index(), nodes.without(node, context.nowMs()).asOf(context.nowMs()));
    }

    private MetadataImage change(ChangeReplicasCommand command) {
        Map<Long, TopicRow.Builder> changed = new HashMap<>();
        for (ReplicaChange change : command.getChangesList()) {
            TopicRow.Builder topic = topic(changed, change.getTopicId(), change.getPartition());
            if (topic == null) {
                continue;
            }
            PartitionAssignment before = topic.getAssignments(change.getPartition());
            if (!before.getReplicaNodesList().equals(change.getExpectedNodesList())
                    || !isPossible(change)
                    || Recoveries.isUnderWay(before)) {
                continue;
            }
            topic.setAssignments(change.getPartition(), changed(before, change, command.getKeepsFounders()));
            context.events()
                    .add("partition " + topic.getName() + "/" + change.getPartition() + " moves from nodes "
                            + change.getExpectedNodesList() + " to " + change.getReplicaNodesList() + ": "
                            + change.getReason());
        }
        return withTopics(changed.values());
    }

    private boolean isPossible(ReplicaChange change) {
        Set<Integer> nodes = new HashSet<>(change.getReplicaNodesList());
        return !nodes.isEmpty()
                && nodes.size() == change.getReplicaNodesCount()
                && image.nodes().keySet().containsAll(nodes);
    }

    private PartitionAssignment changed(PartitionAssignment before, ReplicaChange change, boolean keepsFounders) {
        Set<Integer> now = new LinkedHashSet<>(change.getReplicaNodesList());
        PartitionAssignment.Builder after =
                before.toBuilder().clearReplicaNodes().addAllReplicaNodes(now);
        if (now.equals(new HashSet<>(before.getReplicaNodesList()))) {
            return after.build(); // only the preferred leader changes
        }
        // Every node that was assigned since the last confirmation may be a member.
        Set<Integer> leaving = new LinkedHashSet<>(before.getLeavingNodesList());
        leaving.addAll(before.getReplicaNodesList());
        leaving.removeAll(now);
        List<Integer> arriving = new ArrayList<>(now);
        arriving.removeIf(node -> !before.getArrivingNodesList().contains(node)
                && (before.getReplicaNodesList().contains(node)
                        || before.getLeavingNodesList().contains(node)));
        after.setUnconfirmedChange(context.index())
                .clearHandOver() // a hand-over needs members that do not change
                .clearLeavingNodes()
                .addAllLeavingNodes(leaving)
                .clearArrivingNodes()
                .addAllArrivingNodes(arriving);
        return (keepsFounders ? after : withFoundersLeft(after)).build();
    }

    /** Marks the founders that are not assigned, because they may delete their votes. */
    private static PartitionAssignment.Builder withFoundersLeft(PartitionAssignment.Builder partition) {
        for (Founder.Builder founder : partition.getFoundersBuilderList()) {
            if (!partition.getReplicaNodesList().contains(founder.getNodeId())) {
                founder.setLeft(true);
            }
        }
        return partition;
    }

    private MetadataImage confirm(ConfirmReplicasCommand command) {
        Map<Long, TopicRow.Builder> changed = new HashMap<>();
        for (ConfirmedReplicas confirmed : command.getConfirmedList()) {
            TopicRow.Builder topic = topic(changed, confirmed.getTopicId(), confirmed.getPartition());
            if (topic == null) {
                continue;
            }
            PartitionAssignment before = topic.getAssignments(confirmed.getPartition());
            if (before.getUnconfirmedChange() == 0
                    || before.getUnconfirmedChange() != confirmed.getChange()
                    || before.getRecovery().getPhase() == RecoveryPhase.RECOVERY_PHASE_SEALING) {
                continue;
            }
            topic.setAssignments(
                    confirmed.getPartition(),
                    withFoundersLeft(before.toBuilder())
                            .clearUnconfirmedChange()
                            .clearLeavingNodes()
                            .clearArrivingNodes());
            if (before.hasRecovery()) {
                topic.getAssignmentsBuilder(confirmed.getPartition())
                        .getRecoveryBuilder()
                        .setPhase(RecoveryPhase.RECOVERY_PHASE_DONE);
            }
            context.events()
                    .add("partition " + topic.getName() + "/" + confirmed.getPartition() + " has moved to nodes "
                            + before.getReplicaNodesList());
        }
        return withTopics(changed.values());
    }

    private MetadataImage withTopics(Collection<TopicRow.Builder> changed) {
        if (changed.isEmpty()) {
            return image;
        }
        List<TopicRow> rows = changed.stream().map(TopicRow.Builder::build).toList();
        return image.with(context.index(), image.section(Topics.class).with(rows));
    }

    /** The topic, including changes that this command has already made; null if it has no such partition. */
    private TopicRow.@Nullable Builder topic(Map<Long, TopicRow.Builder> changed, long topicId, int partition) {
        TopicRow.Builder topic = changed.get(topicId);
        if (topic == null) {
            TopicRow row = image.topicIncludingDeleted(topicId);
            if (row == null) {
                return null;
            }
            topic = row.toBuilder();
            changed.put(topicId, topic);
        }
        return partition < 0 || partition >= topic.getAssignmentsCount() ? null : topic;
    }
}
