package io.holdfast.node.queue;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.TransactionHolds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DescribeQueueRequest;
import io.holdfast.internal.v1.ExplainRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.DisplayNames;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateQueueGroupResponse;
import io.holdfast.v1.DecideParkedRecordsRequest;
import io.holdfast.v1.DecideParkedRecordsResponse;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupResponse;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.ExplainRecordRequest;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.ListQueueGroupsResponse;
import io.holdfast.v1.PeekQueueGroupRequest;
import io.holdfast.v1.PeekQueueGroupResponse;
import io.holdfast.v1.PlanQueueGroupPurgeRequest;
import io.holdfast.v1.PlanQueueGroupPurgeResponse;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.PurgeQueueGroupResponse;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.RedriveDeadLettersRequest;
import io.holdfast.v1.RedriveDeadLettersResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SeekQueueGroupResponse;
import io.holdfast.v1.UpdateQueueGroupRequest;
import io.holdfast.v1.UpdateQueueGroupResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The operations of QueueGroupService. Groups are in the metadata; the leader of each partition reports a group's progress. Any thread. */
public final class QueueGroupOperations {
    private static final int DEAD_LETTERS_MAX = 10_000;

    private final ClusterState state;
    private final QueueGroupDirectory groups;
    private final LocalQueues local;
    private final GroupSeeks seeks;
    private final ParkedRecords parked;
    private final PeekedPages peeked;
    private final LeaseHolders holders;
    private final GroupPurges purges;
    private final Redrive redrive;
    private final KeptLetters keptLetters;
    private final Forwarder forwarder;
    private final AccessControl access;
    private final Headers headers;

    QueueGroupOperations(NodeContext node, QueueGroupDirectory groups, LocalQueues local, Redrive redrive) {
        this.state = node.state();
        this.forwarder = node.forwarder();
        this.access = node.access();
        this.headers = node.headers();
        this.groups = groups;
        this.local = local;
        this.redrive = redrive;
        this.keptLetters = new KeptLetters(state, forwarder);
        this.seeks = new GroupSeeks(state, local, forwarder);
        this.parked = new ParkedRecords(state, local, forwarder);
        this.peeked = new PeekedPages(state, local, forwarder);
        this.holders = new LeaseHolders(node);
        this.purges = new GroupPurges(state, local, forwarder);
    }

    public static QueueGroup toApi(GroupRow group) {
        QueueGroup.Builder shown = QueueGroup.newBuilder();
        if (group.hasEntry()) {
            shown.setEntry(group.getEntry());
        }
        return shown.setTopic(group.getTopic())
                .setName(group.getName())
                .setGroupId(group.getGroupId())
                .setConfig(group.getConfig())
                .setCreated(Headers.timestamp(group.getCreatedMs()))
                .setVersion(group.getVersion())
                .build();
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(QueueGroupServiceGrpc.getServiceDescriptor())
                .unary(QueueGroupServiceGrpc.getCreateQueueGroupMethod(), this::createQueueGroup)
                .unary(QueueGroupServiceGrpc.getUpdateQueueGroupMethod(), this::updateQueueGroup)
                .unary(QueueGroupServiceGrpc.getDeleteQueueGroupMethod(), this::deleteQueueGroup)
                .unary(QueueGroupServiceGrpc.getListQueueGroupsMethod(), this::listQueueGroups)
                .unary(QueueGroupServiceGrpc.getDescribeQueueGroupMethod(), this::describeQueueGroup)
                .unary(QueueGroupServiceGrpc.getSeekQueueGroupMethod(), this::seekQueueGroup)
                .unary(QueueGroupServiceGrpc.getExplainRecordMethod(), this::explainRecord)
                .unary(QueueGroupServiceGrpc.getRedriveDeadLettersMethod(), this::redriveDeadLetters)
                .unary(QueueGroupServiceGrpc.getPeekQueueGroupMethod(), this::peekQueueGroup)
                .unary(QueueGroupServiceGrpc.getPlanQueueGroupPurgeMethod(), this::planQueueGroupPurge)
                .unary(QueueGroupServiceGrpc.getPurgeQueueGroupMethod(), this::purgeQueueGroup)
                .unary(QueueGroupServiceGrpc.getDecideParkedRecordsMethod(), this::decideParkedRecords)
                .build();
    }

    private CompletableFuture<CreateQueueGroupResponse> createQueueGroup(
            RequestContext context, CreateQueueGroupRequest request) {
        return groups.planning(request.getPlanOnly())
                .create(
                        context,
                        request.getTopic(),
                        request.getName(),
                        request.getConfig(),
                        request.hasEntry() ? request.getEntry() : null)
                .thenApply(group -> CreateQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .setGroup(named(group))
                        .build());
    }

    private CompletableFuture<UpdateQueueGroupResponse> updateQueueGroup(
            RequestContext context, UpdateQueueGroupRequest request) {
        return groups.planning(request.getPlanOnly())
                .update(context, request)
                .thenApply(group -> UpdateQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .setGroup(named(group))
                        .build());
    }

    private CompletableFuture<DeleteQueueGroupResponse> deleteQueueGroup(
            RequestContext context, DeleteQueueGroupRequest request) {
        return groups.delete(context, request.getTopic(), request.getName())
                .thenApply(group -> DeleteQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .build());
    }

    private CompletableFuture<ListQueueGroupsResponse> listQueueGroups(
            RequestContext context, ListQueueGroupsRequest request) {
        Collection<GroupRow> found = request.getTopic().isEmpty()
                ? state.image().groups().all()
                : state.image().groups().of(state.topic(request.getTopic()).getName());
        List<QueueGroup> groupsByKey = found.stream()
                .filter(group -> access.maySeeGroup(context.principal(), group.getTopic(), group.getName()))
                .map(group -> shown(context, group))
                .sorted(Comparator.comparing(QueueGroupOperations::pageKey))
                .toList();
        Page<QueueGroup> page =
                Page.of(groupsByKey, QueueGroupOperations::pageKey, request.getPageSize(), request.getPageToken());
        return CompletableFuture.completedFuture(ListQueueGroupsResponse.newBuilder()
                .setHeader(headers.header())
                .addAllGroups(page.items())
                .setNextPageToken(page.nextToken())
                .build());
    }

    /** A key that sorts groups by topic and name. Names contain no character that sorts before the space. */
    private static String pageKey(QueueGroup group) {
        return group.getTopic() + " " + group.getName();
    }

    private QueueGroup shown(RequestContext context, GroupRow group) {
        return named(access.shown(context.principal(), group));
    }

    private QueueGroup named(GroupRow group) {
        return toApi(group).toBuilder()
                .setDisplayName(DisplayNames.of(state.image(), group))
                .build();
    }

    private CompletableFuture<DescribeQueueGroupResponse> describeQueueGroup(
            RequestContext context, DescribeQueueGroupRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getName());
        List<CompletableFuture<QueuePartition>> parts = new ArrayList<>();
        for (int p = 0; p < state.topic(group).getAssignmentsCount(); p++) {
            int partition = p;
            DescribeQueueRequest ask = DescribeQueueRequest.newBuilder()
                    .setGroupId(group.getGroupId())
                    .setPartition(partition)
                    .build();
            parts.add(forwarder
                    .read(
                            context,
                            state.group(group, partition),
                            () -> local.describe(context, group.getGroupId(), partition),
                            node -> GrpcFutures.map(
                                    QueueNodeServiceGrpc.newFutureStub(node).describeQueue(ask),
                                    answer -> answer.getQueue()),
                            QueuePartition.newBuilder().setPartition(partition).build())
                    .exceptionally(failure -> QueuePartition.newBuilder()
                            .setPartition(partition)
                            .setError(Errors.item(failure))
                            .build()));
        }
        return GrpcFutures.all(parts)
                .thenCompose(partitions -> keptLetters.without(context, group, partitions))
                .thenApply(partitions -> DescribeQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .setGroup(shown(context, group))
                        .addAllPartitions(partitions)
                        .build());
    }

    private CompletableFuture<SeekQueueGroupResponse> seekQueueGroup(
            RequestContext context, SeekQueueGroupRequest request) {
        return seeks.run(context, groups.get(request.getTopic(), request.getName()), request)
                .thenApply(partitions -> SeekQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .addAllPartitions(partitions)
                        .build());
    }

    private CompletableFuture<ExplainRecordResponse> explainRecord(
            RequestContext context, ExplainRecordRequest request) {
        int partition = state.group(request.getPartition()).partition();
        GroupRow group = groups.get(request.getPartition().getTopic(), request.getGroup());
        ExplainRequest ask = ExplainRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setPartition(partition)
                .setOffset(request.getOffset())
                .build();
        return atLeader(
                        context,
                        group,
                        partition,
                        () -> local.explain(group.getGroupId(), partition, request.getOffset()),
                        node -> GrpcFutures.map(
                                QueueNodeServiceGrpc.newFutureStub(node).explain(ask),
                                answer -> answer.getExplanation()))
                .thenApply(answer -> answer.getTransactionalId().isEmpty()
                                || access.maySee(
                                        context.principal(),
                                        ResourceType.RESOURCE_TYPE_PRODUCER,
                                        answer.getTransactionalId())
                        ? answer
                        : TransactionHolds.withoutId(answer))
                .thenCompose(answer -> holders.addTo(context, group, ask, answer))
                .thenApply(
                        answer -> answer.toBuilder().setHeader(headers.header()).build());
    }

    private CompletableFuture<RedriveDeadLettersResponse> redriveDeadLetters(
            RequestContext context, RedriveDeadLettersRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getName());
        if (request.getDeadLettersCount() > DEAD_LETTERS_MAX) {
            throw Refusal.invalid("redrive at most " + DEAD_LETTERS_MAX + " at a time");
        }
        request.getDeadLettersList().forEach(letter -> state.group(group, letter.getPartition()));
        return redrive.run(context, group, request.getDeadLettersList())
                .thenApply(results -> RedriveDeadLettersResponse.newBuilder()
                        .setHeader(headers.header())
                        .addAllResults(results)
                        .build());
    }

    private CompletableFuture<PeekQueueGroupResponse> peekQueueGroup(
            RequestContext context, PeekQueueGroupRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getName());
        return peeked.page(context, group, request)
                .thenCompose(page -> holders.addTo(context, group, page))
                .thenApply(page -> page.setHeader(headers.header()).build());
    }

    private CompletableFuture<PlanQueueGroupPurgeResponse> planQueueGroupPurge(
            RequestContext context, PlanQueueGroupPurgeRequest request) {
        return purges.plan(context, groups.get(request.getTopic(), request.getName()), request)
                .thenApply(plan -> PlanQueueGroupPurgeResponse.newBuilder()
                        .setHeader(headers.header())
                        .setPlan(plan)
                        .build());
    }

    private CompletableFuture<PurgeQueueGroupResponse> purgeQueueGroup(
            RequestContext context, PurgeQueueGroupRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getName());
        if (request.getPlan().getGroupId() != group.getGroupId()) {
            throw Refusal.invalid("plan the purge with PlanQueueGroupPurge: this plan does not belong to group '"
                    + group.getName() + "' of topic '" + group.getTopic() + "'");
        }
        return purges.run(context, group, request.getPlan())
                .thenApply(partitions -> PurgeQueueGroupResponse.newBuilder()
                        .setHeader(headers.header())
                        .addAllPartitions(partitions)
                        .build());
    }

    private CompletableFuture<DecideParkedRecordsResponse> decideParkedRecords(
            RequestContext context, DecideParkedRecordsRequest request) {
        return parked.decide(context, groups.get(request.getTopic(), request.getName()), request)
                .thenApply(results -> DecideParkedRecordsResponse.newBuilder()
                        .setHeader(headers.header())
                        .addAllResults(results)
                        .build());
    }

    private <T> CompletableFuture<T> atLeader(
            RequestContext context,
            GroupRow group,
            int partition,
            Supplier<CompletableFuture<T>> here,
            Function<Channel, ListenableFuture<T>> there) {
        return forwarder.run(context, GroupId.ofPartition(group.getTopicId(), partition), here, there);
    }
}
