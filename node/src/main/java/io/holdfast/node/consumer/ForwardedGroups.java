package io.holdfast.node.consumer;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.ConsumerGroupLocks;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.PartitionLock;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Consumer groups for a gateway whose members choose their partitions themselves, and send their requests to any node. Offsets and locks are
 * forwarded to the coordinator. A method with a context throws a {@link Refusal} if a permission is missing. Any thread.
 */
public final class ForwardedGroups {
    private static final int OWN_TOPICS_MAX = 100;

    private final NodeContext node;
    private final String protocol;
    private final ShardLeaders leaders;
    private final GroupOffsets offsets;
    private final CoordinatedGroups coordinated;
    private final GroupAccess access;
    private final GroupUpdates updates;

    ForwardedGroups(
            NodeContext node,
            String protocol,
            ShardLeaders leaders,
            GroupOffsets offsets,
            CoordinatedGroups coordinated) {
        this.node = node;
        this.protocol = protocol;
        this.leaders = leaders;
        this.offsets = offsets;
        this.coordinated = coordinated;
        this.access = coordinated.access();
        this.updates = new GroupUpdates(
                update -> leaders.update(
                        node.ownRequest(),
                        update.toBuilder().setProtocol(protocol).build()),
                node.executor(),
                Timer.of(node.timer()));
    }

    // ---- members

    /** @param subscriptions of the members of a group. Must not block */
    public void setMembers(GatewayMembers members, Function<String, List<GatewaySubscription>> subscriptions) {
        coordinated.setOutsideMembers(
                protocol,
                members,
                () -> GrpcFutures.all(members.groups().stream()
                        .filter(offsets::isCoordinatedHere)
                        .flatMap(group -> subscriptions.apply(group).stream())
                        .map(GatewaySubscription::store)
                        .toList()));
    }

    /** Admits any request in the name of a group. */
    public void admit(RequestContext context, String call, String group) {
        access.checkMember(context, call, group);
        GroupNames.checkGroup(group);
    }

    /** @param present the subscriptions of the other members, oldest first */
    public void admitMember(
            RequestContext context,
            String group,
            String member,
            Set<String> topics,
            Supplier<List<GatewaySubscription>> present) {
        admit(context, "Heartbeat", group);
        GroupNames.checkMember(group, GroupNames.shortMember(member));
        access.checkSubscription(context, group, List.copyOf(topics));
        access.checkAmong(context, "Heartbeat", present);
        if (!coordinated.members(protocol, group).isEmpty()) {
            throw OutsideMembers.excluded(group);
        }
    }

    /** The subscription of an admitted member. The coordinator stores it now, or else before a topic deletes records. */
    public GatewaySubscription subscribe(
            RequestContext context, String group, Set<String> topics, boolean keepsRecords) {
        GatewaySubscription subscription = keepsRecords
                ? offsets.subscription(context, group, () -> topics)
                : new GatewaySubscription(
                        node.state(),
                        () -> topics,
                        topic -> access.mayRead(context, topic),
                        ids -> CompletableFuture.completedFuture(null));
        offsets.coordinator(context, group).thenRun(() -> {
            if (offsets.isCoordinatedHere(group)) {
                subscription.store();
            }
        });
        return subscription;
    }

    // ---- topics

    public boolean mayRead(RequestContext context, String topic) {
        return access.mayRead(context, topic);
    }

    /** For a topic that the request need not have named. */
    public void checkRead(RequestContext context, String call, String topic) {
        node.access()
                .checkFound(
                        context, call, List.of(Need.topic(Action.ACTION_CONSUME, topic)), topic, "consume the topic");
    }

    /**
     * The context for a topic that belongs to a group, such as that of its retries. It has all permissions, so the caller must use it for no
     * other topic.
     */
    public RequestContext forOwnTopic(
            RequestContext context, String call, String group, Supplier<List<GatewaySubscription>> present) {
        admit(context, call, group);
        access.checkAmong(context, call, present);
        return context.as(node.ownRequest().caller());
    }

    /** Otherwise a user who may only consume could fill the cluster with topics, by naming more and more groups. */
    public void checkNewOwnTopic(RequestContext context, String group, String prefix) {
        long existing = node.state().image().topics().keySet().stream()
                .filter(topic ->
                        topic.startsWith(prefix) && access.maySeeGroup(context, topic.substring(prefix.length())))
                .count();
        if (existing >= OWN_TOPICS_MAX) {
            node.access().check(context, "CreateTopic", Need.group(Action.ACTION_CREATE, group));
        }
    }

    // ---- offsets

    /** Stores the offset within a second, or at the next {@link #flush}. The partition has the id of its topic. */
    public void commitLater(RequestContext context, String group, TopicPartition partition, long offset) {
        admit(context, "CommitOffsets", group);
        access.checkRead(context, "CommitOffsets", List.of(partition.getTopicId()));
        if (offset < 0) {
            throw Refusal.invalid("commit an offset of 0 or more");
        }
        updates.commitLater(group, place(partition), offset);
    }

    /** Completes when a majority has the offsets that this node has received. */
    public CompletableFuture<?> flush(String group) {
        return updates.flush(group);
    }

    /** Includes the offsets that this node has received. */
    public CompletableFuture<Optional<Long>> committed(RequestContext context, String group, TopicPartition partition) {
        return flush(group)
                .thenCompose(ok -> offsets.read(context, group))
                .thenApply(all -> Optional.ofNullable(all.committed().get(place(partition)))
                        .map(GroupOffsets.Committed::offset));
    }

    private static GroupOffsets.Place place(TopicPartition partition) {
        return new GroupOffsets.Place(partition.getTopicId(), partition.getPartition());
    }

    // ---- locks

    /**
     * Takes or renews locks, and completes with the granted partitions. Partitions have no topic ids here. The caller checks that the client may
     * read them.
     */
    public CompletableFuture<List<TopicPartition>> lock(
            RequestContext context,
            String group,
            String member,
            Collection<TopicPartition> partitions,
            Duration duration) {
        return changeLocks(
                        context,
                        group,
                        member,
                        ConsumerGroupLocks.newBuilder().addAllTaken(locks(member, partitions, duration)))
                .thenApply(answer -> answer.getGrantedList().stream()
                        .map(lock -> TopicPartition.newBuilder()
                                .setTopic(lock.getTopic())
                                .setPartition(lock.getPartition())
                                .build())
                        .toList());
    }

    /** Stores the offsets that wait, and then frees the member's locks. */
    public CompletableFuture<?> unlock(
            RequestContext context, String group, String member, Collection<TopicPartition> partitions) {
        return changeLocks(
                context,
                group,
                member,
                ConsumerGroupLocks.newBuilder().addAllFreed(locks(member, partitions, Duration.ZERO)));
    }

    private CompletableFuture<UpdateInShardResponse> changeLocks(
            RequestContext context, String group, String member, ConsumerGroupLocks.Builder locks) {
        admit(context, "Heartbeat", group);
        GroupNames.checkMember(group, GroupNames.shortMember(member));
        RequestContext awaited = context.withDeadline(context.left());
        return updates.send(UpdateInShardRequest.newBuilder().setName(group).setLocks(locks), awaited::deadlineNanos);
    }

    private static List<PartitionLock> locks(String member, Collection<TopicPartition> partitions, Duration duration) {
        return partitions.stream()
                .map(one -> PartitionLock.newBuilder()
                        .setTopic(one.getTopic())
                        .setPartition(one.getPartition())
                        .setHolder(GroupNames.shortMember(member))
                        .setDurationMs(Math.toIntExact(duration.toMillis()))
                        .build())
                .toList();
    }

    public CompletableFuture<Boolean> hasLocks(RequestContext context, String group) {
        access.checkDescribe(context, group);
        return FutureFailures.caught(() -> leaders.describe(context, group))
                .thenApply(DescribeInShardResponse::getHasLocks)
                .exceptionallyCompose(failure -> GroupOffsets.isNotFound(failure)
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }
}
