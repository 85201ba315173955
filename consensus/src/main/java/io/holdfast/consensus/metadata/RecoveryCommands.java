package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.PartitionToRecover;
import io.holdfast.internal.v1.RecoveryPhase;
import io.holdfast.internal.v1.ReportSurvivorCommand;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The metadata commands that recover partitions from the loss of their majority (docs/design/recovery.md). Each recovery chooses its survivor
 * once, so a command that is late or repeated changes nothing.
 */
final class RecoveryCommands {
    /** More than the elections that a survivor can have missed. Readers of old topics get terms in 31 bits. */
    private static final long SKIPPED_TERMS = 1_000_000;

    private final MetadataImage image;
    private final CommandContext context;

    private RecoveryCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        RecoveryCommands commands = new RecoveryCommands(image, context);
        return switch (command.getCommandCase()) {
            case BEGIN_RECOVERY -> commands.begin(command.getBeginRecovery());
            case REPORT_SURVIVOR -> commands.report(command.getReportSurvivor());
            case RECORD_FORGOTTEN ->
                image.with(context.index(), image.recoveries().with(command.getRecordForgotten()));
            default -> null;
        };
    }

    private MetadataImage begin(BeginRecoveryCommand command) {
        ClusterNodes nodes = withoutLost(command.getLostList());
        Map<Long, TopicRow.Builder> changed = new HashMap<>();
        for (PartitionToRecover planned : command.getPartitionsList()) {
            PartitionName name = planned.getName();
            TopicRow topic = image.topicIncludingDeleted(name.getTopicId());
            PartitionAssignment before = image.partition(name.getTopicId(), name.getPartition());
            if (topic != null && before != null && before.getRecovery().getId() == planned.getExpectedRecovery()) {
                PartitionRecovery.Builder recovery =
                        nextRecovery(before, nodes).setSkip(Recoveries.skip(image, topic, command.getSkip()));
                if (planned.hasEmptyOn()) {
                    recovery.setEmptyOn(planned.getEmptyOn());
                }
                advance(
                        changed.computeIfAbsent(topic.getTopicId(), id -> topic.toBuilder()),
                        name.getPartition(),
                        recovery);
            }
        }
        boolean isFirst = !changed.isEmpty() && Recoveries.underWay(image).isEmpty();
        return image.with(
                context.index(),
                nodes,
                isFirst ? Recoveries.EMPTY : image.recoveries(),
                image.section(Topics.class)
                        .with(changed.values().stream()
                                .map(TopicRow.Builder::build)
                                .toList()));
    }

    private ClusterNodes withoutLost(List<NodeRow> lost) {
        ClusterNodes nodes = image.clusterNodes();
        for (NodeRow node : lost) {
            if (!nodes.isRemoved(node)) {
                context.events().add("the data of node " + node.getNodeId() + " were declared lost");
                nodes = nodes.withRemoved(node, context.nowMs());
            }
        }
        if (image.supports(FeatureLevel.THIRD)) {
            return nodes;
        }
        context.events().add("the feature level was raised to " + FeatureLevel.THIRD + " for a recovery");
        return nodes.withFeatureLevel(FeatureLevel.THIRD);
    }

    private PartitionRecovery.Builder nextRecovery(PartitionAssignment partition, ClusterNodes nodes) {
        PartitionRecovery last = partition.getRecovery();
        return PartitionRecovery.newBuilder()
                .setId(context.index())
                .setNumber(last.getNumber() + 1)
                .setBeganMs(context.nowMs())
                .setPhase(RecoveryPhase.RECOVERY_PHASE_SEALING)
                .setTerm(last.getTerm())
                .setOffset(last.getOffset())
                .addAllAwaitedNodes(Recoveries.holders(partition).stream()
                        .filter(id -> !nodes.isLost(id))
                        .toList());
    }

    private MetadataImage report(ReportSurvivorCommand command) {
        PartitionName name = command.getPartition();
        TopicRow topic = image.topicIncludingDeleted(name.getTopicId());
        PartitionAssignment before = image.partition(name.getTopicId(), name.getPartition());
        if (topic == null || before == null || before.getRecovery().getId() != command.getRecovery()) {
            return image;
        }
        List<Integer> awaited = new ArrayList<>(before.getRecovery().getAwaitedNodesList());
        if (!awaited.remove((Integer) command.getNodeId())) {
            return image;
        }
        Survivor reported = command.getSurvivor();
        PartitionRecovery.Builder recovery = before.getRecovery().toBuilder();
        recovery.clearAwaitedNodes()
                .addAllAwaitedNodes(awaited)
                .setTerm(Math.max(recovery.getTerm(), reported.getLastTerm()))
                .setOffset(Math.max(recovery.getOffset(), reported.getEndOffset()));
        if (command.hasSurvivor()
                && (!recovery.hasSurvivor()
                        || Recoveries.BY_COMPLETENESS.compare(reported, recovery.getSurvivor()) > 0)) {
            recovery.setSurvivor(reported);
        }
        TopicRow.Builder changed = topic.toBuilder();
        advance(changed, name.getPartition(), recovery);
        return image.with(context.index(), image.section(Topics.class).with(changed.build()));
    }

    /** Gives a partition this recovery. After the last report, its only node is the survivor, and the others leave as in a move. */
    private void advance(TopicRow.Builder topic, int partition, PartitionRecovery.Builder recovery) {
        PartitionAssignment before = topic.getAssignments(partition);
        PartitionAssignment.Builder after =
                topic.getAssignmentsBuilder(partition).clearHandOver().setUnconfirmedChange(context.index());
        if (recovery.getAwaitedNodesCount() > 0 || (!recovery.hasSurvivor() && !recovery.hasEmptyOn())) {
            after.setRecovery(recovery);
            return;
        }
        choose(recovery);
        int chosen = recovery.getSurvivor().getNodeId();
        context.events()
                .add("partition " + topic.getName() + "/" + partition + " has lost its majority, and continues "
                        + (recovery.hasEmptyOn() ? "empty on" : "from") + " node " + chosen + " at offset "
                        + recovery.getOffset());
        after.getFoundersBuilderList().forEach(founder -> founder.setLeft(true));
        for (PartitionAssignment.Builder child : topic.getAssignmentsBuilderList()) {
            if (child.hasParent() && child.getParent().getPartition() == partition) {
                child.getParentBuilder().clearRecordsEnd(); // consumers of the child must not wait for lost records
            }
        }
        after.setRecovery(recovery)
                .clearReplicaNodes()
                .addReplicaNodes(chosen)
                .clearArrivingNodes()
                .clearLeavingNodes()
                .addAllLeavingNodes(Recoveries.holders(before).stream()
                        .filter(node -> node != chosen)
                        .toList());
    }

    private static void choose(PartitionRecovery.Builder recovery) {
        if (recovery.hasSurvivor()) {
            recovery.clearEmptyOn();
        } else {
            recovery.setSurvivor(Survivor.newBuilder()
                    .setNodeId(recovery.getEmptyOn().getNodeId())
                    .setIncarnation(recovery.getEmptyOn().getIncarnation()));
        }
        recovery.setPhase(RecoveryPhase.RECOVERY_PHASE_CHOSEN)
                .setTerm(recovery.getTerm() + SKIPPED_TERMS)
                .setOffset(recovery.getOffset() + recovery.getSkip());
    }
}
