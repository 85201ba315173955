package io.holdfast.node.queue.snapshot;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.SettledOffsetsRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.ProjectNames;
import io.holdfast.record.SnapshotName;
import io.holdfast.v1.Action;
import io.holdfast.v1.CreateGroupFromSnapshotRequest;
import io.holdfast.v1.CreateGroupFromSnapshotResponse;
import io.holdfast.v1.CreateSnapshotRequest;
import io.holdfast.v1.CreateSnapshotResponse;
import io.holdfast.v1.DeleteSnapshotRequest;
import io.holdfast.v1.DeleteSnapshotResponse;
import io.holdfast.v1.DescribeSnapshotRequest;
import io.holdfast.v1.DescribeSnapshotResponse;
import io.holdfast.v1.GetSnapshotRequest;
import io.holdfast.v1.GetSnapshotResponse;
import io.holdfast.v1.GroupSnapshot;
import io.holdfast.v1.ListSnapshotsRequest;
import io.holdfast.v1.ListSnapshotsResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.RestoreSnapshotRequest;
import io.holdfast.v1.RestoreSnapshotResponse;
import io.holdfast.v1.SeekToSnapshotRequest;
import io.holdfast.v1.SeekToSnapshotResponse;
import io.holdfast.v1.SnapshotServiceGrpc;
import io.holdfast.v1.UpdateSnapshotRequest;
import io.holdfast.v1.UpdateSnapshotResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The operations of SnapshotService. A snapshot has no permissions of its own: those of its topic and its group apply. Requests that name
 * only the snapshot are therefore checked here, after it is found. Any thread.
 */
final class SnapshotOperations {
    private final ClusterState state;
    private final AccessControl access;
    private final Headers headers;
    private final SnapshotDirectory directory;
    private final SnapshotPartitions partitions;
    private final SnapshotGroups groups;

    SnapshotOperations(
            NodeContext node, SnapshotDirectory directory, SnapshotPartitions partitions, SnapshotGroups groups) {
        this.state = node.state();
        this.access = node.access();
        this.headers = node.headers();
        this.directory = directory;
        this.partitions = partitions;
        this.groups = groups;
    }

    /** The operations, by method. */
    ApiService service() {
        return ApiService.of(SnapshotServiceGrpc.getServiceDescriptor())
                .unary(SnapshotServiceGrpc.getCreateSnapshotMethod(), this::create)
                .unary(SnapshotServiceGrpc.getGetSnapshotMethod(), this::get)
                .unary(SnapshotServiceGrpc.getDescribeSnapshotMethod(), this::describe)
                .unary(SnapshotServiceGrpc.getListSnapshotsMethod(), this::list)
                .unary(SnapshotServiceGrpc.getUpdateSnapshotMethod(), this::update)
                .unary(SnapshotServiceGrpc.getDeleteSnapshotMethod(), this::delete)
                .unary(SnapshotServiceGrpc.getSeekToSnapshotMethod(), this::seek)
                .unary(SnapshotServiceGrpc.getCreateGroupFromSnapshotMethod(), this::createGroup)
                .unary(SnapshotServiceGrpc.getRestoreSnapshotMethod(), this::restore)
                .build();
    }

    private CompletableFuture<CreateSnapshotResponse> create(RequestContext context, CreateSnapshotRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getGroup());
        TopicRow topic = state.topic(group);
        int count = topic.getAssignmentsCount();
        GroupSnapshot.Builder wanted = GroupSnapshot.newBuilder()
                .setName(request.getName())
                .setGroup(group.getName())
                .setConfig(request.getConfig());
        return directory
                .create(context, topic, wanted, count, id -> partitions.save(context, id, group, count))
                .thenApply(snapshot -> CreateSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .setSnapshot(snapshot)
                        .build());
    }

    private CompletableFuture<RestoreSnapshotResponse> restore(RequestContext context, RestoreSnapshotRequest request) {
        TopicRow topic = state.topic(request.getTopic());
        groups.checkName(topic.getName(), request.getGroup());
        if (request.getStatesCount() > topic.getAssignmentsCount()) {
            throw Refusal.invalid("send at most one state for each partition: topic '" + topic.getName() + "' has "
                    + topic.getAssignmentsCount() + ", not " + request.getStatesCount());
        }
        List<SettledOffsetsRow> states =
                request.getStatesList().stream().map(SnapshotPartitions::parse).toList();
        GroupSnapshot.Builder wanted = GroupSnapshot.newBuilder()
                .setName(request.getName())
                .setGroup(request.getGroup())
                .setConfig(request.getConfig());
        return directory
                .create(
                        context,
                        topic,
                        wanted,
                        states.size(),
                        id -> partitions.restore(context, id, topic.getTopicId(), states))
                .thenApply(snapshot -> RestoreSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .setSnapshot(snapshot)
                        .build());
    }

    private CompletableFuture<GetSnapshotResponse> get(RequestContext context, GetSnapshotRequest request) {
        return CompletableFuture.completedFuture(GetSnapshotResponse.newBuilder()
                .setSnapshot(toSee(context, "GetSnapshot", request.getName()).getSnapshot())
                .setHeader(headers.header())
                .build());
    }

    private CompletableFuture<DescribeSnapshotResponse> describe(
            RequestContext context, DescribeSnapshotRequest request) {
        GroupSnapshotRow row = toSee(context, "DescribeSnapshot", request.getName());
        return partitions
                .describe(context, row, request.getWithStates())
                .thenApply(all -> DescribeSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .setSnapshot(row.getSnapshot())
                        .addAllPartitions(all)
                        .build());
    }

    private CompletableFuture<ListSnapshotsResponse> list(RequestContext context, ListSnapshotsRequest request) {
        String topic = request.getTopic().isEmpty()
                ? ""
                : state.topic(request.getTopic()).getName();
        List<GroupSnapshot> found = directory
                .all()
                .filter(one -> topic.isEmpty() || one.getTopic().equals(topic))
                .filter(one -> one.getName().startsWith(request.getNamePrefix()))
                .filter(one -> maySee(context, one.getTopic()))
                .toList();
        Page<GroupSnapshot> page =
                Page.of(found, GroupSnapshot::getName, request.getPageSize(), request.getPageToken());
        return CompletableFuture.completedFuture(ListSnapshotsResponse.newBuilder()
                .setHeader(headers.header())
                .addAllSnapshots(page.items())
                .setNextPageToken(page.nextToken())
                .build());
    }

    private CompletableFuture<UpdateSnapshotResponse> update(RequestContext context, UpdateSnapshotRequest request) {
        return directory
                .update(context, toChange(context, "UpdateSnapshot", request.getName()), request)
                .thenApply(snapshot -> UpdateSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .setSnapshot(snapshot)
                        .build());
    }

    private CompletableFuture<DeleteSnapshotResponse> delete(RequestContext context, DeleteSnapshotRequest request) {
        return directory
                .delete(context, toChange(context, "DeleteSnapshot", request.getName()))
                .thenApply(ok -> DeleteSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .build());
    }

    private CompletableFuture<SeekToSnapshotResponse> seek(RequestContext context, SeekToSnapshotRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getGroup());
        GroupSnapshotRow snapshot = ofTopic(context, "SeekToSnapshot", request.getSnapshot(), request.getTopic());
        return groups.seek(context, group, snapshot, request.getPlanOnly())
                .thenApply(all -> SeekToSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .addAllPartitions(all)
                        .build());
    }

    private CompletableFuture<CreateGroupFromSnapshotResponse> createGroup(
            RequestContext context, CreateGroupFromSnapshotRequest request) {
        GroupSnapshotRow snapshot =
                ofTopic(context, "CreateGroupFromSnapshot", request.getSnapshot(), request.getTopic());
        return groups.create(context, request.getGroup(), request.getConfig(), snapshot)
                .thenApply(group -> CreateGroupFromSnapshotResponse.newBuilder()
                        .setHeader(headers.header())
                        .setGroup(group)
                        .build());
    }

    private GroupSnapshotRow toSee(RequestContext context, String call, String name) {
        GroupSnapshotRow row = find(context, call, name);
        access.checkFound(context, call, row.getSnapshot().getTopic(), "the topic of snapshot '" + name + "'");
        return row;
    }

    /** A caller who sees nothing of a project does not learn which snapshots it has. */
    private GroupSnapshotRow find(RequestContext context, String call, String name) {
        SnapshotConfigs.checkName(name);
        GroupSnapshotRow row = state.image().snapshots().get(name);
        SnapshotName parsed = SnapshotName.parse(name);
        if ((row == null || !maySee(context, row.getSnapshot().getTopic())) && !seesPartOf(context, parsed.project())) {
            access.check(
                    context,
                    call,
                    Need.topic(Action.ACTION_DESCRIBE, ProjectNames.topic(parsed.project(), parsed.id())));
        }
        return directory.get(name);
    }

    private boolean seesPartOf(RequestContext context, String project) {
        String prefix = ProjectNames.prefix(project);
        return prefix.isEmpty()
                || state.image().topics().subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream()
                        .anyMatch(topic -> maySee(context, topic))
                || state.image().groups().all().stream()
                        .anyMatch(group -> group.getName().startsWith(prefix)
                                && access.maySeeGroup(context.principal(), group.getTopic(), group.getName()));
    }

    private boolean maySee(RequestContext context, String topic) {
        return access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic);
    }

    /** Needs the permissions that the creation has needed. */
    private GroupSnapshotRow toChange(RequestContext context, String call, String name) {
        GroupSnapshotRow row = toSee(context, call, name);
        GroupSnapshot snapshot = row.getSnapshot();
        access.check(
                context,
                call,
                List.of(
                        Need.topic(Action.ACTION_CONSUME, snapshot.getTopic()),
                        Need.group(Action.ACTION_ALTER, snapshot.getGroup())));
        return row;
    }

    /** The refusal does not name the snapshot's own topic, which the caller may not be permitted to see. */
    private GroupSnapshotRow ofTopic(RequestContext context, String call, String name, String topic) {
        long topicId = state.topic(topic).getTopicId();
        GroupSnapshotRow row = find(context, call, name);
        if (row.getTopicId() != topicId) {
            throw Refusal.invalid(
                    "choose a snapshot of topic '" + topic + "': '" + name + "' belongs to another topic");
        }
        return row;
    }
}
