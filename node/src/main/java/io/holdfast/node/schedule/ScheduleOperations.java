package io.holdfast.node.schedule;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.BackupHolds;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.ByPartition;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CancelScheduledRequest;
import io.holdfast.v1.CancelScheduledResponse;
import io.holdfast.v1.CancelScheduledResult;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListScheduledRequest;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.ScheduledKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operations of ScheduleService. It asks the leaders of the partitions and combines their answers. Any thread. */
final class ScheduleOperations {
    private static final int IDS_MAX = 10_000;

    private final NodeContext node;
    private final AppendValidator appends;

    ScheduleOperations(NodeContext node, AppendValidator appends) {
        this.node = node;
        this.appends = appends;
    }

    /** The operations, by method. */
    public ApiService service(PreparedWatchers watchers) {
        DecisionOperations decisions = new DecisionOperations(node, appends);
        return ApiService.of(ScheduleServiceGrpc.getServiceDescriptor())
                .unary(ScheduleServiceGrpc.getListScheduledMethod(), this::listScheduled)
                .unary(ScheduleServiceGrpc.getCancelScheduledMethod(), this::cancelScheduled)
                .unary(ScheduleServiceGrpc.getCommitPreparedMethod(), decisions::commit)
                .unary(ScheduleServiceGrpc.getRollBackPreparedMethod(), decisions::rollBack)
                .streaming(ScheduleServiceGrpc.getWatchPreparedMethod(), watchers::watch)
                .build();
    }

    private CompletableFuture<ListScheduledResponse> listScheduled(
            RequestContext context, ListScheduledRequest request) {
        @Nullable ScheduleId after = request.getPageToken().isEmpty() ? null : ScheduleId.parse(request.getPageToken());
        if (request.getKind() == ScheduledKind.UNRECOGNIZED) {
            throw Refusal.invalid("choose a kind that this version knows, not " + request.getKindValue());
        }
        int most = SchedulePages.most(request.getPageSize());
        TopicRow topic = node.state().topic(request.getTopic(), after == null ? 0 : after.topicId());
        List<CompletableFuture<ListScheduledResponse>> pages = new ArrayList<>();
        for (int partition = 0; partition < topic.getAssignmentsCount(); partition++) {
            if (!request.hasPartition() || request.getPartition() == partition) {
                pages.add(page(context, node.state().group(topic.getName(), partition), request, after, most));
            }
        }
        if (pages.isEmpty()) {
            node.state().group(topic.getName(), request.getPartition()); // fails if the partition does not exist
        }
        return GrpcFutures.all(pages)
                .thenApply(all -> SchedulePages.merge(all, most)
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<ListScheduledResponse> page(
            RequestContext context, GroupId group, ListScheduledRequest request, @Nullable ScheduleId after, int most) {
        ListScheduledRequest alone =
                request.toBuilder().setPartition(group.partition()).build();
        return node.forwarder()
                .read(
                        context,
                        group,
                        () -> appends.readableReplica(context, group)
                                .thenApplyAsync(
                                        replica -> SchedulePages.of(replica, request.getKind(), after, most),
                                        node.executor()),
                        leader -> ScheduleServiceGrpc.newFutureStub(leader).listScheduled(alone),
                        ListScheduledResponse.getDefaultInstance());
    }

    // ---- cancel

    private CompletableFuture<CancelScheduledResponse> cancelScheduled(
            RequestContext context, CancelScheduledRequest request) {
        if (request.getScheduleIdsCount() > IDS_MAX) {
            throw Refusal.invalid("cancel at most " + IDS_MAX + " records at once");
        }
        List<ScheduleId> ids =
                request.getScheduleIdsList().stream().map(ScheduleId::parse).toList();
        TopicRow topic = node.state().topic(request.getTopic());
        for (ScheduleId id : ids) {
            group(node.state(), request.getTopic(), id);
            if (id.position().isPrepared() && !TopicRole.COPY.isOf(topic)) {
                throw Refusal.invalid("roll back record " + id + " with its message id: it is prepared");
            }
        }
        return ByPartition.ask(
                        ids,
                        ScheduleId::partition,
                        (partition, some) ->
                                cancel(context, node.state().group(topic.getName(), partition), topic, some),
                        failure -> CancelScheduledResult.newBuilder()
                                .setError(Errors.item(failure))
                                .build())
                .thenApply(results -> CancelScheduledResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .addAllResults(results)
                        .build());
    }

    /** The partition of a record. Fails if its topic or partition does not exist, or was deleted. */
    static GroupId group(ClusterState state, String topic, ScheduleId id) {
        if (!state.topic(topic).hasMirror()) { // a copy also has the records that its originals have given ids
            state.topic(topic, id.topicId());
        }
        return state.group(topic, id.partition());
    }

    private CompletableFuture<List<CancelScheduledResult>> cancel(
            RequestContext context, GroupId group, TopicRow topic, List<ScheduleId> ids) {
        CancelScheduledRequest.Builder alone =
                CancelScheduledRequest.newBuilder().setTopic(topic.getName());
        ids.forEach(id -> alone.addScheduleIds(id.toString()));
        return node.forwarder()
                .run(
                        context,
                        group,
                        () -> cancelHere(group, ids),
                        leader -> ScheduleServiceGrpc.newFutureStub(leader).cancelScheduled(alone.build()))
                .thenApply(CancelScheduledResponse::getResultsList);
    }

    private CompletableFuture<CancelScheduledResponse> cancelHere(GroupId group, List<ScheduleId> ids) {
        if (node.state().image().holds().keepSchedules()) {
            throw BackupHolds.refusal();
        }
        List<SchedulePosition> positions =
                ids.stream().map(ScheduleId::position).toList();
        return appends.leaderReplica(group).schedule().cancel(positions).thenApply(cancelled -> {
            CancelScheduledResponse.Builder response = CancelScheduledResponse.newBuilder();
            for (int i = 0; i < ids.size(); i++) {
                response.addResults(
                        cancelled.get(i) ? CancelScheduledResult.getDefaultInstance() : notFound(ids.get(i)));
            }
            return response.build();
        });
    }

    private static CancelScheduledResult notFound(ScheduleId id) {
        return CancelScheduledResult.newBuilder()
                .setError(Errors.item(Refusal.of(
                        ErrorReason.ERROR_REASON_SCHEDULE_NOT_FOUND,
                        "check the schedule id: record " + id
                                + " was already appended or cancelled, or never existed")))
                .build();
    }
}
