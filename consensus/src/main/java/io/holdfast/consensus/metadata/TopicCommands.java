package io.holdfast.consensus.metadata;

import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metadata commands about topics. {@link TopicSplits} has those that add partitions. */
final class TopicCommands {
    private final MetadataImage image;
    private final Topics topics;
    private final CommandContext context;

    TopicCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.topics = image.section(Topics.class);
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        TopicCommands commands = new TopicCommands(image, context);
        return switch (command.getCommandCase()) {
            case CREATE_TOPIC -> commands.create(command.getCreateTopic());
            case UPDATE_TOPIC -> commands.update(command.getUpdateTopic());
            case DELETE_TOPIC -> commands.delete(command.getDeleteTopic());
            case ADD_PARTITIONS -> new TopicSplits(context).add(image, command.getAddPartitions());
            case CONFIRM_SPLITS -> new TopicSplits(context).confirm(image, command.getConfirmSplits());
            case RAISE_REPLICAS -> DefaultReplicas.raise(image, context);
            default -> null;
        };
    }

    MetadataImage create(CreateTopicCommand command) {
        String name = command.getName();
        TopicRow existing = image.topic(name);
        if (existing == null && command.hasEntry()) {
            existing = Projects.topic(
                    image, command.getEntry().getProject(), command.getEntry().getId());
        }
        if (existing != null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_EXISTS);
            context.reply().setTopic(existing);
            return image;
        }
        if (SubjectClaims.refuses(image, name, command.getConfig().getSubjectsList(), context)) {
            return image;
        }
        boolean hasKeys = command.getAssignmentsList().stream().anyMatch(PartitionAssignment::hasKeys);
        TopicRow topic = TopicRow.newBuilder()
                .setName(name)
                .setTopicId(topics.nextId())
                .setReplicas(command.getReplicas())
                .setDeadLettersOf(command.getDeadLettersOf())
                .setConfig(command.getConfig())
                .addAllAssignments(command.getAssignmentsList().stream()
                        .map(image.clusterNodes()::withFounders)
                        .map(image.engines()::onTarget)
                        .toList())
                .setSplitVersion(hasKeys ? context.index() : 0)
                .setDeduplicatesSince(deduplicatesSince(command.getConfig(), 0))
                .setClaimedMs(command.getRecordsClaims() ? context.nowMs() : 0)
                .setVersion(context.index())
                .build();
        if (command.hasLeaderEpoch()) {
            topic = topic.toBuilder().setLeaderEpoch(command.getLeaderEpoch()).build();
        }
        if (command.hasDefaultReplicas()) {
            topic = topic.toBuilder()
                    .setDefaultReplicas(command.getDefaultReplicas())
                    .build();
        }
        if (command.hasEntry()) {
            topic = topic.toBuilder().setEntry(command.getEntry()).build();
        }
        if (TierRules.refuses(TierRules.ofTopic(image, topic, topic.getConfig()), context)) {
            return image;
        }
        context.reply().setTopic(topic);
        context.events()
                .add("topic " + name + " was created: " + topic.getAssignmentsCount() + " partitions, "
                        + topic.getReplicas() + " replicas each");
        return image.with(context.index(), topics.with(topic), image.tier().with(topic));
    }

    MetadataImage update(UpdateTopicCommand command) {
        String name = command.getName();
        TopicRow existing = image.topic(name);
        if (existing == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        context.reply().setTopic(existing);
        if (command.hasExpectedVersion() && command.getExpectedVersion() != existing.getVersion()) {
            context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
            return image;
        }
        if (command.hasAddPartitions()) {
            return growAndUpdate(command);
        }
        if (Topics.isWorkQueue(command.getConfig()) && image.groups().of(name).size() > 1) {
            context.refuse("delete all groups of '" + name + "' except one: a work queue has only one group");
            return image;
        }
        if (Topics.isWorkQueue(command.getConfig())
                && image.groups().of(name).stream()
                        .anyMatch(group -> GroupFilter.of(group.getConfig()).isSelective())) {
            context.refuse(
                    "delete the group of '" + name
                            + "' first: it has subjects or a filter, and a work queue would delete the other records unprocessed");
            return image;
        }
        if (command.getConfig().hasDedupWindow() && TopicSplits.isUnderWay(existing)) {
            context.refuse("set the dedup window when '" + name + "' has received its new partitions");
            return image;
        }
        if (SubjectClaims.refuses(image, name, command.getConfig().getSubjectsList(), context)) {
            return image;
        }

        if (TierRules.refuses(TierRules.ofTopic(image, existing, command.getConfig()), context)) {
            return image;
        }
        int replicas = command.getReplicas() == 0 ? existing.getReplicas() : command.getReplicas();
        TopicRow entered = command.hasEntry() ? Projects.withEntry(existing, command.getEntry()) : existing;
        if (replicas == existing.getReplicas()
                && command.getConfig().equals(existing.getConfig())
                && entered.getEntry().equals(existing.getEntry())
                && command.getRestoredClaimsCount() == 0) {
            return image;
        }
        if (replicas != existing.getReplicas()) {
            context.events()
                    .add("topic " + name + " now requires " + replicas + " replicas instead of "
                            + existing.getReplicas());
        }
        TopicRow topic = entered.toBuilder()
                .setConfig(command.getConfig())
                .setReplicas(replicas)
                .setDeduplicatesSince(deduplicatesSince(command.getConfig(), existing.getDeduplicatesSince()))
                .setVersion(context.index())
                .build();
        if (replicas != existing.getReplicas() && image.supports(FeatureLevel.SIXTH)) {
            topic = topic.toBuilder().setDefaultReplicas(false).build();
        }
        if (command.getRecordsClaims()) {
            topic = SubjectClaims.recorded(
                    image,
                    topic,
                    existing.getConfig().getSubjectsList(),
                    command.getRestoredClaimsList(),
                    context.nowMs());
        }
        context.reply().setTopic(topic);
        return image.with(context.index(), topics.with(topic), image.tier().with(topic));
    }

    private MetadataImage growAndUpdate(UpdateTopicCommand command) {
        MetadataImage grown = new TopicSplits(context).add(image, command.getAddPartitions());
        if (context.reply().getResult() != MetadataResult.METADATA_RESULT_DONE) {
            return image;
        }
        MetadataImage updated = new TopicCommands(grown, context)
                .update(command.toBuilder()
                        .clearAddPartitions()
                        .clearExpectedVersion()
                        .build());
        if (context.reply().getResult() != MetadataResult.METADATA_RESULT_DONE) {
            context.events().clear();
            return image;
        }
        return updated;
    }

    private long deduplicatesSince(TopicConfig config, long before) {
        if (!config.getDeduplicate()) {
            return 0;
        }
        return before == 0 ? context.index() : before;
    }

    private MetadataImage delete(DeleteTopicCommand command) {
        TopicRow topic = image.topic(command.getName());
        if (topic != null && command.getTopicId() != 0 && command.getTopicId() != topic.getTopicId()) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        if (TopicRole.refuses(image, topic, TopicUse.DELETE, context)) {
            return image;
        }
        if (topic == null
                || !command.getKeepForGroups()
                || image.groups().of(topic.getName()).isEmpty()) {
            MetadataImage before = topic != null && command.getDrains()
                    ? DrainCommands.begin(image, image.groups().of(topic.getName()), context)
                    : image;
            return new TopicCommands(before, context).delete(command.getName());
        }
        TopicRow left = Projects.asDeleted(topic).toBuilder()
                .setVersion(context.index())
                .build();
        context.reply().setTopic(left);
        context.events().add("topic " + left.getName() + " will be deleted with its last queue group");
        return image.with(context.index(), topics.with(left));
    }

    MetadataImage delete(String name) {
        TopicRow topic = image.topic(name);
        if (topic == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        context.reply().setTopic(topic);
        context.events().add(ClusterEvents.deletionOf(name));
        boolean relays = RelayDrainCommands.keeps(image, topic);
        boolean stays = !Topics.isDraining(name)
                && (relays
                        || image.holds().keepRecords()
                        || !image.draining().ofTopic(topic.getTopicId()).isEmpty());
        Topics others = SchemaTopic.isRegistry(topic) && image.supports(FeatureLevel.FIFTH)
                ? topics.without(name).withDiscardedSchemas()
                : topics.without(name);
        return image.with(
                context.index(),
                image.snapshots().without(snapshot -> snapshot.getTopicId() == topic.getTopicId()),
                stays ? others.with(asDraining(relays ? asDeletedHome(topic) : topic)) : others,
                stays ? image.draining() : image.draining().withoutTopic(topic.getTopicId()),
                image.groups().withoutTopic(name),
                image.tier().withDeleted(topic.getTopicId(), context.nowMs()),
                image.namespaces().withoutQueueOf(name));
    }

    /** Its subjects become former ones, for the records that were not checked when they were accepted. */
    private TopicRow asDeletedHome(TopicRow topic) {
        TopicRow.Builder deleted = topic.toBuilder().clearConfig();
        deleted.getDeletedHomeBuilder().setName(topic.getName()).setDeletedMs(context.nowMs());
        return SubjectClaims.recorded(
                image, deleted.build(), topic.getConfig().getSubjectsList(), List.of(), context.nowMs());
    }

    /** Its name and its subjects are free for other topics, and no retention applies. */
    private static TopicRow asDraining(TopicRow topic) {
        return topic.toBuilder()
                .setName(Topics.drainingName(topic.getTopicId()))
                .clearConfig()
                .clearEntry()
                .build();
    }
}
