package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The permissions of groups that do not follow from a request of the API alone: those that depend on a group's state, and those of
 * gateways. The position of a group decides which records a topic may delete, so only those who may read the records move it. A method with a {@code call}, and each check, decides about a request and writes a refusal to the audit log. Any thread.
 */
public final class GroupAccess {
    private final ClusterState state;
    private final AccessControl access;

    GroupAccess(NodeContext node) {
        this.state = node.state();
        this.access = node.access();
    }

    /** Whether the positions of groups decide when a topic deletes records. */
    public static boolean keepsRecordsForGroups(TopicRow topic) {
        TopicConfig config = topic.getConfig();
        return config.getProtectUnsettled()
                || config.getSettled() == SettledRetention.SETTLED_RETENTION_INTEREST
                || config.getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }

    /** @throws Refusal if the caller may not be a member of a group, or commit in it */
    public void checkMember(RequestContext context, String call, String group) {
        access.check(context, call, Need.group(Action.ACTION_CONSUME, group));
    }

    /** @throws Refusal if the caller may not be a member of a group with this subscription */
    void checkSubscription(RequestContext context, String group, List<String> topics) {
        checkMember(context, "Heartbeat", group);
        topics.stream()
                .filter(topic -> !mayRead(context, topic))
                .forEach(topic -> access.check(context, "Heartbeat", read(topic)));
    }

    /** @throws Refusal if the caller may not see the members and offsets of a group */
    void checkDescribe(RequestContext context, String group) {
        access.check(context, "DescribeConsumerGroup", Need.group(Action.ACTION_DESCRIBE, group));
    }

    /** @throws Refusal if the caller may not delete a group's offsets */
    public void checkDeleteOffsets(RequestContext context, String group) {
        access.check(context, "OffsetDelete", Need.group(Action.ACTION_ALTER, group));
    }

    public boolean maySeeGroup(RequestContext context, String group) {
        return access.may(context.principal(), Need.group(Action.ACTION_DESCRIBE, group));
    }

    public boolean mayRead(RequestContext context, String topic) {
        return access.may(context.principal(), read(topic));
    }

    /** @throws Refusal if the caller may not read one of the topics that exist */
    void checkRead(RequestContext context, String call, Collection<Long> topicIds) {
        existing(topicIds).forEach(topic -> access.check(context, call, read(topic.getName())));
    }

    /**
     * For calls after which a group can stop reading its topics: changes of members and subscriptions, and the deletion of the group.
     *
     * @param action that the call needs on the group, for the audit log
     * @throws Refusal if a topic keeps records for the group, and the caller may not read it
     */
    void checkKeptRecords(
            RequestContext context, String call, Action action, String group, ConsumerGroupCoordinator coordinator) {
        if (access.isEnforced()) {
            existing(coordinator.views().readTopicIds(group))
                    .filter(topic -> keepsRecordsForGroups(topic) && !mayRead(context, topic.getName()))
                    .forEach(topic ->
                            access.check(context, call, List.of(Need.group(action, group), read(topic.getName()))));
        }
    }

    private Stream<TopicRow> existing(Collection<Long> topicIds) {
        return topicIds.stream().distinct().map(id -> state.image().topic(id)).filter(Objects::nonNull);
    }

    private static Need read(String topic) {
        return Need.topic(Action.ACTION_CONSUME, topic);
    }
}
