package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.EngineProgress;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeEngineRequest;
import io.holdfast.v1.DescribeEngineResponse;
import io.holdfast.v1.Engine;
import io.holdfast.v1.EngineFinding;
import io.holdfast.v1.EngineLoad;
import io.holdfast.v1.PartitionSample;
import io.holdfast.v1.SetEngineRequest;
import io.holdfast.v1.SetEngineResponse;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The operations of ClusterService that show and change the engine of partitions. Any thread. */
final class EngineOperations {
    /** A node that takes longer is left out, so that the others can be shown. */
    private static final long NODE_MS_MAX = 1_500;

    private final ClusterState state;
    private final MetadataClient client;
    private final Forwarder forwarder;
    private final Headers headers;
    private final EngineWatch watch;

    EngineOperations(NodeContext node, EngineWatch watch) {
        this.state = node.state();
        this.client = node.metadata();
        this.forwarder = node.forwarder();
        this.headers = node.headers();
        this.watch = watch;
    }

    CompletableFuture<DescribeEngineResponse> describe(RequestContext context, DescribeEngineRequest request) {
        return loads(context).thenApply(nodes -> {
            EngineProgress progress = EngineProgress.of(state);
            boolean isStuck = watch.isStuck(progress);
            DescribeEngineResponse.Builder response = DescribeEngineResponse.newBuilder()
                    .setHeader(headers.header())
                    .setEngine(toApi(progress.target()))
                    .setPartitions(progress.done() + progress.remaining().size())
                    .setLeft(left(progress))
                    .addAllWaitsFor(EngineFindings.waits(progress, isStuck))
                    .setStuck(isStuck)
                    .addAllNodes(nodes);
            EngineFindings.outgrown(nodes).ifPresent(response::setOutgrown);
            return response.build();
        });
    }

    private static PartitionSample.Builder left(EngineProgress progress) {
        PartitionSample.Builder left =
                PartitionSample.newBuilder().setCount(progress.remaining().size());
        progress.remaining().stream()
                .limit(PartitionCounts.EXAMPLES_MAX)
                .forEach(one -> left.addExamples(TopicPartition.newBuilder()
                        .setTopic(one.topic())
                        .setTopicId(one.group().topicId())
                        .setPartition(one.group().partition())));
        return left;
    }

    /** Of the nodes that answer. */
    private CompletableFuture<List<EngineLoad>> loads(RequestContext context) {
        return forwarder
                .runOnEach(
                        context,
                        () -> DescribeEngineResponse.newBuilder()
                                .addNodes(watch.load())
                                .build(),
                        other -> ClusterServiceGrpc.newFutureStub(other)
                                .withDeadlineAfter(NODE_MS_MAX, TimeUnit.MILLISECONDS)
                                .describeEngine(DescribeEngineRequest.getDefaultInstance()),
                        failure -> DescribeEngineResponse.getDefaultInstance())
                .thenApply(answers -> answers.values().stream()
                        .flatMap(answer -> answer.getNodesList().stream())
                        .toList());
    }

    CompletableFuture<SetEngineResponse> set(RequestContext context, SetEngineRequest request) {
        PartitionEngine target = fromApi(request.getEngine());
        return loads(context)
                .thenCompose(nodes -> client.current(context.left()).thenCompose(image -> {
                    SetEngineResponse plan = plan(image, target, nodes);
                    if (request.getPlanOnly() || plan.getBefore() == request.getEngine()) {
                        return client.applied(image.version(), context.left()).thenApply(ok -> plan);
                    }
                    if (plan.getObstaclesCount() > 0 && !request.getForce()) {
                        EngineFinding first = plan.getObstacles(0);
                        throw Refusal.invalid(first.getAdvice() + ". The move has not started, because "
                                + first.getProblem() + ". With --force, it starts nevertheless");
                    }
                    return start(context, target).thenApply(ok -> plan);
                }));
    }

    private SetEngineResponse plan(MetadataImage image, PartitionEngine target, List<EngineLoad> nodes) {
        PartitionEngine before = image.engines().targetOr(state.formedWith());
        EngineProgress progress = EngineProgress.of(state, image, target);
        SetEngineResponse.Builder plan = SetEngineResponse.newBuilder()
                .setHeader(headers.header())
                .setBefore(toApi(before))
                .setPartitions(progress.remaining().size());
        if (before != target) {
            plan.addAllObstacles(EngineFindings.obstacles(progress, nodes))
                    .addAllEffects(EngineFindings.effects(target, nodes));
        }
        return plan.build();
    }

    private CompletableFuture<Void> start(RequestContext context, PartitionEngine target) {
        return client.submit(EngineProgress.commandFor(state, target), context.left())
                .thenCompose(reply -> {
                    if (reply.getResult() != MetadataResult.METADATA_RESULT_DONE) {
                        throw Refusal.invalid(reply.getMessage());
                    }
                    return client.appliedEverywhere(reply.getIndex());
                });
    }

    private static PartitionEngine fromApi(Engine engine) {
        return switch (engine) {
            case ENGINE_RATIS -> PartitionEngine.PARTITION_ENGINE_RATIS;
            case ENGINE_SHARED -> PartitionEngine.PARTITION_ENGINE_SHARED;
            case ENGINE_UNSPECIFIED, UNRECOGNIZED -> throw Refusal.invalid("set the engine: ratis or shared");
        };
    }

    private static Engine toApi(PartitionEngine engine) {
        return engine == PartitionEngine.PARTITION_ENGINE_SHARED ? Engine.ENGINE_SHARED : Engine.ENGINE_RATIS;
    }
}
