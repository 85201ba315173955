package io.holdfast.consensus.metadata;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.holdfast.internal.v1.ConfirmDrainsCommand;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.DeclaredQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Adds and removes {@link DrainingGroups}. */
final class DrainCommands {
    private DrainCommands() {}

    /** For groups that the same command deletes. Only those drain whose user has named a target for dead letters. */
    static MetadataImage begin(MetadataImage image, Collection<GroupRow> groups, CommandContext context) {
        List<DrainingGroupRow> rows = new ArrayList<>(image.draining().all());
        for (GroupRow group : groups) {
            if (DeadLetterTargets.isNamed(group)) {
                rows.add(row(image, group, context.nowMs()));
            }
        }
        return image.with(context.index(), new DrainingGroups(rows));
    }

    private static DrainingGroupRow row(MetadataImage image, GroupRow group, long nowMs) {
        DrainingGroupRow.Builder row =
                DrainingGroupRow.newBuilder().setGroup(group).setDeletedMs(nowMs);
        TopicRow topic = Objects.requireNonNull(image.topicIncludingDeleted(group.getTopicId()));
        IntStream.range(0, topic.getAssignmentsCount()).forEach(row::addPartitions);
        DeclaredQueue queue = image.namespaces().queueOf(group);
        return queue == null
                ? row.build()
                : row.setQueue(queue.getDeclaration()).build();
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasConfirmDrains()) {
            return null;
        }
        DrainingGroups rest = without(image.draining(), command.getConfirmDrains());
        return withoutUnusedTopics(image.with(context.index(), rest));
    }

    /** Removes the deleted topics that no group, bound queue or backup needs. */
    static MetadataImage withoutUnusedTopics(MetadataImage image) {
        if (image.holds().keepRecords()) {
            return image;
        }
        Topics topics = image.section(Topics.class);
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            if (topic.getName().equals(Topics.drainingName(topic.getTopicId()))
                    && !topic.hasDeletedHome()
                    && image.draining().ofTopic(topic.getTopicId()).isEmpty()) {
                topics = topics.without(topic.getName());
            }
        }
        return image.with(image.version(), topics);
    }

    private static DrainingGroups without(DrainingGroups groups, ConfirmDrainsCommand command) {
        SetMultimap<Long, Integer> done = HashMultimap.create();
        command.getConfirmedList().forEach(one -> done.put(one.getGroupId(), one.getPartition()));
        List<DrainingGroupRow> rest = new ArrayList<>();
        for (DrainingGroupRow row : groups.all()) {
            List<Integer> partitions = new ArrayList<>(row.getPartitionsList());
            partitions.removeAll(done.get(row.getGroup().getGroupId()));
            if (!partitions.isEmpty()) {
                rest.add(row.toBuilder()
                        .clearPartitions()
                        .addAllPartitions(partitions)
                        .build());
            }
        }
        return new DrainingGroups(rest);
    }
}
