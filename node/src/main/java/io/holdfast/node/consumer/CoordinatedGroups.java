package io.holdfast.node.consumer;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.ListShardResponse;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.node.consumer.GroupOffsets.Committed;
import io.holdfast.node.consumer.GroupOffsets.Place;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.ConsumerGroup;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.TransactionRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The consumer groups that this node coordinates, for gateways whose clients have to find the coordinator themselves. What they ask is not
 * forwarded: it fails with NOT_LEADER on another node. Any thread.
 */
public final class CoordinatedGroups {
    private final ClusterState state;
    private final GroupShards shards;
    private final LocalShards local;
    private final ShardLeaders leaders;
    private final OutsideMembers outside;
    private final GroupAccess access;
    private final TransactionGate transactions;

    CoordinatedGroups(
            ClusterState state,
            GroupShards shards,
            LocalShards local,
            ShardLeaders leaders,
            OutsideMembers outside,
            GroupAccess access,
            TransactionGate transactions) {
        this.transactions = transactions;
        this.access = access;
        this.state = state;
        this.shards = shards;
        this.local = local;
        this.leaders = leaders;
        this.outside = outside;
    }

    /** Who may do what with groups. */
    public GroupAccess access() {
        return access;
    }

    /** @param members whether a group has members that only the gateway knows. Must not block */
    public void setOutsideMembers(
            String protocol, GatewayMembers members, Supplier<CompletableFuture<?>> storeSubscriptions) {
        outside.areKnownTo(protocol, members, storeSubscriptions);
    }

    /** The groups of all shards that this node leads. */
    public CompletableFuture<List<ConsumerGroup>> list(RequestContext context) {
        List<CompletableFuture<ListShardResponse>> here = shards.all().stream()
                .filter(this::isHere)
                .map(shard -> leaders.list(context, shard, false))
                .toList();
        return GrpcFutures.all(here)
                .thenApply(parts -> parts.stream()
                        .flatMap(part -> part.getGroupsList().stream())
                        .toList());
    }

    private boolean isHere(GroupId shard) {
        return state.leader(shard) == state.nodeId();
    }

    /** Members, owners of partitions and committed offsets of a group, without its lag. Any node answers. Fails if there is no such group. */
    public CompletableFuture<DescribeConsumerGroupResponse> describe(RequestContext context, String group) {
        try {
            access.checkDescribe(context, group);
            return leaders.describe(context, group).thenApply(found -> access.visible(context, found.getDescription()));
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The ids of a group's members, without those of the gateway for this protocol; none if this node does not coordinate the group. */
    public Set<String> members(String protocol, String group) {
        return askHere(group, views -> outside.excluding(protocol, group, views), Set.of());
    }

    /** Whether a group is stored; false if this node does not coordinate it. */
    public boolean isStored(String group) {
        return askHere(group, views -> views.exists(group), false);
    }

    private <T> T askHere(String group, Function<ConsumerGroupViews, T> question, T otherwise) {
        try {
            GroupId shard = shards.of(group);
            PartitionReplica replica = state.replica(shard);
            return replica == null || !isHere(shard)
                    ? otherwise
                    : question.apply(replica.consumerGroups().coordinator().views());
        } catch (Refusal e) { // there are no groups yet
            return otherwise;
        }
    }

    /**
     * Joins a group or keeps a member alive, as the API's Heartbeat does. Creates the group if it does not exist. Topics of the subscription need not
     * exist. Added partitions are assigned at once, as Kafka's clients expect, also if they never commit.
     *
     * @throws Refusal if a name is invalid, or a permission is missing
     */
    public CompletableFuture<HeartbeatResponse> heartbeat(
            RequestContext context, HeartbeatRequest request, long waitMs) {
        GroupNames.checkMember(request.getGroup(), request.getMemberId());
        GroupNames.checkPlace(request.getInstanceId(), request.getRack());
        access.checkSubscription(context, request.getGroup(), request.getTopicsList());
        return shards.forMember(context, request.getGroup())
                .thenCompose(shard -> local.onLeader(shard, coordinator -> {
                    outside.check(request.getGroup());
                    access.checkHeartbeat(context, request, coordinator.views());
                    String group = request.getGroup();
                    String member = request.getMemberId();
                    context.client()
                            .consumers()
                            .heartbeat(
                                    group,
                                    member,
                                    () -> leave(RequestContext.ofNode(state.nodeId()), group, member, false));
                    return coordinator.heartbeat(
                            request, ConsumerGroupRequests.complete(request.getCreateWith()), false, true, waitMs);
                }));
    }

    /** @param keepPlace the member comes back with the same instance id, and keeps its partitions */
    public CompletableFuture<Void> leave(RequestContext context, String group, String member, boolean keepPlace) {
        try {
            access.checkMember(context, "LeaveConsumerGroup", group);
            context.client().consumers().left(group, member);
            return local.onLeader(shards.of(group), coordinator -> {
                access.checkLeave(context, group, member, coordinator.views());
                return coordinator.leave(group, member, keepPlace);
            });
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Commits offsets of a member. Commits must come one after the other: the last one counts, even if it is lower.
     *
     * @param seenVersion of the last heartbeat that was answered
     * @return for each partition whether its offset was committed. It was not if the member does not own the partition, or owns it since a later
     *     version
     */
    public CompletableFuture<Map<Place, Boolean>> commit(
            RequestContext context, String group, String member, long seenVersion, Map<Place, Committed> offsets) {
        return write(
                context,
                group,
                member,
                offsets,
                (coordinator, commit) -> coordinator.commitInOrder(group, commit, seenVersion));
    }

    /** Like {@link #commit}, but the offsets count only if the transaction commits, whoever owns the partitions by then. */
    public CompletableFuture<Map<Place, Boolean>> stage(
            RequestContext context,
            TransactionRef transaction,
            String group,
            String member,
            long seenVersion,
            Map<Place, Committed> offsets) {
        return write(
                context,
                group,
                member,
                offsets,
                (coordinator, commit) -> transactions.writeOffsets(
                        context,
                        transaction,
                        shards.of(group),
                        group,
                        stamp -> coordinator.commitInOrder(
                                group, commit.toBuilder().setTransaction(stamp).build(), seenVersion)));
    }

    private CompletableFuture<Map<Place, Boolean>> write(
            RequestContext context,
            String group,
            String member,
            Map<Place, Committed> offsets,
            BiFunction<ConsumerGroupCoordinator, ConsumerGroupCommit, CompletableFuture<List<Boolean>>> write) {
        ConsumerGroupCommit.Builder commit = ConsumerGroupCommit.newBuilder().setMember(member);
        List<Place> places = new ArrayList<>();
        offsets.forEach((place, committed) -> {
            places.add(place);
            commit.addOwnerships(OwnedPartition.newBuilder()
                            .setTopicId(place.topicId())
                            .setPartition(place.partition()))
                    .addOffsets(committed.offset())
                    .addMetadata(committed.metadata())
                    .addLeaderEpochs(Math.max(-1, committed.leaderEpoch()));
        });
        try {
            access.checkMember(context, "CommitOffsets", group);
            access.checkRead(context, "CommitOffsets", GroupOffsets.topicIds(places));
            commit.getMetadataList().forEach(GroupNames::checkMetadata);
            return local.onLeader(shards.of(group), coordinator -> write.apply(coordinator, commit.build()))
                    .thenApply(committed -> {
                        Map<Place, Boolean> results = new HashMap<>();
                        for (int i = 0; i < places.size(); i++) {
                            results.put(places.get(i), committed.get(i));
                        }
                        return results;
                    });
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    // ---- members that assign partitions among themselves

    /** The term of each shard that this node leads. Hibernated shards are left out. */
    public Map<GroupId, Long> terms() {
        Map<GroupId, Long> terms = new HashMap<>();
        for (GroupId shard : shards.all()) {
            PartitionReplica replica = state.replica(shard);
            // The term is read first. Otherwise it could be that of a leader who has not applied all earlier entries.
            long term = replica == null ? 0 : replica.consumerGroups().term();
            if (replica != null && replica.consumerGroups().leads()) {
                terms.put(shard, term);
            }
        }
        return terms;
    }

    /** @throws Refusal if there are no consumer groups yet */
    public GroupId shard(String group) {
        return shards.of(group);
    }

    /** Activates the shard of a group, or delays its hibernation. Fails unless this node leads it. */
    public CompletableFuture<Void> activate(String group) {
        return FutureFailures.caught(
                () -> local.onLeader(shards.of(group), coordinator -> CompletableFuture.completedFuture(null)));
    }

    /**
     * The generations of a shard that have members, by group. A gateway reads them once in each term.
     *
     * @throws Refusal if the replica is not open
     */
    public Map<String, GenerationRow> generations(GroupId shard) {
        return state.requireReplica(shard)
                .consumerGroups()
                .coordinator()
                .views()
                .generations();
    }

    /** Completes when a majority has the generation. Fails if the term is over. */
    public CompletableFuture<Void> storeGeneration(String group, GenerationRow row, long term) {
        ConsumerGroupConfig config = ConsumerGroupRequests.complete(ConsumerGroupConfig.getDefaultInstance());
        return FutureFailures.caught(() -> local.onLeader(
                shards.of(group), coordinator -> coordinator.changeGeneration(group, row, term, config)));
    }
}
