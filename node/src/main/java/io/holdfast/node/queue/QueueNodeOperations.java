package io.holdfast.node.queue;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AcquireRequest;
import io.holdfast.internal.v1.AcquireResponse;
import io.holdfast.internal.v1.AppendDeadRequest;
import io.holdfast.internal.v1.AppendDeadResponse;
import io.holdfast.internal.v1.AwaitRequest;
import io.holdfast.internal.v1.AwaitResponse;
import io.holdfast.internal.v1.DecideParkedPartitionRequest;
import io.holdfast.internal.v1.DecideParkedPartitionResponse;
import io.holdfast.internal.v1.DescribeQueueRequest;
import io.holdfast.internal.v1.DescribeQueueResponse;
import io.holdfast.internal.v1.ExplainRequest;
import io.holdfast.internal.v1.ExplainResponse;
import io.holdfast.internal.v1.PeekPartitionRequest;
import io.holdfast.internal.v1.PeekPartitionResponse;
import io.holdfast.internal.v1.PlanPartitionPurgeRequest;
import io.holdfast.internal.v1.PlanPartitionPurgeResponse;
import io.holdfast.internal.v1.PlanPartitionRedriveRequest;
import io.holdfast.internal.v1.PlanPartitionRedriveResponse;
import io.holdfast.internal.v1.PurgePartitionRequest;
import io.holdfast.internal.v1.PurgePartitionResponse;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.RedrivePartitionRequest;
import io.holdfast.internal.v1.RedrivePartitionResponse;
import io.holdfast.internal.v1.SeekPartitionRequest;
import io.holdfast.internal.v1.SeekPartitionResponse;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Sequence;
import java.util.concurrent.CompletableFuture;

/** The operations that other nodes call for queue groups in partitions that this node leads. Any thread. */
final class QueueNodeOperations {
    private final LocalQueues queues;
    private final LocalLeases leases;
    private final SplitPartitions split;
    private final AppendValidator appends;
    private final WindowNotices windows;

    QueueNodeOperations(
            LocalQueues queues,
            LocalLeases leases,
            SplitPartitions split,
            AppendValidator appends,
            WindowNotices windows) {
        this.queues = queues;
        this.leases = leases;
        this.split = split;
        this.appends = appends;
        this.windows = windows;
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(QueueNodeServiceGrpc.getServiceDescriptor())
                .unary(QueueNodeServiceGrpc.getAcquireMethod(), this::acquire)
                .unary(QueueNodeServiceGrpc.getAwaitMethod(), this::await)
                .unary(QueueNodeServiceGrpc.getSettlePartitionMethod(), queues::settle)
                .unary(
                        QueueNodeServiceGrpc.getNoticeSettlementsMethod(),
                        (context, notice) -> CompletableFuture.completedFuture(windows.receive(notice)))
                .unary(QueueNodeServiceGrpc.getDescribeQueueMethod(), this::describeQueue)
                .unary(QueueNodeServiceGrpc.getExplainMethod(), this::explain)
                .unary(QueueNodeServiceGrpc.getFindHeldKeysMethod(), (context, question) -> split.answer(question))
                .unary(QueueNodeServiceGrpc.getHoldBackKeysMethod(), (context, request) -> split.holdBack(request))
                .unary(QueueNodeServiceGrpc.getSeekPartitionMethod(), this::seekPartition)
                .unary(QueueNodeServiceGrpc.getRedrivePartitionMethod(), this::redrivePartition)
                .unary(QueueNodeServiceGrpc.getPlanPartitionRedriveMethod(), this::planPartitionRedrive)
                .unary(QueueNodeServiceGrpc.getPeekPartitionMethod(), this::peekPartition)
                .unary(QueueNodeServiceGrpc.getPlanPartitionPurgeMethod(), this::planPartitionPurge)
                .unary(QueueNodeServiceGrpc.getPurgePartitionMethod(), this::purgePartition)
                .unary(QueueNodeServiceGrpc.getDecideParkedPartitionMethod(), this::decideParkedPartition)
                .unary(QueueNodeServiceGrpc.getAppendDeadMethod(), this::appendDead)
                .build();
    }

    private CompletableFuture<AcquireResponse> acquire(RequestContext context, AcquireRequest request) {
        return leases.acquire(request);
    }

    /** Answers when there are records, after the wait time, or when the caller has cancelled. */
    private CompletableFuture<AwaitResponse> await(RequestContext context, AwaitRequest request) {
        CompletableFuture<AwaitResponse> answer = leases.await(request);
        context.cancelled().thenRun(() -> answer.complete(AwaitResponse.getDefaultInstance()));
        return answer;
    }

    private CompletableFuture<DescribeQueueResponse> describeQueue(
            RequestContext context, DescribeQueueRequest request) {
        return queues.describe(context, request.getGroupId(), request.getPartition())
                .thenApply(queue ->
                        DescribeQueueResponse.newBuilder().setQueue(queue).build());
    }

    private CompletableFuture<ExplainResponse> explain(RequestContext context, ExplainRequest request) {
        return queues.explain(request.getGroupId(), request.getPartition(), request.getOffset())
                .thenApply(explanation ->
                        ExplainResponse.newBuilder().setExplanation(explanation).build());
    }

    private CompletableFuture<SeekPartitionResponse> seekPartition(
            RequestContext context, SeekPartitionRequest request) {
        return queues.seek(request)
                .thenApply(partition -> SeekPartitionResponse.newBuilder()
                        .setPartition(partition)
                        .build());
    }

    private CompletableFuture<RedrivePartitionResponse> redrivePartition(
            RequestContext context, RedrivePartitionRequest request) {
        return queues.redrive(
                        request.getGroupId(),
                        request.getPartition(),
                        request.getDeadLettersList(),
                        request.getCopiesMap())
                .thenApply(results -> RedrivePartitionResponse.newBuilder()
                        .addAllResults(results)
                        .build());
    }

    private CompletableFuture<PlanPartitionRedriveResponse> planPartitionRedrive(
            RequestContext context, PlanPartitionRedriveRequest request) {
        return queues.planRedrive(request)
                .thenApply(states -> PlanPartitionRedriveResponse.newBuilder()
                        .addAllStates(states)
                        .build());
    }

    private CompletableFuture<PeekPartitionResponse> peekPartition(
            RequestContext context, PeekPartitionRequest request) {
        return queues.peek(request);
    }

    private CompletableFuture<PlanPartitionPurgeResponse> planPartitionPurge(
            RequestContext context, PlanPartitionPurgeRequest request) {
        return queues.planPurge(request)
                .thenApply(purge ->
                        PlanPartitionPurgeResponse.newBuilder().setPurge(purge).build());
    }

    private CompletableFuture<PurgePartitionResponse> purgePartition(
            RequestContext context, PurgePartitionRequest request) {
        return queues.purge(request)
                .thenApply(records ->
                        PurgePartitionResponse.newBuilder().setRecords(records).build());
    }

    private CompletableFuture<DecideParkedPartitionResponse> decideParkedPartition(
            RequestContext context, DecideParkedPartitionRequest request) {
        return queues.decide(
                        request.getGroupId(), request.getPartition(), request.getOffsetsList(), request.getDecision())
                .thenApply(decided -> DecideParkedPartitionResponse.newBuilder()
                        .addAllDecided(decided)
                        .build());
    }

    private CompletableFuture<AppendDeadResponse> appendDead(RequestContext context, AppendDeadRequest request) {
        return appends.appendOwn(
                        GroupId.ofPartition(request.getTopicId(), 0),
                        request.getBatch().asReadOnlyByteBuffer(),
                        Sequence.newBuilder()
                                .setProducerId(request.getProducerId())
                                .setEpoch(request.getEpoch())
                                .setFirstSequence(request.getFirstSequence())
                                .build())
                .thenApply(stored -> AppendDeadResponse.getDefaultInstance());
    }
}
