package io.holdfast.consensus.metadata;

import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.PartitionOfGroup;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateGroupCommand;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The metadata commands about queue groups. */
final class QueueGroupCommands {
    private final MetadataImage image;
    private final QueueGroups groups;
    private final CommandContext context;

    QueueGroupCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.groups = image.groups();
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        QueueGroupCommands commands = new QueueGroupCommands(image, context);
        return switch (command.getCommandCase()) {
            case CREATE_GROUP -> commands.create(command.getCreateGroup());
            case UPDATE_GROUP -> commands.update(command.getUpdateGroup());
            case DELETE_GROUP ->
                command.getDeleteGroup().hasOnly()
                        ? commands.exclude(command.getDeleteGroup())
                        : commands.delete(command.getDeleteGroup());
            case INCLUDE_PARTITION -> commands.setExcluded(command.getIncludePartition(), false);
            default -> null;
        };
    }

    MetadataImage create(CreateGroupCommand command) {
        TopicRow topic = image.topic(command.getTopic());
        if (TopicRole.refuses(image, topic, TopicUse.GROUP, context)) {
            return image;
        }
        if (topic == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        GroupRow existing = groups.get(command.getTopic(), command.getName());
        if (existing == null && command.hasEntry()) {
            existing = Projects.withEntry(groups, command.getName());
        }
        if (existing != null) {
            context.refuse(MetadataResult.METADATA_RESULT_GROUP_EXISTS);
            context.reply().setGroup(existing);
            return image;
        }
        if (Topics.isWorkQueue(topic.getConfig())
                && !groups.of(command.getTopic()).isEmpty()) {
            context.refuse("use the existing group of '" + command.getTopic()
                    + "': a work queue has only one group, because it deletes settled records");
            return image;
        }
        if (Topics.isWorkQueue(topic.getConfig())
                && GroupFilter.of(command.getConfig()).isSelective()) {
            context.refuse("create the group without subjects and filter: '" + command.getTopic()
                    + "' is a work queue, which would delete the other records unprocessed");
            return image;
        }
        if (StreamGroups.refuses(image, topic, command.getConfig(), context)
                || TierRules.refuses(
                        TierRules.ofNewGroup(
                                image,
                                topic,
                                command.getName(),
                                command.getConfig().getStart()),
                        context)
                || DeadLetterTargets.refuses(image, topic.getName(), command.getName(), command.getConfig(), context)) {
            return image;
        }
        GroupRow group = GroupRow.newBuilder()
                .setGroupId(groups.nextId())
                .setTopicId(topic.getTopicId())
                .setTopic(topic.getName())
                .setName(command.getName())
                .setConfig(command.getConfig())
                .setCreatedMs(context.nowMs())
                .setVersion(context.index())
                .addAllEnds(command.getTopicId() == topic.getTopicId() ? command.getEndsList() : List.of())
                .build();
        if (command.hasEntry()) {
            group = group.toBuilder().setEntry(command.getEntry()).build();
        }
        context.reply().setGroup(group);
        return image.with(context.index(), groups.with(group));
    }

    private MetadataImage update(UpdateGroupCommand command) {
        GroupRow existing = groups.get(command.getTopic(), command.getName());
        if (existing == null) {
            context.refuse(MetadataResult.METADATA_RESULT_GROUP_NOT_FOUND);
            return image;
        }
        context.reply().setGroup(existing);
        if (command.hasExpectedVersion() && command.getExpectedVersion() != existing.getVersion()) {
            context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
            return image;
        }
        if (!GroupFilter.of(existing.getConfig()).isSameAs(GroupFilter.of(command.getConfig()))
                && !StreamGroups.mayChangeSubjects(image, existing)) {
            context.refuse("create another group for other subjects or another filter: "
                    + QueueGroups.describeFilter(existing) + ", and this cannot be changed");
            return image;
        }
        if (command.hasEntry() && !existing.hasEntry() && Projects.withEntry(groups, command.getName()) != null) {
            context.refuse("delete the other subscription first: a group '" + command.getName()
                    + "' of another topic has this name in its project");
            return image;
        }
        if (!existing.getConfig()
                        .getDeadLetterTopic()
                        .equals(command.getConfig().getDeadLetterTopic())
                && DeadLetterTargets.refuses(
                        image, existing.getTopic(), existing.getName(), command.getConfig(), context)) {
            return image;
        }
        GroupRow entered = command.hasEntry()
                ? existing.toBuilder().setEntry(command.getEntry()).build()
                : existing;
        if (existing.getConfig().equals(command.getConfig()) && entered.equals(existing)) {
            return image;
        }
        GroupRow group = entered.toBuilder()
                .setConfig(command.getConfig())
                .setVersion(context.index())
                .build();
        context.reply().setGroup(group);
        return image.with(context.index(), groups.with(group));
    }

    private MetadataImage exclude(DeleteGroupCommand command) {
        MetadataImage after = setExcluded(command.getOnly(), true);
        GroupRow group = after.groups().get(command.getOnly().getGroupId());
        TopicRow topic = image.topic(command.getTopic());
        return group != null
                        && topic != null
                        && group.getConfig().getExcludedPartitionsCount() == topic.getAssignmentsCount()
                ? delete(command)
                : after;
    }

    private MetadataImage setExcluded(PartitionOfGroup place, boolean isExcluded) {
        GroupRow existing = groups.get(place.getGroupId());
        if (existing == null) {
            context.refuse(MetadataResult.METADATA_RESULT_GROUP_NOT_FOUND);
            return image;
        }
        Set<Integer> excluded = new TreeSet<>(existing.getConfig().getExcludedPartitionsList());
        if (isExcluded) {
            excluded.add(place.getPartition());
        } else {
            excluded.remove(place.getPartition());
        }
        GroupRow.Builder group = existing.toBuilder().setVersion(context.index());
        group.getConfigBuilder().clearExcludedPartitions().addAllExcludedPartitions(excluded);
        return image.with(context.index(), groups.with(group.build()));
    }

    MetadataImage delete(DeleteGroupCommand command) {
        GroupRow existing = groups.get(command.getTopic(), command.getName());
        if (existing == null) {
            context.refuse(MetadataResult.METADATA_RESULT_GROUP_NOT_FOUND);
            return image;
        }
        context.reply().setGroup(existing);
        MetadataImage before = command.getDrains() ? DrainCommands.begin(image, List.of(existing), context) : image;
        if (endsItsTopic(existing)) {
            return new TopicCommands(before, context).delete(existing.getTopic());
        }
        Namespaces namespaces = image.namespaces();
        return before.with(
                context.index(),
                groups.without(command.getTopic(), command.getName()),
                namespaces.queueOf(existing) == null ? namespaces : namespaces.withoutQueueOf(command.getTopic()));
    }

    /** An ephemeral topic, and one that has left its project, stay only for their groups. A mirror follows its source. */
    private boolean endsItsTopic(GroupRow group) {
        TopicRow topic = image.topic(group.getTopic());
        return topic != null
                && !Mirrors.isRestoring(topic)
                && (topic.getEntry().getDeleted() || (topic.getConfig().getEphemeral() && !Mirrors.isReadOnly(topic)))
                && groups.of(group.getTopic()).size() == 1;
    }
}
