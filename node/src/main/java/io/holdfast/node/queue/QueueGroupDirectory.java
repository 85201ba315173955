package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.filter.HeaderFilter;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateGroupCommand;
import io.holdfast.node.config.PushHosts;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Finds, creates, updates and deletes queue groups in the metadata. Any thread; does not block. */
final class QueueGroupDirectory {
    private static final int GROUPS_PER_TOPIC_MAX = 1000;

    private final ClusterState state;
    private final NodeContext node;
    private final boolean isPlan;
    private final MetadataClient metadata;
    private final AccessControl access;
    private final PushHosts pushHosts;
    private final StateMemory memory;
    private final BiFunction<RequestContext, TopicRow, CompletableFuture<List<Long>>> ends;

    /** @param ends finds the end offset of each partition of a topic */
    QueueGroupDirectory(NodeContext node, BiFunction<RequestContext, TopicRow, CompletableFuture<List<Long>>> ends) {
        this(node, ends, false);
    }

    private QueueGroupDirectory(
            NodeContext node,
            BiFunction<RequestContext, TopicRow, CompletableFuture<List<Long>>> ends,
            boolean isPlan) {
        this.node = node;
        this.isPlan = isPlan;
        this.state = node.state();
        this.metadata = node.metadata();
        this.access = node.access();
        this.pushHosts = node.config().pushHosts();
        this.memory = node.memory().state();
        this.ends = ends;
    }

    /** With {@code planOnly}, a directory that runs all checks of a change, and stores nothing. */
    QueueGroupDirectory planning(boolean planOnly) {
        return planOnly ? new QueueGroupDirectory(node, ends, true) : this;
    }

    /** @throws Refusal if the topic or group does not exist */
    GroupRow get(String topic, String name) {
        state.topic(topic);
        GroupRow group = state.image().groups().get(topic, name);
        if (group == null) {
            state.checkLoaded();
            throw notFound(topic, name);
        }
        return group;
    }

    private static Refusal notFound(String topic, String name) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                "create group '" + name + "' of topic '" + topic + "' first: it does not exist");
    }

    /** The group of a poll. If it does not exist and the poll contains a configuration for it, the group is created. */
    CompletableFuture<GroupRow> of(RequestContext context, PollRequest poll) {
        if (poll.getGroupId() != 0) {
            return CompletableFuture.completedFuture(
                    state.queueGroup(poll.getTopic(), poll.getGroup(), poll.getGroupId()));
        }
        state.topic(poll.getTopic());
        GroupRow group = state.image().groups().get(poll.getTopic(), poll.getGroup());
        if (group != null) {
            return CompletableFuture.completedFuture(asExpected(group, poll));
        }
        return poll.hasCreateWith()
                ? submitCreate(context, poll.getTopic(), poll.getGroup(), poll.getCreateWith(), null)
                        .thenApply(reply -> asExpected(reply.getGroup(), poll))
                : CompletableFuture.failedFuture(notFound(poll.getTopic(), poll.getGroup()));
    }

    /** A member that names subjects or a filter must not get other records. One that names none takes the group as it is. */
    private static GroupRow asExpected(GroupRow group, PollRequest poll) {
        GroupFilter expected = GroupFilter.of(poll.getCreateWith());
        if (expected.isSelective() && !expected.isSameAs(GroupFilter.of(group.getConfig()))) {
            SubjectNames.filters(expected.subjects());
            HeaderFilter.parse(expected.headers());
            throw Refusal.invalid(
                    "use another group for " + (expected.subjects().isEmpty() ? "" : "the subjects ") + expected.text()
                            + ": " + QueueGroups.describeFilter(group));
        }
        return group;
    }

    CompletableFuture<GroupRow> create(
            RequestContext context, String topic, String name, QueueConfig config, @Nullable SubscriptionEntry entry) {
        return submitCreate(context, topic, name, config, entry).thenApply(reply -> {
            if (reply.getResult() == MetadataResult.METADATA_RESULT_GROUP_EXISTS) {
                String found = reply.getGroup().getTopic();
                String where = access.maySeeGroup(context.principal(), found, name)
                        ? "topic '" + found + "'"
                        : "another topic";
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_GROUP_EXISTS,
                        "choose another name, or update the group: " + where + " has a group '" + name + "'");
            }
            return reply.getGroup();
        });
    }

    private CompletableFuture<MetadataReply> submitCreate(
            RequestContext context, String topic, String name, QueueConfig config, @Nullable SubscriptionEntry entry) {
        GroupConfigs.checkName(topic, name);
        if (state.image().groups().of(topic).size() >= GROUPS_PER_TOPIC_MAX
                && state.image().groups().get(topic, name) == null) {
            throw Refusal.invalid("delete unused groups: topic '" + topic + "' has reached its limit of "
                    + GROUPS_PER_TOPIC_MAX + " groups");
        }
        checkReach(context, "CreateQueueGroup", topic, name, QueueConfig.getDefaultInstance(), config);
        if (state.image().groups().get(topic, name) == null) {
            memory.grow(StateKind.METADATA, MetadataSizes.QUEUE_GROUP_BYTES);
        }
        CreateGroupCommand.Builder create =
                CreateGroupCommand.newBuilder().setTopic(topic).setName(name).setConfig(complete(topic, config));
        if (entry != null) {
            create.setEntry(ProjectEntries.checked(name, entry));
        }
        return withEnds(context, create)
                .thenCompose(ok -> submit(
                        context,
                        topic,
                        name,
                        MetadataCommand.newBuilder().setCreateGroup(create).build()));
    }

    private QueueConfig complete(String topic, QueueConfig config) {
        TopicRow row = state.image().topic(topic);
        return GroupConfigs.complete(config).toBuilder()
                .clearExcludedPartitions()
                .addAllExcludedPartitions(config.getExcludedPartitionsList().stream()
                        .filter(partition -> row != null && partition >= 0 && partition < row.getAssignmentsCount())
                        .distinct()
                        .sorted()
                        .toList())
                .build();
    }

    /** Only a change of what reaches beyond the group needs the permissions for it, and an allowed host. */
    private void checkReach(
            RequestContext context, String call, String topic, String name, QueueConfig before, QueueConfig after) {
        QueueConfig.Builder changed = after.toBuilder();
        if (before.hasDeadLetterExchange() && before.getDeadLetterExchange().equals(after.getDeadLetterExchange())) {
            changed.clearDeadLetterExchange();
        }
        if (before.getDeadLetterTopic().equals(after.getDeadLetterTopic())) {
            changed.clearDeadLetterTopic();
        }
        if (before.getPush().equals(after.getPush())) {
            changed.clearPush();
        }
        if (before.getOverflow() == after.getOverflow()) {
            changed.clearOverflow();
        }
        access.check(context, call, ExchangeAccess.toConfigure(topic, name, changed.build()));
        String subject = after.getStreamConsumer().getDeliverSubject();
        if (!subject.isEmpty() && !subject.equals(before.getStreamConsumer().getDeliverSubject())) {
            access.check(
                    context,
                    call,
                    Need.subject(
                            Action.ACTION_PUBLISH, SubjectNames.subject(subject).toString()));
        }
        if (after.hasPush()
                && !after.getPush().getEndpoint().equals(before.getPush().getEndpoint())) {
            PushConfigs.checkAllowed(after.getPush(), pushHosts);
        }
    }

    /** Adds where the partitions end, if the group starts at a place that depends on it. */
    private CompletableFuture<?> withEnds(RequestContext context, CreateGroupCommand.Builder create) {
        TopicRow topic = state.image().topic(create.getTopic());
        Start start = create.getConfig().getStart();
        return topic == null || !(start.hasLatest() || start.hasOffset())
                ? CompletableFuture.completedFuture(null)
                : ends.apply(context, topic).thenAccept(found -> {
                    if (start.hasOffset() && state.image().groups().get(topic.getName(), create.getName()) == null) {
                        checkStart(start.getOffset(), found);
                    }
                    create.setTopicId(topic.getTopicId()).addAllEnds(found);
                });
    }

    private static void checkStart(long offset, List<Long> ends) {
        long end = Collections.min(ends);
        if (offset > end) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "start the group at an offset of at most " + end + ", not " + offset + ": partition "
                            + ends.indexOf(end) + " ends there");
        }
    }

    /**
     * Changes the settings that the request names. Writes them only if the group has not changed since it was read; otherwise starts again.
     * Two updates of different settings therefore do not revert each other.
     */
    CompletableFuture<GroupRow> update(RequestContext context, UpdateQueueGroupRequest request) {
        if (!request.hasEntry() || request.getUpdateMask().getPathsCount() > 0) {
            UpdateMask.check(request.getUpdateMask(), QueueConfig.class);
        }
        return metadata.current(context.left()).thenCompose(image -> {
            GroupRow group = image.groups().get(request.getTopic(), request.getName());
            if (group == null) {
                throw notFound(request.getTopic(), request.getName());
            }
            if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != group.getVersion()) {
                throw changed(group, request.getExpectedVersion());
            }
            return update(context, request, group);
        });
    }

    private CompletableFuture<GroupRow> update(
            RequestContext context, UpdateQueueGroupRequest request, GroupRow before) {
        QueueConfig.Builder config = before.getConfig().toBuilder();
        UpdateMask.apply(request.getUpdateMask(), request.getConfig(), config);
        if (config.hasStreamConsumer() != before.getConfig().hasStreamConsumer()) {
            throw Refusal.invalid("create another group: only then is it decided whether it is a stream_consumer");
        }
        if (config.getEphemeral() != before.getConfig().getEphemeral()) {
            throw Refusal.invalid("create another group: only then is it decided whether it is ephemeral");
        }
        checkReach(
                context, "UpdateQueueGroup", request.getTopic(), request.getName(), before.getConfig(), config.build());
        UpdateGroupCommand.Builder update = UpdateGroupCommand.newBuilder();
        if (request.hasEntry()) {
            update.setEntry(ProjectEntries.checked(request.getName(), request.getEntry()));
        }
        return submit(
                        context,
                        request.getTopic(),
                        request.getName(),
                        MetadataCommand.newBuilder()
                                .setUpdateGroup(update.setTopic(request.getTopic())
                                        .setName(request.getName())
                                        .setConfig(complete(request.getTopic(), config.build()))
                                        .setExpectedVersion(before.getVersion()))
                                .build())
                .thenCompose(reply -> {
                    if (reply.getResult() != MetadataResult.METADATA_RESULT_VERSION_MISMATCH) {
                        return CompletableFuture.completedFuture(reply.getGroup());
                    }
                    return request.getExpectedVersion() == 0
                            ? update(context, request)
                            : CompletableFuture.failedFuture(changed(reply.getGroup(), request.getExpectedVersion()));
                });
    }

    private static Refusal changed(GroupRow group, long expectedVersion) {
        return UpdateMask.versionMismatch(
                "group",
                "'" + group.getName() + "' of topic '" + group.getTopic() + "'",
                group.getVersion(),
                expectedVersion);
    }

    CompletableFuture<GroupRow> delete(RequestContext context, String topic, String name) {
        return submit(
                        context,
                        topic,
                        name,
                        MetadataCommand.newBuilder()
                                .setDeleteGroup(DeleteGroupCommand.newBuilder()
                                        .setTopic(topic)
                                        .setName(name)
                                        .setDrains(true))
                                .build())
                .thenApply(MetadataReply::getGroup);
    }

    private CompletableFuture<MetadataReply> submit(
            RequestContext context, String topic, String name, MetadataCommand command) {
        return (isPlan
                        ? metadata.current(context.left()).thenApply(image -> plan(image, command))
                        : metadata.submit(command, context.left()))
                .thenCompose(reply -> {
                    if (reply.getResult() == MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND) {
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                                reply.getMessage().isEmpty()
                                        ? "create topic '" + topic + "' first: it does not exist"
                                        : reply.getMessage());
                    }
                    if (reply.getResult() == MetadataResult.METADATA_RESULT_INVALID) {
                        throw Refusal.invalid(reply.getMessage());
                    }
                    if (reply.getResult() == MetadataResult.METADATA_RESULT_GROUP_NOT_FOUND) {
                        throw notFound(topic, name);
                    }
                    return isPlan
                            ? CompletableFuture.completedFuture(reply)
                            : metadata.appliedEverywhere(reply.getIndex()).thenApply(ok -> reply);
                });
    }

    private static MetadataReply plan(MetadataImage image, MetadataCommand command) {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        try {
            MetadataCommands.apply(image, image.version() + 1, WallClock.millis(), command, reply);
        } catch (IOException e) {
            throw new UncheckedIOException("a version knows its own commands", e);
        }
        return reply.build();
    }
}
