package io.holdfast.node.admin;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.internal.v1.AbortForgottenRequest;
import io.holdfast.internal.v1.AbortForgottenResponse;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.ListSurvivorsRequest;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DescribeRecoveryRequest;
import io.holdfast.v1.DescribeRecoveryResponse;
import io.holdfast.v1.DroppedRecords;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.FinishRecoveryRequest;
import io.holdfast.v1.FinishRecoveryResponse;
import io.holdfast.v1.PlanRecoveryRequest;
import io.holdfast.v1.PlanRecoveryResponse;
import io.holdfast.v1.RecoveryServiceGrpc;
import io.holdfast.v1.StartRecoveryRequest;
import io.holdfast.v1.StartRecoveryResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The operations of RecoveryService. Any thread. */
final class RecoveryOperations {
    /** Offsets stay exact in the numbers of JavaScript. */
    private static final long SKIP_MAX = 1_000_000_000_000_000L;

    private static final long HELLO_MS = 2_000;
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final NodeContext node;
    private final MetadataClient metadata;
    private final NodeRow self;
    private final NodeChannels channels;

    RecoveryOperations(NodeContext node, NodeRow self, NodeChannels channels) {
        this.node = node;
        this.metadata = node.metadata();
        this.self = self;
        this.channels = channels;
    }

    ApiService service() {
        return ApiService.of(RecoveryServiceGrpc.getServiceDescriptor())
                .unary(RecoveryServiceGrpc.getPlanRecoveryMethod(), this::plan)
                .unary(RecoveryServiceGrpc.getStartRecoveryMethod(), this::start)
                .unary(RecoveryServiceGrpc.getDescribeRecoveryMethod(), this::describe)
                .unary(RecoveryServiceGrpc.getFinishRecoveryMethod(), this::finish)
                .build();
    }

    private CompletableFuture<PlanRecoveryResponse> plan(RequestContext context, PlanRecoveryRequest request) {
        return planner(context, request)
                .thenApply(planner -> planner.plan().toBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<RecoveryPlanner> planner(RequestContext context, PlanRecoveryRequest request) {
        check(request);
        return metadata.current(context.left()).thenCompose(image -> {
            request.getLostNodesList().forEach(id -> checkKnown(image, id));
            Map<Integer, RecoveryPlanner.Answer> answers = new ConcurrentHashMap<>();
            return GrpcFutures.all(image.nodes().values().stream()
                            .map(row -> ask(context, image, row)
                                    .thenAccept(answer -> answer.ifPresent(one -> answers.put(row.getNodeId(), one))))
                            .toList())
                    .thenCompose(all -> metadata.current(context.left()))
                    .thenApplyAsync(later -> new RecoveryPlanner(image, later, request, answers), node.executor());
        });
    }

    private static void check(PlanRecoveryRequest request) {
        if (request.getSkip() != 0 && (request.getSkip() < Recoveries.SKIP_MIN || request.getSkip() > SKIP_MAX)) {
            throw Refusal.invalid("skip from " + Recoveries.SKIP_MIN + " to " + SKIP_MAX + " offsets");
        }
        if (request.getAcceptEmpty() && request.getSkip() == 0) {
            throw Refusal.invalid(
                    "add a --skip above all offsets of the partitions that start empty: no node knows where they ended");
        }
    }

    private static void checkKnown(MetadataImage image, int id) {
        if (!image.nodes().containsKey(id)
                && image.clusterNodes().removed().stream().noneMatch(one -> one.getNodeId() == id)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_NODE_NOT_FOUND,
                    "name only nodes of the cluster: it has no node " + Integer.toUnsignedString(id));
        }
    }

    /** Completes with nothing if the node does not run. */
    private CompletableFuture<Optional<RecoveryPlanner.Answer>> ask(
            RequestContext context, MetadataImage image, NodeRow row) {
        return hello(row).thenCompose(running -> {
            if (running.isEmpty() || image.clusterNodes().isRemoved(running.get())) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            if (!running.get().getIncarnation().equals(row.getIncarnation())) { // it has not joined yet
                return CompletableFuture.completedFuture(
                        Optional.of(new RecoveryPlanner.Answer(running.get(), List.of())));
            }
            ListSurvivorsRequest request = ListSurvivorsRequest.newBuilder()
                    .setMetadataVersion(image.version())
                    .build();
            return call(context, row, stub -> stub.listSurvivors(request))
                    .thenApply(listed -> Optional.of(new RecoveryPlanner.Answer(row, RecoveryPlanner.all(listed))));
        });
    }

    /** A node counts as not running only if the regular greetings have failed too. One slow answer must not remove it. */
    private CompletableFuture<Optional<NodeRow>> hello(NodeRow row) {
        HelloRequest request = HelloRequest.newBuilder().setNode(self).build();
        channels.retryNow(row.getNodeAddress());
        return channels.ask(row.getNodeAddress(), HELLO_MS, stub -> stub.hello(request))
                .handle((answer, failure) -> {
                    if (failure == null) {
                        return Optional.of(answer.getNode()).filter(one -> one.getNodeId() == row.getNodeId());
                    }
                    Metadata trailers = Status.trailersFromThrowable(failure);
                    boolean isStarting = trailers != null && !trailers.keys().isEmpty(); // the node itself has refused
                    if (!node.state().isDown(row.getNodeId())
                            || (isStarting
                                    && !node.state().image().clusterNodes().isRemoved(row))) {
                        throw unanswered(row, failure);
                    }
                    return Optional.empty();
                });
    }

    private <T> CompletableFuture<T> call(
            RequestContext context,
            NodeRow row,
            Function<RecoveryNodeServiceGrpc.RecoveryNodeServiceFutureStub, ListenableFuture<T>> call) {
        return GrpcFutures.detached(
                        () -> call.apply(RecoveryNodeServiceGrpc.newFutureStub(channels.to(row.getNodeAddress()))
                                .withDeadlineAfter(context.left().toMillis(), TimeUnit.MILLISECONDS)))
                .exceptionally(failure -> {
                    throw unanswered(row, failure);
                });
    }

    private static Refusal unanswered(NodeRow row, Throwable failure) {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again: a call to node " + row.getNodeId() + " failed: "
                        + FutureFailures.of(failure).getMessage(),
                RETRY_AFTER);
    }

    private CompletableFuture<StartRecoveryResponse> start(RequestContext context, StartRecoveryRequest request) {
        return planner(context, request.getPlan())
                .thenCompose(planner -> begin(context, planner, request.getPlanId()))
                .thenApply(ok -> StartRecoveryResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<Void> begin(RequestContext context, RecoveryPlanner planner, String confirmedId) {
        PlanRecoveryResponse plan = planner.plan();
        if (plan.getObstaclesCount() > 0) {
            throw Refusal.invalid(String.join("; ", plan.getObstaclesList()));
        }
        if (plan.getPartitionsCount() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (!plan.getPlanId().equals(confirmedId)) {
            throw Refusal.invalid(
                    "plan the recovery again: the lost nodes, or the partitions without a survivor, have changed");
        }
        return metadata.submit(
                        MetadataCommand.newBuilder()
                                .setBeginRecovery(planner.command())
                                .build(),
                        context.left())
                .thenCompose(reply -> metadata.applied(reply.getIndex(), context.left()));
    }

    private CompletableFuture<DescribeRecoveryResponse> describe(
            RequestContext context, DescribeRecoveryRequest request) {
        return metadata.current(context.left()).thenApply(image -> {
            List<List<Integer>> awaited = Recoveries.underWay(image).values().stream()
                    .map(recovery -> Recoveries.awaitedNodes(image, recovery))
                    .toList();
            return DescribeRecoveryResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .setPartitionsLeft(awaited.size())
                    .addAllAwaitedNodes(awaited.stream()
                            .flatMap(List::stream)
                            .distinct()
                            .sorted()
                            .toList())
                    .build();
        });
    }

    private CompletableFuture<FinishRecoveryResponse> finish(RequestContext context, FinishRecoveryRequest request) {
        Queue<DroppedRecords> dropped = new ConcurrentLinkedQueue<>();
        return metadata.current(context.left())
                .thenCompose(image -> GrpcFutures.all(image.nodes().values().stream()
                        .filter(row -> !image.clusterNodes().isRemoved(row))
                        .map(row -> abortForgotten(context, row)
                                .thenAccept(answer -> dropped.addAll(answer.getDroppedList())))
                        .toList()))
                .thenCompose(all -> metadata.current(context.left()))
                .exceptionally(Errors::afterChange) // some nodes may have aborted transactions
                .thenApply(image -> FinishRecoveryResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .addAllDropped(dropped)
                        .addAllAborted(image.recoveries().forgotten())
                        .build());
    }

    private CompletableFuture<AbortForgottenResponse> abortForgotten(RequestContext context, NodeRow row) {
        return hello(row)
                .thenCompose(running -> running.isEmpty()
                        ? CompletableFuture.completedFuture(AbortForgottenResponse.getDefaultInstance())
                        : call(context, row, stub -> stub.abortForgotten(AbortForgottenRequest.getDefaultInstance())));
    }
}
