package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.AddPartitionsCommand;
import io.holdfast.internal.v1.ConfirmSplitsCommand;
import io.holdfast.internal.v1.ConfirmedSplit;
import io.holdfast.internal.v1.KeyRange;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Adds partitions to a topic, in two steps (docs/design/cluster.md). First the new partitions exist but have no keys. Then the leader of
 * each parent partition reports the offset after which it refuses the keys that move, and the new partition takes them over. A topic
 * with Kafka's partitioner has no ranges to split: its new partitions have keys at once.
 */
public final class TopicSplits {
    /** Why a topic with a dedup window cannot grow. */
    public static final String HAS_DEDUP_WINDOW =
            "remove the dedup window before you add partitions: message ids of a key that moves"
                    + " would be unknown in its new partition";

    private final CommandContext context;

    TopicSplits(CommandContext context) {
        this.context = context;
    }

    private record Piece(int parent, boolean isNew, long first, long last) {
        long size() {
            return last - first + 1;
        }
    }

    /**
     * Plans new partitions: repeatedly divides the largest range of hashes into halves and assigns the upper half to a new partition.
     *
     * @return keys and parents of {@code more} partitions
     * @throws IllegalArgumentException if there are not enough hashes
     */
    public static List<PartitionAssignment> plan(TopicRow topic, int more) {
        if (!TopicKeys.hasRanges(topic)) {
            return Collections.nCopies(more, PartitionAssignment.getDefaultInstance());
        }
        List<Piece> pieces = new ArrayList<>();
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            KeyRange range = TopicKeys.range(topic, p);
            pieces.add(new Piece(p, false, TopicKeys.first(range), TopicKeys.last(range)));
        }
        for (int i = 0; i < more; i++) {
            int largest = 0;
            for (int p = 1; p < pieces.size(); p++) {
                if (pieces.get(p).size() > pieces.get(largest).size()) {
                    largest = p;
                }
            }
            Piece whole = pieces.get(largest);
            if (whole.size() < 2) {
                throw new IllegalArgumentException("there are not enough key hashes");
            }
            long middle = whole.first + whole.size() / 2;
            pieces.set(largest, new Piece(whole.parent, whole.isNew, whole.first, middle - 1));
            pieces.add(new Piece(whole.parent, true, middle, whole.last));
        }
        return pieces.stream()
                .filter(Piece::isNew)
                .map(piece -> PartitionAssignment.newBuilder()
                        .setKeys(KeyRange.newBuilder()
                                .setFirst((int) piece.first)
                                .setLast((int) piece.last))
                        .setParent(ParentPartition.newBuilder().setPartition(piece.parent))
                        .build())
                .toList();
    }

    /** Whether the topic has new partitions without keys. */
    public static boolean isUnderWay(TopicRow topic) {
        return TopicKeys.hasGrown(topic) && topic.getAssignmentsList().stream().anyMatch(TopicKeys::isSplitting);
    }

    MetadataImage add(MetadataImage image, AddPartitionsCommand command) {
        TopicRow topic = image.topic(command.getTopic());
        if (topic == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        if (topic.getConfig().hasDedupWindow()) {
            context.refuse(HAS_DEDUP_WINDOW);
            return image;
        }
        if (isUnderWay(topic)
                || topic.getAssignmentsCount() != command.getExpectedPartitions()
                || !isPlannedFor(topic, command.getAssignmentsList())) {
            context.refuse("try again in a moment: topic '" + topic.getName() + "' is still receiving new partitions");
            return image;
        }
        TopicRow.Builder grown = topic.toBuilder().setVersion(context.index());
        if (TopicKeys.hasRanges(topic)) {
            grown.setSplitVersion(context.index());
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                grown.getAssignmentsBuilder(p).setKeys(TopicKeys.range(topic, p));
            }
        }
        command.getAssignmentsList()
                .forEach(added -> grown.addAssignments(
                        image.engines().onTarget(image.clusterNodes().withFounders(added))));
        context.reply().setTopic(grown);
        context.events()
                .add("topic " + topic.getName() + " gets " + command.getAssignmentsCount() + " more partitions, "
                        + grown.getAssignmentsCount() + " in all");
        return image.with(context.index(), image.section(Topics.class).with(grown.build()));
    }

    /** Returns false for a plan that was made before other new partitions had received their keys. It would assign the same keys twice. */
    private static boolean isPlannedFor(TopicRow topic, List<PartitionAssignment> added) {
        List<PartitionAssignment> planned = plan(topic, added.size());
        for (int i = 0; i < planned.size(); i++) {
            if (!planned.get(i).getKeys().equals(added.get(i).getKeys())
                    || !planned.get(i).getParent().equals(added.get(i).getParent())) {
                return false;
            }
        }
        return true;
    }

    MetadataImage confirm(MetadataImage image, ConfirmSplitsCommand command) {
        MetadataImage after = image;
        for (ConfirmedSplit split : command.getConfirmedList()) {
            TopicRow topic = after.topicIncludingDeleted(split.getTopicId());
            if (topic != null && topic.getSplitVersion() == split.getSplitVersion()) {
                TopicRow confirmed = split.getIsOver()
                        ? over(topic, split)
                        : split.hasRecordsEnd() ? withRecordsEnd(topic, split) : confirmed(topic, split);
                if (!confirmed.equals(topic)) {
                    after = after.with(
                            context.index(), after.section(Topics.class).with(confirmed));
                }
            }
        }
        return after;
    }

    private TopicRow confirmed(TopicRow topic, ConfirmedSplit split) {
        TopicRow.Builder confirmed = topic.toBuilder();
        long keptUntil = Long.MAX_VALUE;
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            PartitionAssignment.Builder child = confirmed.getAssignmentsBuilder(p);
            if (TopicKeys.isSplitting(child.build()) && child.getParent().getPartition() == split.getParent()) {
                keptUntil = Math.min(keptUntil, TopicKeys.first(child.getKeys()) - 1);
                if (split.getEndOffset() == 0) {
                    inheritParent(child, topic, split.getParent()); // the parent had no records
                } else {
                    child.getParentBuilder().setEndOffset(split.getEndOffset());
                }
            }
        }
        if (keptUntil < Long.MAX_VALUE) {
            PartitionAssignment.Builder parent = confirmed.getAssignmentsBuilder(split.getParent());
            parent.setKeysVersion(split.getSplitVersion());
            parent.getKeysBuilder().setLast((int) keptUntil);
            context.events()
                    .add("partition " + topic.getName() + "/" + split.getParent() + " was split at offset "
                            + split.getEndOffset());
        }
        return confirmed.build();
    }

    private static TopicRow withRecordsEnd(TopicRow topic, ConfirmedSplit split) {
        TopicRow.Builder changed = topic.toBuilder();
        for (PartitionAssignment.Builder child : changed.getAssignmentsBuilderList()) {
            ParentPartition parent = child.getParent();
            if (parent.hasEndOffset()
                    && parent.getPartition() == split.getParent()
                    && parent.getEndOffset() == split.getEndOffset()) {
                child.getParentBuilder().setRecordsEnd(split.getRecordsEnd());
            }
        }
        return changed.build();
    }

    private static TopicRow over(TopicRow topic, ConfirmedSplit split) {
        TopicRow.Builder over = topic.toBuilder();
        for (PartitionAssignment.Builder child : over.getAssignmentsBuilderList()) {
            if (child.hasParent()
                    && child.getParent().getPartition() == split.getParent()
                    && child.getParent().hasEndOffset()
                    && child.getParent().getEndOffset() <= split.getEndOffset()) {
                inheritParent(child, topic, split.getParent());
            }
        }
        return over.build();
    }

    /** A partition without records of its child's keys may itself have a parent that has some. */
    private static void inheritParent(PartitionAssignment.Builder child, TopicRow topic, int parent) {
        PartitionAssignment assignment = topic.getAssignments(parent);
        if (assignment.hasParent()) {
            child.setParent(assignment.getParent());
        } else {
            child.clearParent();
        }
    }
}
