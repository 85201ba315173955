package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DescribeInShardRequest;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.ListPositionsRequest;
import io.holdfast.internal.v1.ListPositionsResponse;
import io.holdfast.internal.v1.ListShardRequest;
import io.holdfast.internal.v1.ListShardResponse;
import io.holdfast.internal.v1.MeasureLagRequest;
import io.holdfast.internal.v1.MeasureLagResponse;
import io.holdfast.internal.v1.PartitionLock;
import io.holdfast.internal.v1.SeekInShardRequest;
import io.holdfast.internal.v1.SeekInShardResponse;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AnyReplica;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.task.PendingWork;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.Start;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Answers questions about consumer groups from this node's replicas. Any thread; every failure is a {@link Refusal}. */
final class LocalShards {
    private static final long RATE_SECONDS = 60;

    private final ClusterState state;
    private final OutsideMembers outside;
    /** Those that rely on positions of groups, for which a seek waits. In memory only, because a former leader cannot trim. */
    private final PendingWork<GroupId> trims = new PendingWork<>();

    /** For questions that do not depend on members. */
    LocalShards(ClusterState state) {
        this(state, new OutsideMembers());
    }

    LocalShards(ClusterState state, OutsideMembers outside) {
        this.state = state;
        this.outside = outside;
    }

    PendingWork<GroupId> trims() {
        return trims;
    }

    /** Asks a shard that this node leads. Activates it first if it is hibernated. */
    <T> CompletableFuture<T> onLeader(GroupId shard, Function<ConsumerGroupCoordinator, CompletableFuture<T>> action) {
        PartitionReplica replica = state.requireReplica(shard);
        return replica.activate().thenCompose(ok -> {
            if (!replica.consumerGroups().leads()) {
                throw replica.consumerGroups().notLeader();
            }
            return action.apply(replica.consumerGroups().coordinator());
        });
    }

    /** Asks after a read barrier, because a former leader may not know what its successor has accepted. */
    private <T> CompletableFuture<T> fresh(
            RequestContext context, GroupId shard, Function<ConsumerGroupViews, T> question) {
        if (context.acceptsAnyReplica()) {
            return CompletableFuture.completedFuture(question.apply(AnyReplica.local(state, shard)
                    .consumerGroups()
                    .coordinator()
                    .views()));
        }
        return state.requireReplica(shard)
                .barrier()
                .thenCompose(ok -> onLeader(
                        shard, coordinator -> CompletableFuture.completedFuture(question.apply(coordinator.views()))));
    }

    CompletableFuture<ListShardResponse> list(RequestContext context, ListShardRequest request, GroupShards shards) {
        GroupId shard = GroupId.ofPartition(request.getTopicId(), request.getShard());
        return fresh(
                context,
                shard,
                views -> ListShardResponse.newBuilder()
                        .addAllGroups(
                                request.getWithOutsideMembers()
                                        ? outside.list(
                                                views, group -> shards.of(group).equals(shard))
                                        : views.list())
                        .build());
    }

    CompletableFuture<DescribeInShardResponse> describe(
            RequestContext context, GroupId shard, DescribeInShardRequest request) {
        String name = request.getName();
        return fresh(
                context,
                shard,
                views -> request.getWithOutsideMembers()
                        ? outside.describe(views, name, state.image())
                        : views.describe(name));
    }

    CompletableFuture<SeekInShardResponse> seek(GroupId shard, SeekInShardRequest request) {
        return onLeader(shard, coordinator -> {
                    outside.check(request.getName());
                    return coordinator.seek(request.getName(), request.getSeek());
                })
                .thenApply(ok -> SeekInShardResponse.getDefaultInstance());
    }

    CompletableFuture<UpdateInShardResponse> update(GroupId shard, UpdateInShardRequest request) {
        String group = request.getName();
        return onLeader(shard, coordinator -> {
            if (!outside.excluding(request.getProtocol(), group, coordinator.views())
                    .isEmpty()) {
                throw OutsideMembers.excluded(group);
            }
            CompletableFuture<Boolean> created = coordinator.views().exists(group)
                    ? CompletableFuture.completedFuture(false)
                    : coordinator.create(
                            group, ConsumerGroupRequests.complete(ConsumerGroupConfig.getDefaultInstance()));
            return created.thenCompose(ok -> coordinator.commitChanged(group, request.getOffsetsList()))
                    .thenCompose(ok -> request.hasLocks()
                            ? coordinator.changeLocks(group, request.getLocks())
                            : CompletableFuture.completedFuture(List.<PartitionLock>of()))
                    .thenApply(granted -> UpdateInShardResponse.newBuilder()
                            .addAllGranted(granted)
                            .build());
        });
    }

    /** Neither activates the shard nor prevents its hibernation, unless a subscription must be stored first. */
    CompletableFuture<ListPositionsResponse> positions(ListPositionsRequest request, GroupShards shards) {
        GroupId id = GroupId.ofPartition(request.getTopicId(), request.getShard());
        PartitionReplica shard = state.requireReplica(id);
        return outside.storeSubscriptions()
                .thenCompose(ok -> shard.quietBarrier())
                .thenApply(ok -> ListPositionsResponse.newBuilder()
                        .addAllPositions(
                                request.getWithOutsideMembers()
                                        ? shard.consumerGroups()
                                                .coordinator()
                                                .views()
                                                .positions(outside.topicIds(
                                                        group ->
                                                                shards.of(group).equals(id),
                                                        state.image()))
                                        : shard.consumerGroups().positions(request.getInTopicIdsList()))
                        .build());
    }

    /** Does not activate the partition. If its hibernation is confirmed, its files contain everything needed. */
    CompletableFuture<MeasureLagResponse> measure(MeasureLagRequest request) {
        PartitionReplica replica =
                state.requireReplica(GroupId.ofPartition(request.getTopicId(), request.getPartition()));
        if (request.getAfterTrims()) {
            return trims.whenDone(replica.group().group())
                    .thenCompose(ok -> replica.barrier())
                    .thenApply(ok -> measureExactly(replica, request));
        }
        return request.getFresh()
                ? replica.barrier().thenApply(ok -> measureExactly(replica, request))
                : CompletableFuture.completedFuture(measure(replica, request.getPosition()));
    }

    /** A seek needs the exact offset of a time. In the tier, that is refused until it is downloaded, and the sender retries. */
    private static MeasureLagResponse measureExactly(PartitionReplica replica, MeasureLagRequest request) {
        return measure(
                replica,
                Start.newBuilder()
                        .setOffset(replica.log().offsetOf(request.getPosition()))
                        .build());
    }

    private static MeasureLagResponse measure(PartitionReplica replica, Start position) {
        long nowMs = WallClock.millis();
        long start = replica.log().firstOffset();
        PartitionLag lag = PartitionLag.of(replica, position);
        long readable = lag.end();
        long offset = lag.from();
        long end = replica.highWatermark();
        SkippedOffsets skipped = replica.log().skipped();
        MeasureLagResponse.Builder measured = MeasureLagResponse.newBuilder()
                .setLogStartOffset(start)
                .setEnd(end)
                .setReadableEnd(readable)
                .setSkippedBefore(skipped.within(start, offset))
                .setSkippedAfter(skipped.within(offset, readable))
                .setRecords(lag.records())
                .setOffset(offset);
        if (lag.records() > 0) {
            replica.log()
                    .appendMsFrom(offset, readable)
                    .ifPresent(appendMs -> measured.setAgeMs(Math.max(0, nowMs - appendMs)));
        }
        long minuteAgo = replica.log().lowerBoundAt(nowMs - TimeUnit.SECONDS.toMillis(RATE_SECONDS));
        measured.setProducedPerSecond(skipped.used(minuteAgo, end) / (double) RATE_SECONDS);
        return measured.build();
    }
}
