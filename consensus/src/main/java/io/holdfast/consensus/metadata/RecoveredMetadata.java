package io.holdfast.consensus.metadata;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.ProducersSection;
import io.holdfast.internal.v1.TopicRow;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The checkpoint from which the metadata group continues after it has lost its majority (docs/design/recovery.md). Partitions and clients
 * may know indexes, ids and epochs from entries that are lost, so all counters skip ahead. A pure function.
 */
public final class RecoveredMetadata {
    /** More than a survivor can have missed, and few enough for the 31 bits of a leader epoch, which is an index. */
    private static final long ENTRIES_SKIPPED = 100_000_000;
    /** One entry reserves many ids. */
    private static final long PRODUCER_IDS_SKIPPED = ENTRIES_SKIPPED << 16;

    private static final int EPOCHS_SKIPPED = 1_000_000;

    private RecoveredMetadata() {}

    /** @param engines of the replicas that the survivor has */
    public static MetadataImageRow of(
            StoredMetadata stored, int survivor, Map<GroupId, PartitionEngine> engines, long nowMs) {
        long index = stored.last().index() + ENTRIES_SKIPPED;
        CommandContext context = new CommandContext(index, Math.max(nowMs, stored.nowMs()), MetadataReply.newBuilder());
        context.events()
                .add("the metadata were recovered from entry " + stored.last().index() + " of node " + survivor);
        MetadataImage image = stored.image().with(index, stored.image().events().with(context));
        MetadataImageRow.Builder row = image.toRow(index, stored.last().term() + 1, context.nowMs()).toBuilder();
        raiseCounters(row, image);
        row.getBackupHoldsBuilderList()
                .forEach(hold -> hold.setGeneration(index)); // a running backup must take a new cut
        for (TopicRow.Builder topic : row.getTopicsBuilder().getTopicsBuilderList()) {
            overruleLostSplits(topic, index);
            decideHandOvers(topic, engines, index);
        }
        return row.build();
    }

    /** The recovered metadata with a recovery of each partition, for a single node whose checkpoints may have gone back. */
    public static MetadataImageRow withSkippedOffsets(MetadataImageRow recovered) throws IOException {
        MetadataImage image = MetadataImage.of(recovered);
        BeginRecoveryCommand.Builder begin = BeginRecoveryCommand.newBuilder().setSkip(Recoveries.SKIP_MIN);
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                begin.addPartitionsBuilder()
                        .setExpectedRecovery(
                                topic.getAssignments(p).getRecovery().getId())
                        .getNameBuilder()
                        .setTopicId(topic.getTopicId())
                        .setPartition(p);
            }
        }
        long index = recovered.getAppliedIndex() + 1;
        MetadataCommand command =
                MetadataCommand.newBuilder().setBeginRecovery(begin).build();
        return MetadataCommands.apply(image, index, recovered.getNowMs(), command, MetadataReply.newBuilder())
                .toRow(index, recovered.getAppliedTerm(), recovered.getNowMs());
    }

    private static void raiseCounters(MetadataImageRow.Builder row, MetadataImage image) {
        row.getTopicsBuilder().setNextId(image.nextTopicId() + ENTRIES_SKIPPED);
        row.getQueueGroupsBuilder().setNextId(image.groups().nextId() + ENTRIES_SKIPPED);
        if (image.supports(FeatureLevel.SECOND)) {
            row.getGroupSnapshotsBuilder().setNextId(image.snapshots().nextId() + ENTRIES_SKIPPED);
        }
        ProducersSection.Builder producers = row.getProducersBuilder();
        producers.setNextId(producers.getNextId() + PRODUCER_IDS_SKIPPED);
        producers.setNextNamedEpoch(producers.getNextNamedEpoch() + EPOCHS_SKIPPED);
        producers.getNamedBuilderList().forEach(named -> named.setEpoch(named.getEpoch() + EPOCHS_SKIPPED));
    }

    /**
     * A partition that was split by a lost entry refuses all keys that are routed by older ranges. So the known ranges get a version above
     * those of all lost entries. The parents of a split that is under way get it when they confirm the split.
     */
    private static void overruleLostSplits(TopicRow.Builder topic, long index) {
        Set<Integer> parents = topic.getAssignmentsList().stream()
                .filter(TopicKeys::isSplitting)
                .map(child -> child.getParent().getPartition())
                .collect(Collectors.toSet());
        if (!parents.isEmpty()) {
            topic.setSplitVersion(index);
        }
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            if (!parents.contains(p)) {
                topic.getAssignmentsBuilder(p).setKeysVersion(index);
            }
        }
    }

    /** A hand-over has succeeded if the survivor's replica has changed its engine. The others are cancelled. */
    private static void decideHandOvers(TopicRow.Builder topic, Map<GroupId, PartitionEngine> engines, long index) {
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            PartitionAssignment.Builder partition = topic.getAssignmentsBuilder(p);
            PartitionEngine here = engines.get(GroupId.ofPartition(topic.getTopicId(), p));
            if (partition.getHandOver() != 0 && here != null && here != partition.getEngine()) {
                partition.setEngine(here).setEngineSince(index);
            }
            partition.clearHandOver();
        }
    }
}
