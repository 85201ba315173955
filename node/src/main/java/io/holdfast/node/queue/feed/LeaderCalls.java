package io.holdfast.node.queue.feed;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.ChangeInclusionRequest;
import io.holdfast.internal.v1.CountQueueRequest;
import io.holdfast.internal.v1.CountQueueResponse;
import io.holdfast.internal.v1.PurgePartitionRequest;
import io.holdfast.internal.v1.PurgePartitionResponse;
import io.holdfast.internal.v1.QueueFeedServiceGrpc;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.SealQueueRequest;
import io.holdfast.internal.v1.SealQueueResponse;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.SettlePartitionResponse;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.LocalQueues;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.SettleResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends calls about queue groups to the leaders of the partitions, on this or another node, on the node's own behalf. Any thread. */
final class LeaderCalls implements FeedLeaders {
    /** Longer than a take waits. A leader that is paused answers no sooner. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final NodeContext node;
    private final FeedCoordinators coordinators;
    private final LocalQueues queues;

    LeaderCalls(NodeContext node, FeedCoordinators coordinators, LocalQueues queues) {
        this.node = node;
        this.coordinators = coordinators;
        this.queues = queues;
    }

    @Override
    public CompletableFuture<AttendResponse> attend(AttendRequest request) {
        return at(
                request.getGroupId(),
                request.getPartition(),
                context -> coordinators.attend(request),
                QueueFeedServiceGrpc.getAttendMethod(),
                request);
    }

    @Override
    public CompletableFuture<TakeResponse> take(TakeRequest request) {
        return at(
                request.getGroupId(),
                request.getPartition(),
                context -> coordinators.take(request),
                QueueFeedServiceGrpc.getTakeMethod(),
                request);
    }

    @Override
    public CompletableFuture<List<SettleResult>> settle(SettlePartitionRequest request) {
        return at(
                        request.getGroupId(),
                        request.getPartition(),
                        context -> queues.settle(context, request),
                        QueueNodeServiceGrpc.getSettlePartitionMethod(),
                        request)
                .thenApply(SettlePartitionResponse::getResultsList);
    }

    CompletableFuture<QueueCounts> count(CountQueueRequest request) {
        return untilAnswered(() -> at(
                        request.getGroupId(),
                        request.getPartition(),
                        context -> coordinators.count(request),
                        QueueFeedServiceGrpc.getCountQueueMethod(),
                        request))
                .thenApplyAsync(CountQueueResponse::getCounts, node.executor());
    }

    CompletableFuture<Boolean> seal(SealQueueRequest request) {
        return untilAnswered(() -> at(
                        request.getGroupId(),
                        0,
                        context -> coordinators.seal(request),
                        QueueFeedServiceGrpc.getSealQueueMethod(),
                        request))
                .thenApplyAsync(SealQueueResponse::getSealed, node.executor());
    }

    CompletableFuture<?> changeInclusion(ChangeInclusionRequest request) {
        return untilAnswered(() -> at(
                request.getGroupId(),
                request.getPartition(),
                context -> coordinators.changeInclusion(request),
                QueueFeedServiceGrpc.getChangeInclusionMethod(),
                request));
    }

    /** A purge that is repeated with the same id has no further effect. */
    CompletableFuture<Long> purge(PurgePartitionRequest request) {
        return untilAnswered(() -> at(
                        request.getGroupId(),
                        request.getPartition(),
                        context -> queues.purge(request)
                                .thenApply(records -> PurgePartitionResponse.newBuilder()
                                        .setRecords(records)
                                        .build()),
                        QueueNodeServiceGrpc.getPurgePartitionMethod(),
                        request))
                .thenApplyAsync(PurgePartitionResponse::getRecords, node.executor());
    }

    /** Repeats a call whose leader has changed or failed, because the consumers' protocols have no error that asks for a retry. */
    private <T> CompletableFuture<T> untilAnswered(Supplier<CompletableFuture<T>> call) {
        return Retry.every(RETRY_AFTER, Timer.of(node.timer(), node.executor()))
                .within(Feed.PATIENCE)
                .run(call, failure -> {
                    Refusal why = Errors.refusal(failure);
                    return why.isTemporary() && why.reason() != ErrorReason.ERROR_REASON_OVERLOADED;
                });
    }

    private <Q extends MessageLite, T> CompletableFuture<T> at(
            long groupId,
            int partition,
            Function<RequestContext, CompletableFuture<T>> here,
            MethodDescriptor<Q, T> method,
            Q request) {
        return GrpcFutures.outsideRequest(() -> FutureFailures.caught(() -> {
            RequestContext context = node.ownRequest().withDeadline(TIMEOUT);
            GroupId of = node.state().group(node.state().queueGroup(groupId), partition);
            return node.forwarder().runBundled(context, of, () -> here.apply(context), method, () -> request);
        }));
    }
}
