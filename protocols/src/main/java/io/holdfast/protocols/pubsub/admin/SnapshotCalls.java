package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import com.google.pubsub.v1.CreateSnapshotRequest;
import com.google.pubsub.v1.DeleteSnapshotRequest;
import com.google.pubsub.v1.GetSnapshotRequest;
import com.google.pubsub.v1.ListSnapshotsRequest;
import com.google.pubsub.v1.ListSnapshotsResponse;
import com.google.pubsub.v1.ListTopicSnapshotsRequest;
import com.google.pubsub.v1.ListTopicSnapshotsResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.Snapshot;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.UpdateSnapshotRequest;
import io.grpc.MethodDescriptor;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.protocols.pubsub.resource.ResourceName.Kind;
import io.holdfast.record.WallClock;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GroupSnapshot;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.SnapshotConfig;
import io.holdfast.v1.SnapshotServiceGrpc;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Creates, shows, changes and deletes the snapshots of Pub/Sub. Any thread. */
public final class SnapshotCalls {
    private static final Set<String> MUTABLE = Set.of("expire_time", "labels");

    private final GatewayOperations operations;
    private final GatewayProjects projects;
    private final ResourceLookup resources;

    public SnapshotCalls(GatewayContext gateway, ResourceLookup resources) {
        this.operations = gateway.operations();
        this.projects = resources.projects();
        this.resources = resources;
    }

    public void addTo(ApiService.Builder publisher, ApiService.Builder subscriber) {
        publisher.unary(PublisherGrpc.getListTopicSnapshotsMethod(), this::listOfTopic);
        subscriber
                .unary(SubscriberGrpc.getCreateSnapshotMethod(), this::create)
                .unary(SubscriberGrpc.getGetSnapshotMethod(), this::get)
                .unary(SubscriberGrpc.getListSnapshotsMethod(), this::list)
                .unary(SubscriberGrpc.getUpdateSnapshotMethod(), this::update)
                .unary(SubscriberGrpc.getDeleteSnapshotMethod(), this::delete);
    }

    private CompletableFuture<Snapshot> create(RequestContext context, CreateSnapshotRequest request) {
        String project =
                ResourceName.parse(Kind.SUBSCRIPTION, request.getSubscription()).project();
        ResourceName name = request.getName().isEmpty()
                ? ResourceName.random(project, Kind.SNAPSHOT)
                : ResourceName.parseNew(Kind.SNAPSHOT, request.getName());
        SnapshotConfig.Builder config =
                SnapshotConfig.newBuilder().putAllLabels(CommonFields.labels(request.getLabelsMap()));
        return resources
                .currentSubscription(context, request.getSubscription())
                .thenApply(ResourceLookup::attached)
                .thenCompose(subscription -> expireTime(context, subscription)
                        .thenApply(time -> io.holdfast.v1.CreateSnapshotRequest.newBuilder()
                                .setName(SnapshotFields.ownName(name))
                                .setTopic(subscription.topic().name())
                                .setGroup(subscription.group())
                                .setConfig(config.setExpireTime(time))
                                .build()))
                .thenCompose(create -> CommonFields.creating(
                        name,
                        ErrorReason.ERROR_REASON_SNAPSHOT_EXISTS,
                        operations.call(context, SnapshotServiceGrpc.getCreateSnapshotMethod(), create)))
                .thenApply(response -> shown(name, response.getSnapshot()));
    }

    private CompletableFuture<Timestamp> expireTime(RequestContext context, ProjectSubscription subscription) {
        return operations
                .call(
                        context,
                        QueueGroupServiceGrpc.getDescribeQueueGroupMethod(),
                        DescribeQueueGroupRequest.newBuilder()
                                .setTopic(subscription.topic().name())
                                .setName(subscription.group())
                                .build())
                .thenApply(group -> CommonFields.whole(group.getPartitionsList(), QueuePartition::getError))
                .thenApply(backlog -> SnapshotFields.expireTime(backlog, WallClock.millis()));
    }

    private Snapshot shown(ResourceName name, GroupSnapshot snapshot) {
        ProjectTopic topic = projects.namedBy(name.project(), snapshot.getTopic());
        return Snapshot.newBuilder()
                .setName(name.toString())
                .setTopic(topic == null ? ResourceName.DELETED_TOPIC : TopicFields.name(topic))
                .setExpireTime(snapshot.getConfig().getExpireTime())
                .putAllLabels(snapshot.getConfig().getLabelsMap())
                .build();
    }

    private CompletableFuture<Snapshot> get(RequestContext context, GetSnapshotRequest request) {
        ResourceName name = ResourceName.parse(Kind.SNAPSHOT, request.getSnapshot());
        return find(context, name).thenApply(snapshot -> shown(name, snapshot));
    }

    CompletableFuture<GroupSnapshot> find(RequestContext context, ResourceName name) {
        return call(
                        context,
                        name,
                        SnapshotServiceGrpc.getGetSnapshotMethod(),
                        io.holdfast.v1.GetSnapshotRequest.newBuilder()
                                .setName(SnapshotFields.ownName(name))
                                .build())
                .thenApply(response -> response.getSnapshot());
    }

    private <Q, R> CompletableFuture<R> call(
            RequestContext context, ResourceName name, MethodDescriptor<Q, R> method, Q request) {
        return resources
                .current()
                .thenCompose(ok -> CommonFields.finding(
                        name, ErrorReason.ERROR_REASON_SNAPSHOT_NOT_FOUND, operations.call(context, method, request)));
    }

    private CompletableFuture<ListSnapshotsResponse> list(RequestContext context, ListSnapshotsRequest request) {
        String project = ResourceName.parseProject(request.getProject());
        return resources.current().thenCompose(ok -> all(context, "", "")).thenApply(all -> {
            Stream<Snapshot> ofProject = all.flatMap(one -> SnapshotFields.name(one.getName()).stream()
                    .filter(name -> name.project().equals(project))
                    .map(name -> shown(name, one)));
            Page<Snapshot> page =
                    CommonFields.page(ofProject, Snapshot::getName, request.getPageSize(), request.getPageToken());
            return ListSnapshotsResponse.newBuilder()
                    .addAllSnapshots(page.items())
                    .setNextPageToken(page.nextToken())
                    .build();
        });
    }

    private CompletableFuture<ListTopicSnapshotsResponse> listOfTopic(
            RequestContext context, ListTopicSnapshotsRequest request) {
        return resources
                .currentTopic(context, request.getTopic())
                .thenCompose(topic -> all(context, topic.name(), ""))
                .thenApply(all -> CommonFields.pageOfNames(
                        all.flatMap(one -> SnapshotFields.name(one.getName()).stream()),
                        request.getPageSize(),
                        request.getPageToken()))
                .thenApply(page -> ListTopicSnapshotsResponse.newBuilder()
                        .addAllSnapshots(page.items())
                        .setNextPageToken(page.nextToken())
                        .build());
    }

    /** The core's pages from this one on. Their order is not that of Pub/Sub's names. An empty topic means all topics. */
    private CompletableFuture<Stream<GroupSnapshot>> all(RequestContext context, String topic, String token) {
        return operations
                .call(
                        context,
                        SnapshotServiceGrpc.getListSnapshotsMethod(),
                        io.holdfast.v1.ListSnapshotsRequest.newBuilder()
                                .setTopic(topic)
                                .setPageToken(token)
                                .build())
                .thenCompose(page -> page.getNextPageToken().isEmpty()
                        ? CompletableFuture.completedFuture(page.getSnapshotsList().stream())
                        : all(context, topic, page.getNextPageToken())
                                .thenApply(rest -> Stream.concat(page.getSnapshotsList().stream(), rest)));
    }

    private CompletableFuture<Snapshot> update(RequestContext context, UpdateSnapshotRequest request) {
        Set<String> fields = CommonFields.maskedFields(request.getUpdateMask(), Snapshot.class, MUTABLE);
        Snapshot wanted = request.getSnapshot();
        ResourceName name = ResourceName.parse(Kind.SNAPSHOT, wanted.getName());
        io.holdfast.v1.UpdateSnapshotRequest.Builder update = io.holdfast.v1.UpdateSnapshotRequest.newBuilder()
                .setName(SnapshotFields.ownName(name))
                .setUpdateMask(request.getUpdateMask());
        if (fields.contains("labels")) {
            update.getConfigBuilder().putAllLabels(CommonFields.labels(wanted.getLabelsMap()));
        }
        if (wanted.hasExpireTime()) {
            update.getConfigBuilder().setExpireTime(wanted.getExpireTime());
        }
        return call(context, name, SnapshotServiceGrpc.getUpdateSnapshotMethod(), update.build())
                .thenApply(response -> shown(name, response.getSnapshot()));
    }

    private CompletableFuture<Empty> delete(RequestContext context, DeleteSnapshotRequest request) {
        ResourceName name = ResourceName.parse(Kind.SNAPSHOT, request.getSnapshot());
        return call(
                        context,
                        name,
                        SnapshotServiceGrpc.getDeleteSnapshotMethod(),
                        io.holdfast.v1.DeleteSnapshotRequest.newBuilder()
                                .setName(SnapshotFields.ownName(name))
                                .build())
                .thenApply(response -> Empty.getDefaultInstance());
    }
}
