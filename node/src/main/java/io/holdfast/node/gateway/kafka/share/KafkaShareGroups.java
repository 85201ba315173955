package io.holdfast.node.gateway.kafka.share;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.GroupAccess;
import io.holdfast.node.consumer.GroupOffsets;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.queue.GroupConfigs;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ResourceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.jspecify.annotations.Nullable;

/**
 * The members of share groups (KIP-932). A share group is the queue group of the same name in each topic. Queue groups need no members, so this node
 * remembers them only to say what they read: each member reads all partitions. Any thread.
 */
public final class KafkaShareGroups {
    private static final String STABLE = "Stable";
    private static final String EMPTY = "Empty";
    private static final int LEAVES = -1;
    private static final int INTERVAL_MS = 3_000;
    private static final Duration SESSION = Duration.ofSeconds(45);
    /** Names of topics that this node remembers, with those of all members. */
    private static final int TOPICS_OF_ALL_MAX = 200_000;

    private static final int TOPICS_MAX = 1_000;
    private static final int NAME_CHARACTERS_MAX = 100;
    private static final int TOPIC_CHARACTERS_MAX = 249;
    private static final int CLIENT_CHARACTERS_MAX = 1_000;

    private final NodeContext node;
    private final GroupOffsets offsets;
    private final GroupAccess access;
    private final KafkaTopicIds ids;
    private final KafkaPermissions permissions;
    private final Cache<Name, Said> members = CacheBuilder.newBuilder()
            .expireAfterAccess(SESSION)
            .maximumWeight(TOPICS_OF_ALL_MAX)
            .weigher((Name name, Said said) -> 1 + said.topics.size())
            .build();

    private record Name(String group, String member) {}

    /**
     * What a member said, and was told, last.
     *
     * @param partitions number of partitions by topic id
     * @param epoch rises with each change of the partitions
     */
    private record Said(
            ClientProgram client,
            @Nullable String rack,
            List<String> topics,
            Map<Long, Integer> partitions,
            int epoch) {}

    public KafkaShareGroups(NodeContext node, GroupOffsets offsets, GroupAccess access, KafkaPermissions permissions) {
        this.access = access;
        this.node = node;
        this.offsets = offsets;
        this.ids = new KafkaTopicIds(node.state());
        this.permissions = permissions;
    }

    public ShareGroupHeartbeatResponseData heartbeat(
            RequestContext context, ShareGroupHeartbeatRequestData request, String clientId) {
        ShareGroupHeartbeatResponseData response =
                new ShareGroupHeartbeatResponseData().setMemberId(request.memberId());
        if (!access.permitsMember(context, "Poll", request.groupId())) {
            return response.setErrorCode(KafkaErrors.GROUP_AUTHORIZATION_FAILED);
        }
        if (request.subscribedTopicNames() != null
                && !request.subscribedTopicNames().stream()
                        .allMatch(topic -> access.permitsRead(context, "Poll", topic))) {
            return response.setErrorCode(KafkaErrors.TOPIC_AUTHORIZATION_FAILED);
        }
        List<String> subscribed = request.subscribedTopicNames();
        if (request.memberId().length() > NAME_CHARACTERS_MAX
                || request.groupId().length() > NAME_CHARACTERS_MAX
                || clientId.length() > CLIENT_CHARACTERS_MAX
                || (subscribed != null
                        && (subscribed.size() > TOPICS_MAX
                                || subscribed.stream().anyMatch(topic -> topic.length() > TOPIC_CHARACTERS_MAX)))) {
            return response.setErrorCode(KafkaErrors.INVALID_REQUEST)
                    .setErrorMessage("use shorter names, and at most " + TOPICS_MAX + " topics");
        }
        try {
            for (String topic : subscribed == null ? List.<String>of() : subscribed) {
                GroupConfigs.checkName(topic, request.groupId());
            }
        } catch (Refusal e) {
            return response.setErrorCode(KafkaErrors.INVALID_REQUEST).setErrorMessage(KafkaErrors.message(e));
        }
        Name name = new Name(request.groupId(), request.memberId());
        if (request.memberEpoch() == LEAVES) {
            members.invalidate(name);
            return response.setMemberEpoch(LEAVES);
        }
        Said before = members.getIfPresent(name);
        if ((before == null && request.subscribedTopicNames() == null) || !isCoordinatedHere(request.groupId())) {
            return response.setErrorCode(KafkaErrors.NOT_COORDINATOR); // the client then says everything again
        }
        List<String> topics = before != null && request.subscribedTopicNames() == null
                ? before.topics
                : List.copyOf(request.subscribedTopicNames());
        Map<Long, Integer> partitions = topics.stream()
                .map(node.state().image()::topic)
                .filter(topic -> topic != null)
                .collect(Collectors.toMap(TopicRow::getTopicId, TopicRow::getAssignmentsCount, (one, same) -> one));
        boolean isNew = before == null || !before.partitions.equals(partitions);
        int epoch = Math.max(request.memberEpoch(), before == null ? 0 : before.epoch) + (isNew ? 1 : 0);
        members.put(
                name,
                new Said(
                        new ClientProgram(clientId, context.from()),
                        request.rackId() == null && before != null ? before.rack : request.rackId(),
                        topics,
                        partitions,
                        epoch));
        return response.setMemberEpoch(epoch)
                .setHeartbeatIntervalMs(INTERVAL_MS)
                .setAssignment(isNew || request.subscribedTopicNames() != null ? assignment(partitions) : null);
    }

    private Assignment assignment(Map<Long, Integer> partitions) {
        List<ShareGroupHeartbeatResponseData.TopicPartitions> topics = new ArrayList<>();
        partitions.forEach((topic, count) -> topics.add(new ShareGroupHeartbeatResponseData.TopicPartitions()
                .setTopicId(ids.of(topic))
                .setPartitions(IntStream.range(0, count).boxed().toList())));
        return new Assignment().setTopicPartitions(topics);
    }

    private boolean isCoordinatedHere(String group) {
        return offsets.isCoordinatedHere(group);
    }

    /** The share groups that this node coordinates, each with its state. */
    public Map<String, String> list() {
        Set<String> active = members.asMap().keySet().stream().map(Name::group).collect(Collectors.toSet());
        Set<String> all = new TreeSet<>(active);
        node.state().image().groups().all().stream().map(GroupRow::getName).forEach(all::add);
        return all.stream()
                .filter(this::isCoordinatedHere)
                .collect(Collectors.toMap(name -> name, name -> active.contains(name) ? STABLE : EMPTY));
    }

    /** The queue groups of a share group, one for each topic. */
    public List<GroupRow> queues(String group) {
        return node.state().image().groups().all().stream()
                .filter(row -> row.getName().equals(group))
                .toList();
    }

    public ShareGroupDescribeResponseData describe(RequestContext context, ShareGroupDescribeRequestData request) {
        return new ShareGroupDescribeResponseData()
                .setGroups(request.groupIds().stream()
                        .map(group -> describe(context, group, request.includeAuthorizedOperations()))
                        .toList());
    }

    private DescribedGroup describe(RequestContext context, String group, boolean operations) {
        DescribedGroup described = new DescribedGroup().setGroupId(group);
        if (!access.permitsDescribe(context, "DescribeQueueGroup", group)) {
            return described.setErrorCode(KafkaErrors.GROUP_AUTHORIZATION_FAILED);
        }
        if (!isCoordinatedHere(group)) {
            return described.setErrorCode(KafkaErrors.NOT_COORDINATOR);
        }
        List<Member> active = new ArrayList<>();
        members.asMap().forEach((name, said) -> {
            if (name.group.equals(group)) {
                active.add(member(name.member, said));
            }
        });
        if (active.isEmpty() && queues(group).isEmpty()) {
            return described.setErrorCode(KafkaErrors.GROUP_ID_NOT_FOUND);
        }
        if (operations) {
            described.setAuthorizedOperations(permissions.operations(context, ResourceType.RESOURCE_TYPE_GROUP, group));
        }
        return described
                .setGroupState(active.isEmpty() ? EMPTY : STABLE)
                .setAssignorName("simple")
                .setMembers(active);
    }

    private Member member(String id, Said said) {
        List<ShareGroupDescribeResponseData.TopicPartitions> topics = new ArrayList<>();
        said.partitions.forEach((topic, count) -> {
            TopicRow row = node.state().image().topic(topic);
            if (row != null) {
                topics.add(new ShareGroupDescribeResponseData.TopicPartitions()
                        .setTopicId(ids.of(topic))
                        .setTopicName(row.getName())
                        .setPartitions(IntStream.range(0, count).boxed().toList()));
            }
        });
        return new Member()
                .setMemberId(id)
                .setRackId(said.rack)
                .setMemberEpoch(said.epoch)
                .setClientId(said.client.id())
                .setClientHost(said.client.host())
                .setSubscribedTopicNames(said.topics)
                .setAssignment(new ShareGroupDescribeResponseData.Assignment().setTopicPartitions(topics));
    }
}
