package io.holdfast.protocols.kafka;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.GroupAccess;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.GroupConfigs;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateQueueGroupResponse;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.WriteOutcome;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queue groups for Kafka's share consumers, which have a membership of their own, and name topics by id. Any thread. */
public final class GatewayQueues {
    private static final int TOPICS_MAX = 1_000;
    private static final int NAME_CHARACTERS_MAX = 100;

    private final NodeContext node;
    private final ClusterState state;
    private final AccessControl access;
    private final GatewayOperations operations;

    /** A queue group that a caller may see. */
    public record Queue(String topic, String name, QueueConfig config) {}

    GatewayQueues(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.state = node.state();
        this.access = node.access();
        this.operations = operations;
    }

    /** The queue groups that the caller may see. */
    public Stream<Queue> list(RequestContext context) {
        return state.image().groups().all().stream()
                .filter(row -> maySee(context, row))
                .map(GatewayQueues::queue);
    }

    /** Null if there is no such queue group, or the caller may not see it. */
    public @Nullable Queue find(RequestContext context, long topicId, String group) {
        MetadataImage image = state.image();
        TopicRow topic = image.topic(topicId);
        GroupRow row = topic == null ? null : image.groups().get(topic.getName(), group);
        return row != null && maySee(context, row) ? queue(row) : null;
    }

    private boolean maySee(RequestContext context, GroupRow group) {
        return access.maySeeGroup(context.principal(), group.getTopic(), group.getName());
    }

    private static Queue queue(GroupRow row) {
        return new Queue(row.getTopic(), row.getName(), row.getConfig());
    }

    /** @throws Refusal if the caller may not see the queue groups with this name in any topic */
    public void admitView(RequestContext context, String group) {
        access.check(context, "DescribeQueueGroup", Need.group(Action.ACTION_DESCRIBE, group));
    }

    /**
     * Admits a request of a member, before the gateway changes what it remembers of the group.
     *
     * @throws Refusal if the caller may not be in the group
     */
    public void admit(RequestContext context, String group) {
        access.check(context, "Poll", Need.group(Action.ACTION_CONSUME, group));
    }

    /**
     * Admits the topics that a member subscribes to. They need not exist.
     *
     * @throws Refusal PERMISSION_DENIED if the caller may not read one; INVALID_REQUEST if a name is invalid, or a limit is exceeded
     */
    public void admitSubscription(RequestContext context, String group, String member, List<String> topics) {
        topics.forEach(topic -> TopicReaders.check(access, context, "Poll", topic));
        if (member.length() > NAME_CHARACTERS_MAX
                || group.length() > NAME_CHARACTERS_MAX
                || topics.size() > TOPICS_MAX
                || topics.stream().anyMatch(topic -> topic.length() > TopicNames.CHARACTERS_MAX)) {
            throw Refusal.invalid("use shorter names, and at most " + TOPICS_MAX + " topics");
        }
        topics.forEach(topic -> GroupConfigs.checkName(topic, group));
    }

    /** Creates the queue group of an admitted subscription in the topics that keep records for groups. In others, the first poll does so. */
    public CompletableFuture<?> storeInterest(String group, Collection<Long> topicIds) {
        MetadataImage image = state.image();
        return GrpcFutures.all(topicIds.stream()
                .map(id -> image.topic(id))
                .filter(Objects::nonNull)
                .filter(topic -> GroupAccess.keepsRecordsForGroups(topic)
                        && image.groups().get(topic.getName(), group) == null)
                .map(topic -> create(topic.getName(), group))
                .toList());
    }

    private CompletableFuture<CreateQueueGroupResponse> create(String topic, String group) {
        return operations
                .call(
                        node.ownRequest(),
                        QueueGroupServiceGrpc.getCreateQueueGroupMethod(),
                        CreateQueueGroupRequest.newBuilder()
                                .setTopic(topic)
                                .setName(group)
                                .build())
                .exceptionally(failure -> switch (Errors.refusal(failure).reason()) {
                    // If the topic cannot have the group, a poll tells the member why.
                    case ERROR_REASON_GROUP_EXISTS, ERROR_REASON_INVALID_REQUEST ->
                        CreateQueueGroupResponse.getDefaultInstance();
                    default -> throw Errors.refusal(failure);
                });
    }

    /**
     * The topic of a partition that a consumer wants to poll at its leader; null if there is none.
     *
     * @throws Refusal if the caller may not read the topic, there is no such partition, or another node leads it
     */
    public @Nullable TopicView toPoll(RequestContext context, PartitionRef place) {
        TopicRow topic = state.image().topic(place.topicId());
        if (topic == null) {
            return null;
        }
        TopicReaders.check(access, context, "Poll", topic.getName());
        int leader = state.leader(state.group(topic.getName(), place.partition()));
        if (leader != state.nodeId()) {
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, leader, state.apiAddress(leader));
        }
        return new TopicView(topic, state);
    }

    /** The API's Settle for a topic that a request names by its id. Completes with null if there is none. */
    public CompletableFuture<@Nullable SettleResponse> settle(
            RequestContext context, long topicId, String group, List<Settlement> settlements) {
        TopicRow topic = state.image().topic(topicId);
        if (topic == null || settlements.isEmpty()) {
            return CompletableFuture.completedFuture(topic == null ? null : SettleResponse.getDefaultInstance());
        }
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic(topic.getName())
                .setGroup(group)
                .addAllSettlements(settlements)
                .build();
        return operations
                .call(context, QueueServiceGrpc.getSettleMethod(), request)
                .thenApply(response -> response);
    }

    /** Ends the leases of a consumer that has gone, also if it has lost its permissions. Each counts as a failure of its record. */
    public void abandon(long topicId, String group, Collection<ByteString> leaseTokens, String reason) {
        endLeases(
                topicId,
                group,
                leaseTokens,
                Settlement.newBuilder()
                        .setOutcome(Outcome.OUTCOME_RETRY)
                        .setDelay(Durations.ZERO)
                        .setReason(reason));
    }

    /** The same for records that have never reached the consumer, so that they count as no failure. */
    public void release(long topicId, String group, Collection<ByteString> leaseTokens) {
        endLeases(topicId, group, leaseTokens, Settlement.newBuilder().setOutcome(Outcome.OUTCOME_RELEASE));
    }

    /** The tokens prove that the consumer was permitted to lease the records. If this fails, the leases expire. */
    private void endLeases(long topicId, String group, Collection<ByteString> leaseTokens, Settlement.Builder how) {
        settle(
                node.ownRequest(),
                topicId,
                group,
                leaseTokens.stream()
                        .map(token -> how.setLeaseToken(token).build())
                        .toList());
    }
}
