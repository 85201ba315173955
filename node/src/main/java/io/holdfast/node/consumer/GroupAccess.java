package io.holdfast.node.consumer;

import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ConsumerGroup;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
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

    private boolean maySeeTopic(RequestContext context, String topic) {
        return access.may(context.principal(), Need.topic(Action.ACTION_DESCRIBE, topic));
    }

    /** A member belongs to other users if the caller may see none of its topics. */
    public boolean maySeeMember(RequestContext context, Collection<String> topics) {
        return topics.isEmpty() || topics.stream().anyMatch(topic -> maySeeTopic(context, topic));
    }

    public List<String> visibleTopics(RequestContext context, Collection<String> topics) {
        return topics.stream().filter(topic -> maySeeTopic(context, topic)).toList();
    }

    /** The group without the topics that the caller may not see. */
    ConsumerGroup visible(RequestContext context, ConsumerGroup group) {
        return group.toBuilder()
                .clearTopics()
                .addAllTopics(visibleTopics(context, group.getTopicsList()))
                .build();
    }

    /** The description without the topics and members that the caller may not see. */
    DescribeConsumerGroupResponse visible(RequestContext context, DescribeConsumerGroupResponse whole) {
        DescribeConsumerGroupResponse.Builder shown = whole.toBuilder()
                .setGroup(visible(context, whole.getGroup()))
                .clearMembers()
                .clearPartitions();
        for (ConsumerGroupMember member : whole.getMembersList()) {
            if (maySeeMember(context, member.getTopicsList())) {
                shown.addMembers(member.toBuilder()
                        .clearTopics()
                        .addAllTopics(visibleTopics(context, member.getTopicsList()))
                        .clearFilters()
                        .putAllFilters(Maps.filterKeys(member.getFiltersMap(), topic -> maySeeTopic(context, topic))));
            }
        }
        whole.getPartitionsList().stream()
                .filter(one -> maySeeTopic(context, one.getPartition().getTopic()))
                .forEach(shown::addPartitions);
        return shown.build();
    }

    public boolean mayRead(RequestContext context, String topic) {
        return access.may(context.principal(), read(topic));
    }

    /** @throws Refusal if the caller may not read one of the topics that exist */
    void checkRead(RequestContext context, String call, Collection<Long> topicIds) {
        existing(topicIds)
                .forEach(topic -> access.checkFound(
                        context,
                        call,
                        List.of(read(topic.getName())),
                        topic.getName(),
                        "consume the topic with this id"));
    }

    /** @throws Refusal if the heartbeat would continue or replace a member of other users, or could release their records */
    void checkHeartbeat(RequestContext context, HeartbeatRequest request, ConsumerGroupViews views) {
        checkChangeOfMember(
                context, "Heartbeat", request.getGroup(), request.getMemberId(), request.getInstanceId(), views);
    }

    /** @throws Refusal if the member belongs to other users, or its end could release their records */
    void checkLeave(RequestContext context, String group, String member, ConsumerGroupViews views) {
        checkChangeOfMember(context, "LeaveConsumerGroup", group, member, "", views);
    }

    private void checkChangeOfMember(
            RequestContext context,
            String call,
            String group,
            String member,
            String instance,
            ConsumerGroupViews views) {
        if (access.isEnforced()) {
            checkKeptRecords(context, call, Action.ACTION_CONSUME, group, views);
            views.subscriptions(group, member, instance).forEach(topics -> checkSeesMember(context, call, topics));
        }
    }

    /**
     * For a request that can disturb the members of a gateway.
     *
     * @param present the subscriptions of the group's members. The oldest one that reads a topic decides
     * @throws Refusal if the members belong to other users
     */
    public void checkAmong(RequestContext context, String call, Supplier<List<GatewaySubscription>> present) {
        if (access.isEnforced()) {
            present.get().stream()
                    .map(GatewaySubscription::readTopics)
                    .filter(topics -> !topics.isEmpty())
                    .findFirst()
                    .ifPresent(topics -> checkSeesMember(context, call, topics));
        }
    }

    /** @throws Refusal unless the caller {@link #maySeeMember may see} a member with these topics */
    private void checkSeesMember(RequestContext context, String call, Collection<String> topics) {
        if (!maySeeMember(context, topics)) {
            access.checkFound(context, call, topics.iterator().next(), "the topics of the group's members");
        }
    }

    /** @throws Refusal if the group has offsets in a topic that the caller may not see, or its end could release records */
    void checkDelete(RequestContext context, String group, ConsumerGroupViews views) {
        if (access.isEnforced()) {
            String call = "DeleteConsumerGroup";
            checkKeptRecords(context, call, Action.ACTION_DELETE, group, views);
            existing(views.offsetTopicIds(group))
                    .forEach(topic ->
                            access.checkFound(context, call, topic.getName(), "all topics of group '" + group + "'"));
        }
    }

    /**
     * For calls after which a group can stop reading its topics: changes of members and subscriptions, and the deletion of the group.
     *
     * @param action that the call needs on the group, for the audit log
     * @throws Refusal if a topic keeps records for the group, and the caller may not read it
     */
    private void checkKeptRecords(
            RequestContext context, String call, Action action, String group, ConsumerGroupViews views) {
        existing(views.readTopicIds(group))
                .filter(topic -> keepsRecordsForGroups(topic) && !mayRead(context, topic.getName()))
                .forEach(topic -> access.checkFound(
                        context,
                        call,
                        List.of(Need.group(action, group), read(topic.getName())),
                        topic.getName(),
                        "consume all topics of group '" + group + "'"));
    }

    private Stream<TopicRow> existing(Collection<Long> topicIds) {
        return topicIds.stream().distinct().map(id -> state.image().topic(id)).filter(Objects::nonNull);
    }

    private static Need read(String topic) {
        return Need.topic(Action.ACTION_CONSUME, topic);
    }
}
