package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.SeekRequest;
import com.google.pubsub.v1.SeekResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.Status;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.protocols.pubsub.resource.ResourceName.Kind;
import io.holdfast.record.WallClock;
import io.holdfast.v1.PurgePlan;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.PurgedPartition;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SeekToSnapshotRequest;
import io.holdfast.v1.SnapshotServiceGrpc;
import io.holdfast.v1.SoughtPartition;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubscriptionEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Moves a subscription to a snapshot or to a time. The log has acknowledged messages that Pub/Sub would have deleted, so a seek to a time
 * goes back only as far as the subscription or its topic retains them. If a partition fails, the client repeats the call. Any thread.
 */
public final class SeekCalls {
    private static final long NEVER = Long.MAX_VALUE;

    private final GatewayOperations operations;
    private final ResourceLookup resources;
    private final SnapshotCalls snapshots;

    public SeekCalls(GatewayContext gateway, ResourceLookup resources, SnapshotCalls snapshots) {
        this.operations = gateway.operations();
        this.resources = resources;
        this.snapshots = snapshots;
    }

    public void addTo(ApiService.Builder subscriber) {
        subscriber.unary(SubscriberGrpc.getSeekMethod(), this::seek);
    }

    private CompletableFuture<SeekResponse> seek(RequestContext context, SeekRequest request) {
        if (!request.hasTime() && !request.hasSnapshot()) {
            throw Refusal.invalid("set the target of the seek: a time or a snapshot");
        }
        if (!Timestamps.isValid(request.getTime())) {
            throw Refusal.invalid("seek to a time in the years 1 to 9999");
        }
        return resources
                .currentSubscription(context, request.getSubscription())
                .thenApply(ResourceLookup::attached)
                .thenCompose(subscription -> request.hasTime()
                        ? toTime(context, subscription, Timestamps.toMillis(request.getTime()))
                        : toSnapshot(context, subscription, ResourceName.parse(Kind.SNAPSHOT, request.getSnapshot())))
                .thenApply(ok -> SeekResponse.getDefaultInstance());
    }

    private CompletableFuture<Void> toSnapshot(
            RequestContext context, ProjectSubscription subscription, ResourceName name) {
        return snapshots
                .find(context, name)
                .thenCompose(snapshot -> {
                    if (!snapshot.getTopic().equals(subscription.topic().name())) {
                        throw PubSubErrors.of(
                                Status.Code.FAILED_PRECONDITION,
                                "choose a snapshot of the subscription's topic: " + name + " belongs to another topic");
                    }
                    return operations.call(
                            context,
                            SnapshotServiceGrpc.getSeekToSnapshotMethod(),
                            SeekToSnapshotRequest.newBuilder()
                                    .setTopic(snapshot.getTopic())
                                    .setGroup(subscription.group())
                                    .setSnapshot(snapshot.getName())
                                    .build());
                })
                .thenAccept(response -> CommonFields.whole(response.getPartitionsList(), SoughtPartition::getError));
    }

    private CompletableFuture<Void> toTime(RequestContext context, ProjectSubscription subscription, long timeMs) {
        long retainedMs = retainedSinceMs(subscription, WallClock.millis());
        if (timeMs >= retainedMs) {
            return call(context, request(subscription, at(timeMs))).thenApply(ok -> null);
        }
        return plan(context, subscription, timeMs)
                .thenCompose(wanted -> retainedMs == NEVER
                        ? acknowledgeBefore(context, subscription, wanted)
                        : plan(context, subscription, retainedMs)
                                .thenCompose(retained -> toRetained(context, subscription, wanted, retained)));
    }

    /** The time from which on acknowledged messages can return. */
    private static long retainedSinceMs(ProjectSubscription subscription, long nowMs) {
        SubscriptionEntry entry = subscription.entry();
        long byTopic = TopicFields.showsRetention(subscription.topic())
                ? nowMs - Durations.toMillis(subscription.topic().config().getRetainFor())
                : NEVER;
        if (!entry.getRetainsAcked()) {
            return byTopic;
        }
        long bySubscription = entry.hasRetention() ? nowMs - Durations.toMillis(entry.getRetention()) : 0;
        return Math.min(byTopic, Math.max(bySubscription, Timestamps.toMillis(entry.getCreated())));
    }

    /** Unlike a seek of the core, a purge leaves later messages acknowledged. */
    private CompletableFuture<Void> acknowledgeBefore(
            RequestContext context, ProjectSubscription subscription, List<SoughtPartition> wanted) {
        PurgeQueueGroupRequest.Builder purge = PurgeQueueGroupRequest.newBuilder()
                .setTopic(subscription.topic().name())
                .setName(subscription.group());
        PurgePlan.Builder plan = purge.getPlanBuilder().setGroupId(subscription.groupId());
        for (SoughtPartition partition : wanted) {
            plan.addPartitionsBuilder()
                    .setPartition(partition.getPartition())
                    .setPurgeId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                    .setBeforeOffset(partition.getTo());
        }
        return operations
                .call(context, QueueGroupServiceGrpc.getPurgeQueueGroupMethod(), purge.build())
                .thenAccept(response -> CommonFields.whole(response.getPartitionsList(), PurgedPartition::getError));
    }

    /**
     * Moves to the oldest retained message, but never past an unacknowledged one from after the wanted time. The partitions move in turn,
     * because a parent partition must move before those that were split off from it.
     */
    private CompletableFuture<Void> toRetained(
            RequestContext context,
            ProjectSubscription subscription,
            List<SoughtPartition> wanted,
            List<SoughtPartition> retained) {
        CompletableFuture<Void> moved = CompletableFuture.completedFuture(null);
        for (SoughtPartition partition : wanted) {
            SoughtPartition oldest = retained.get(partition.getPartition());
            long offset = Math.max(partition.getTo(), Math.min(oldest.getFrom(), oldest.getTo()));
            SeekQueueGroupRequest.Builder seek =
                    request(subscription, Start.newBuilder().setOffset(offset)).addPartitions(partition.getPartition());
            moved = moved.thenCompose(ok -> call(context, seek)).thenApply(ok -> null);
        }
        return moved;
    }

    private CompletableFuture<List<SoughtPartition>> plan(
            RequestContext context, ProjectSubscription subscription, long timeMs) {
        return call(context, request(subscription, at(timeMs)).setPlanOnly(true));
    }

    private CompletableFuture<List<SoughtPartition>> call(RequestContext context, SeekQueueGroupRequest.Builder seek) {
        return operations
                .call(context, QueueGroupServiceGrpc.getSeekQueueGroupMethod(), seek.build())
                .thenApply(response -> CommonFields.whole(response.getPartitionsList(), SoughtPartition::getError));
    }

    private static SeekQueueGroupRequest.Builder request(ProjectSubscription subscription, Start.Builder to) {
        return SeekQueueGroupRequest.newBuilder()
                .setTopic(subscription.topic().name())
                .setName(subscription.group())
                .setTo(to);
    }

    private static Start.Builder at(long timeMs) {
        return Start.newBuilder().setTime(Timestamps.fromMillis(timeMs));
    }
}
