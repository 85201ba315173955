package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.BatchAppend.Redriven;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.queue.StreamProgress;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.PeekPartitionRequest;
import io.holdfast.internal.v1.PeekPartitionResponse;
import io.holdfast.internal.v1.PlanPartitionPurgeRequest;
import io.holdfast.internal.v1.PlanPartitionRedriveRequest;
import io.holdfast.internal.v1.PurgePartitionRequest;
import io.holdfast.internal.v1.QueueRedrive;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.RedriveState;
import io.holdfast.internal.v1.SeekPartitionRequest;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.SettlePartitionResponse;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.log.ClosingPartitions;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.AnyReplica;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.ParkedDecision;
import io.holdfast.v1.PartitionPurge;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.RedriveResult;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.SoughtPartition;
import io.holdfast.v1.Start;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs the requests of queue groups in the partitions that this node leads, each in one partition. {@link LocalLeases} leases records. Any
 * thread; every failure is a {@link Refusal}.
 */
public final class LocalQueues {
    final IdleQueueGroups idle;
    private final ClusterState state;
    private final AppendValidator appends;
    private final TransactionGate transactions;
    private final SplitPartitions split;
    private final QueueMetrics metrics;
    private final Executor executor;
    private volatile SeekFence fence = (groupId, partition, seek) -> seek.get();

    LocalQueues(
            ClusterState state,
            IdleQueueGroups idle,
            AppendValidator appends,
            TransactionGate transactions,
            SplitPartitions split,
            QueueMetrics metrics,
            Executor executor) {
        this.executor = executor;
        this.state = state;
        this.idle = idle;
        this.appends = appends;
        this.transactions = transactions;
        this.split = split;
        this.metrics = metrics;
    }

    /** For the feeds, which are created after this object. */
    public void fenceSeeksWith(SeekFence ofFeeds) {
        fence = ofFeeds;
    }

    /** Counts records that were leased after a wait, whose length says nothing about the node. */
    public void countAcquired(int records) {
        metrics.acquired(records);
    }

    /** Settles records. Completes with one result per settlement, in order. */
    public CompletableFuture<SettlePartitionResponse> settle(RequestContext context, SettlePartitionRequest request) {
        GroupRow group = group(request.getGroupId());
        idle.used(group);
        long started = System.nanoTime();
        return onLeader(
                        group,
                        request.getPartition(),
                        queues -> queues.whenActive().thenCompose(ok -> settle(context, request, queues)))
                .thenApply(failures -> {
                    List<SettleResult> results = failures.stream()
                            .map(failure -> failure.map(why -> SettleResult.newBuilder()
                                            .setError(Errors.item(why))
                                            .build())
                                    .orElse(SettleResult.getDefaultInstance()))
                            .toList();
                    metrics.settled(request.getSettlementsList(), results, System.nanoTime() - started);
                    return SettlePartitionResponse.newBuilder()
                            .addAllResults(results)
                            .build();
                });
    }

    private CompletableFuture<List<Optional<Throwable>>> settle(
            RequestContext context, SettlePartitionRequest request, ReplicaQueues queues) {
        long groupId = request.getGroupId();
        List<LeaseSettlement> settlements = request.getSettlementsList();
        if (!request.hasTransaction()) {
            return request.getDeferrable()
                    ? queues.coordinator().settleLater(groupId, settlements)
                    : queues.coordinator().settle(groupId, settlements);
        }
        return transactions.write(
                context,
                "Settle",
                request.getTransaction(),
                queues.group(),
                stamp ->
                        queues.coordinator().settle(groupId, settlements, stamp).thenApply(LocalQueues::unlessEnded));
    }

    /** If the transaction has ended, the whole request fails, so that the gate can say why it has ended. */
    private static List<Optional<Throwable>> unlessEnded(List<Optional<Throwable>> failures) {
        for (Optional<Throwable> failure : failures) {
            if (failure.orElse(null) instanceof Refusal refusal
                    && refusal.reason() == ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN) {
                throw refusal;
            }
        }
        return failures;
    }

    CompletableFuture<QueuePartition> describe(RequestContext context, long groupId, int partition) {
        if (context.acceptsAnyReplica()) {
            PartitionReplica replica = AnyReplica.local(state, state.group(group(groupId), partition));
            return CompletableFuture.completedFuture(replica.queues().coordinator().views().counts(groupId).toBuilder()
                    .setPartition(partition)
                    .build());
        }
        return fresh(
                groupId,
                partition,
                queues -> queues.coordinator().views().describe(groupId).toBuilder()
                        .setPartition(partition)
                        .build());
    }

    CompletableFuture<ExplainRecordResponse> explain(long groupId, int partition, long offset) {
        return fresh(groupId, partition, queues -> queues.coordinator().views().explain(groupId, offset));
    }

    public CompletableFuture<SoughtPartition> seek(SeekPartitionRequest request) {
        long groupId = request.getGroupId();
        int partition = request.getPartition();
        GroupRow group = group(groupId);
        PartitionReplica replica = leader(group, partition);
        return fresh(
                        groupId,
                        partition,
                        queues -> SoughtPartition.newBuilder()
                                .setPartition(partition)
                                .setFrom(queues.coordinator()
                                        .views()
                                        .describe(groupId)
                                        .getFloor())
                                .setTo(target(replica, request))
                                .build())
                .thenCompose(plan -> request.getPlanOnly()
                        ? CompletableFuture.completedFuture(plan)
                        : fence.around(
                                        groupId,
                                        partition,
                                        () -> replica.queues()
                                                .whenActive()
                                                .thenCompose(ok -> split.goBack(
                                                        group,
                                                        partition,
                                                        () -> replica.queues()
                                                                .coordinator()
                                                                .operators()
                                                                .seek(groupId, seek(plan.getTo(), request)))))
                                .thenApply(from -> {
                                    try { // the records can have moved before the seek was applied
                                        replica.queues().checkLocal(plan.getTo());
                                    } catch (Refusal moved) {
                                        throw moved.withUnknownOutcome();
                                    }
                                    return plan.toBuilder().setFrom(from).build();
                                }));
    }

    private static QueueSeek seek(long offset, SeekPartitionRequest request) {
        QueueSeek.Builder seek = QueueSeek.newBuilder().setOffset(offset).setSnapshotId(request.getSnapshotId());
        return request.hasDeadNumbers()
                ? seek.setDeadNumbers(request.getDeadNumbers()).build()
                : seek.build();
    }

    private static long target(PartitionReplica replica, SeekPartitionRequest request) {
        if (request.getSnapshotId() != 0) {
            return replica.queues()
                    .coordinator()
                    .snapshots()
                    .describe(request.getSnapshotId(), null)
                    .getFloor();
        }
        Start to = request.getTo();
        if (to.getAtCase() == Start.AtCase.AT_NOT_SET) {
            throw Refusal.invalid("set the new position");
        }
        long offset = replica.log().lowerBoundOf(to);
        replica.queues().checkLocal(offset);
        if (offset < replica.log().localStart() || offset > replica.highWatermark()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "choose an offset between " + replica.log().localStart() + " and " + replica.highWatermark());
        }
        return offset;
    }

    /**
     * Redrives dead letters. Each has its own result.
     *
     * @param copies by index in {@code deadLetters}: a batch with the record, to be appended because the original no longer exists
     */
    CompletableFuture<List<RedriveResult>> redrive(
            long groupId, int partition, List<QueueRedrive> deadLetters, Map<Integer, ByteString> copies) {
        GroupRow group = group(groupId);
        return onLeader(
                group,
                partition,
                queues -> queues.whenActive()
                        .thenCompose(ok -> split.goBack(group, partition, () -> {
                            List<CompletableFuture<RedriveResult>> all = new ArrayList<>();
                            for (int i = 0; i < deadLetters.size(); i++) {
                                ByteString copy = copies.get(i);
                                CompletableFuture<RedriveState> one = copy == null
                                        ? queues.coordinator()
                                                .operators()
                                                .redrive(groupId, deadLetters.get(i), Redrive.canCopy(state, group))
                                        : appendCopy(group, partition, deadLetters.get(i), copy);
                                all.add(one.handle(Redrive::result));
                            }
                            return GrpcFutures.all(all);
                        })));
    }

    CompletableFuture<List<RedriveState>> planRedrive(PlanPartitionRedriveRequest request) {
        GroupRow group = group(request.getGroupId());
        PartitionReplica replica = leader(group, request.getPartition());
        return replica.barrier()
                .thenApplyAsync(
                        ok -> replica.queues()
                                .coordinator()
                                .operators()
                                .planRedrive(
                                        group.getGroupId(),
                                        request.getDeadLettersList(),
                                        Redrive.canCopy(state, group)),
                        executor);
    }

    private CompletableFuture<RedriveState> appendCopy(
            GroupRow group, int partition, QueueRedrive letter, ByteString copy) {
        return appends.appendCopy(
                        GroupId.ofPartition(group.getTopicId(), partition),
                        copy.asReadOnlyByteBuffer(),
                        new Redriven(group.getGroupId(), letter.getNumber()))
                .thenApply(stored ->
                        stored.duplicate() ? RedriveState.REDRIVE_STATE_ALREADY : RedriveState.REDRIVE_STATE_REDRIVEN);
    }

    CompletableFuture<PeekPartitionResponse> peek(PeekPartitionRequest request) {
        PartitionReplica replica = leader(group(request.getGroupId()), request.getPartition());
        return searched(replica, request.getGroupId())
                .thenApplyAsync(
                        ok -> PeekedPages.toApi(
                                request.getPartition(),
                                replica.queues()
                                        .coordinator()
                                        .views()
                                        .peek(request.getGroupId(), PeekedPages.terms(request))),
                        executor);
    }

    CompletableFuture<PartitionPurge> planPurge(PlanPartitionPurgeRequest request) {
        return fresh(
                request.getGroupId(),
                request.getPartition(),
                queues -> queues
                        .coordinator()
                        .views()
                        .planPurge(request.getGroupId(), GroupPurges.phases(request.getPhasesList()))
                        .toBuilder()
                        .setPartition(request.getPartition())
                        .build());
    }

    /** Completes with the number of records settled. */
    public CompletableFuture<Long> purge(PurgePartitionRequest request) {
        return onLeader(
                group(request.getGroupId()),
                request.getPartition(),
                queues -> queues.whenActive()
                        .thenCompose(ok ->
                                queues.coordinator().operators().purge(request.getGroupId(), request.getPurge())));
    }

    CompletableFuture<List<Boolean>> decide(long groupId, int partition, List<Long> offsets, ParkedDecision decision) {
        return onLeader(
                group(groupId),
                partition,
                queues -> queues.whenActive()
                        .thenCompose(ok -> queues.coordinator().operators().decide(groupId, offsets, decision)));
    }

    // ---- the leaders

    private <T> CompletableFuture<T> fresh(long groupId, int partition, Function<ReplicaQueues, T> question) {
        PartitionReplica replica = leader(group(groupId), partition);
        return searched(replica, groupId).thenApply(ok -> question.apply(replica.queues()));
    }

    /** Completes when the replica is up to date, has looked for the records of a group with a filter, and has swept the group. */
    private static CompletableFuture<Void> searched(PartitionReplica replica, long groupId) {
        return replica.barrier()
                .thenCompose(ok -> replica.queues().coordinator().selective().whenSearched(groupId))
                .thenCompose(ok -> replica.queues().coordinator().sweeps().whenSwept(groupId));
    }

    /** Runs an action at the replica that leads the partition. */
    <T> CompletableFuture<T> onLeader(
            GroupRow group, int partition, Function<ReplicaQueues, CompletableFuture<T>> action) {
        try {
            return action.apply(leader(group, partition).queues());
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public PartitionReplica leader(GroupRow group, int partition) {
        PartitionReplica replica = appends.leaderReplica(GroupId.ofPartition(group.getTopicId(), partition));
        if (partition == 0 && replica.isHibernated() && expires(group)) {
            Tenure.checkNotStandingIn(state, replica);
        }
        return replica;
    }

    private boolean expires(GroupRow group) {
        DeclaredQueue queue = state.image().namespaces().queueOf(group);
        return IdleQueueGroups.expires(group)
                || (queue != null && queue.getDeclaration().containsArguments("x-expires"));
    }

    public ClosingPartitions closing() {
        return appends.closing();
    }

    GroupRow group(long groupId) {
        return state.queueGroup(groupId);
    }

    /** Of a group of a stream. The replica need not lead any more. */
    StreamProgress streamProgress(GroupRow group) {
        return state.requireReplica(state.group(group, 0)).queues().streamProgress(group);
    }

    public IdleQueueGroups idle() {
        return idle;
    }
}
