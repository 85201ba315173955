package io.holdfast.node.backup;

import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.internal.v1.MirrorNodeServiceGrpc;
import io.holdfast.node.admin.MirrorTopics;
import io.holdfast.node.consumer.MirroredOffsets;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.MessageIdOperations;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.v1.Action;
import io.holdfast.v1.FollowSourceResponse;
import io.holdfast.v1.MirrorServiceGrpc;
import io.holdfast.v1.ReportMirrorsResponse;
import java.util.List;
import java.util.function.Function;

/** Adds the services of mirrors. */
public final class MirrorServices {
    private final NodeContext node;

    private MirrorServices(NodeContext node) {
        this.node = node;
    }

    public static void add(NodeContext node, LogServices log, MirroredOffsets offsets) {
        MirrorTopics topics = new MirrorTopics(node);
        MirrorViews views =
                new MirrorViews(node, new PartitionCuts(node), log.holders().originals());
        MirrorWrites writes = new MirrorWrites(node, log, topics);
        node.api()
                .add(new MirrorServices(node)
                        .service(
                                topics,
                                views,
                                writes,
                                offsets,
                                new MirroredNumbers(node, log.appends()),
                                new MessageIdOperations(node, log.appends())));
        node.api()
                .addInternal(ApiService.of(MirrorNodeServiceGrpc.getServiceDescriptor())
                        .unary(MirrorNodeServiceGrpc.getInspectPartitionMethod(), views::inspect)
                        .unary(MirrorNodeServiceGrpc.getFencePartitionMethod(), writes::fence)
                        .build());
    }

    private ApiService service(
            MirrorTopics topics,
            MirrorViews views,
            MirrorWrites writes,
            MirroredOffsets offsets,
            MirroredNumbers numbers,
            MessageIdOperations ids) {
        return ApiService.of(MirrorServiceGrpc.getServiceDescriptor())
                .unary(MirrorServiceGrpc.getDescribeMirrorMethod(), current(views::describe))
                .unary(MirrorServiceGrpc.getExportOffsetsMethod(), current(views::offsets))
                .unary(
                        MirrorServiceGrpc.getFollowSourceMethod(),
                        current((context, request) -> topics.follow(context, request)
                                .thenApply(ok -> FollowSourceResponse.newBuilder()
                                        .setHeader(node.headers().header())
                                        .build())))
                .unary(MirrorServiceGrpc.getSetMirrorRoleMethod(), current(writes::setRole))
                .unary(MirrorServiceGrpc.getDiscardDivergedMethod(), current(writes::discard))
                .unary(
                        MirrorServiceGrpc.getCopyBatchesMethod(),
                        unaudited(
                                "CopyBatches",
                                one -> one.getBatches().getPartition().getTopic(),
                                writes::copyBatches))
                .unary(
                        MirrorServiceGrpc.getCopyQueuePositionMethod(),
                        unaudited(
                                "CopyQueuePosition",
                                one -> one.getPartition().getTopic(),
                                current(writes::copyPosition)))
                .unary(
                        MirrorServiceGrpc.getCopyScheduledMethod(),
                        unaudited(
                                "CopyScheduled", one -> one.getPartition().getTopic(), current(writes::copyScheduled)))
                .unary(
                        MirrorServiceGrpc.getCopyNumbersMethod(),
                        unaudited("CopyNumbers", one -> one.getPartition().getTopic(), current(numbers::copy)))
                .unary(MirrorServiceGrpc.getExportMessageIdsMethod(), ids::export)
                .unary(
                        MirrorServiceGrpc.getCopyMessageIdsMethod(),
                        unaudited("CopyMessageIds", one -> one.getPartition().getTopic(), current(ids::copy)))
                .unary(
                        MirrorServiceGrpc.getCopyOffsetsMethod(),
                        unaudited("CopyOffsets", one -> one.getTopic(), current(offsets::copy)))
                .unary(
                        MirrorServiceGrpc.getReportMirrorsMethod(),
                        unaudited(
                                "ReportMirrors",
                                one -> "",
                                (context, request) -> topics.report(context, request)
                                        .thenApply(ok -> ReportMirrorsResponse.newBuilder()
                                                .setHeader(node.headers().header())
                                                .build())))
                .build();
    }

    /** Runs when this node knows all earlier changes of roles. Batches need not wait for that, because their partition has the epoch. */
    private <Q, R> Operation<Q, R> current(Operation<Q, R> operation) {
        return (context, request) -> node.metadata()
                .current(context.left())
                .thenComposeAsync(
                        image -> {
                            node.state().publish(image);
                            return operation.run(context, request);
                        },
                        node.executor());
    }

    /** These calls of a mirror would fill the audit log. Those of a restore need no permission on the cluster. */
    private <Q, R> Operation<Q, R> unaudited(String call, Function<Q, String> topic, Operation<Q, R> operation) {
        return (context, request) -> {
            if (!Mirrors.isRestoring(node.state().image().topic(topic.apply(request)))) {
                node.access().checkQuietly(context, call, List.of(Need.cluster(Action.ACTION_ALTER)));
            }
            return operation.run(context, request);
        };
    }
}
