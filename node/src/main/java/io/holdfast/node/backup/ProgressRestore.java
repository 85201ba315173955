package io.holdfast.node.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectClaims;
import io.holdfast.consensus.metadata.Topics;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.state.QueueCuts;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.FormerSubjects;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.request.SystemShards;
import io.holdfast.record.WallClock;
import io.holdfast.v1.BackupCutServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.RestoreProgressRequest;
import io.holdfast.v1.RestoreProgressResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Puts back those parts of a cut that no seek can set. Any thread. */
final class ProgressRestore {
    private static final int RANGES_MAX = 2000;

    private final NodeContext node;
    private final AppendValidator appends;
    private final SystemShards consumerShards;

    ProgressRestore(NodeContext node, AppendValidator appends) {
        this.node = node;
        this.appends = appends;
        consumerShards = new SystemShards(node.state(), node.metadata(), Topics.CONSUMER_GROUPS);
    }

    CompletableFuture<RestoreProgressResponse> restore(RequestContext context, RestoreProgressRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        if (!request.getQueueGroup().isEmpty()) {
            GroupRow group =
                    node.state().image().groups().get(request.getPartition().getTopic(), request.getQueueGroup());
            if (group == null) {
                throw notFound(request.getQueueGroup());
            }
            QueueRestore part = checked(request.getQueuePart());
            return write(
                    context,
                    request,
                    partition,
                    replica -> replica.queues().coordinator().operators().restore(group.getGroupId(), part));
        }
        if (!request.getConsumerGroup().isEmpty()) {
            GroupId shard = consumerShards.find(request.getConsumerGroup());
            if (shard == null) {
                throw notFound(request.getConsumerGroup());
            }
            return write(
                    context,
                    request,
                    shard,
                    replica -> replica.consumerGroups()
                            .coordinator()
                            .changeInterest(request.getConsumerGroup(), Set.of(partition.topicId()), Set.of()));
        }
        if (request.getFormerSubjectsCount() > 0) {
            TopicRow topic = node.state().topic(request.getPartition().getTopic());
            return FormerSubjects.restore(node, context, topic, endedClaims(request.getFormerSubjectsMap()))
                    .thenApply(ok -> response());
        }
        return restoreRelay(context, request, partition);
    }

    private CompletableFuture<RestoreProgressResponse> restoreRelay(
            RequestContext context, RestoreProgressRequest request, GroupId partition) {
        if (request.getUnrelayedCount() > 2 * RANGES_MAX || request.getUnrelayedCount() % 2 != 0) {
            throw Refusal.invalid("send at most " + RANGES_MAX + " ranges, with two offsets each");
        }
        RelayCut cut = relayCut(request.getRelayState());
        return write(
                context,
                request,
                partition,
                replica -> markRestored(context, partition)
                        // A lagging queue that this node does not know would count as up to date.
                        .thenCompose(ok -> node.metadata().current(context.left()))
                        .thenAccept(node.state()::publish)
                        .thenCompose(ok -> cut.hasRow()
                                ? replica.relay().restore(cut)
                                : replica.relay().restore(request.getUnrelayedList())));
    }

    private RelayCut relayCut(ByteString state) {
        try {
            return RelayCut.parseFrom(state);
        } catch (InvalidProtocolBufferException e) {
            throw Refusal.invalid("send relay_state as TakeCut has returned it: this one is not valid");
        }
    }

    /** So that the topic drains when it is deleted, whatever subjects and bindings the cluster has. */
    private CompletableFuture<?> markRestored(RequestContext context, GroupId partition) {
        MetadataImage image = node.state().image();
        TopicRow topic = image.topic(partition.topicId());
        if (topic == null || topic.getHasRestoredRelay()) {
            return CompletableFuture.completedFuture(null);
        }
        MetadataCommand.Builder command = MetadataCommand.newBuilder();
        command.getRelayDrainsBuilder().setRestoredTopicId(topic.getTopicId());
        return node.metadata().submit(command.build(), context.left());
    }

    /** The oldest comes first. None ends in the future, because it would count beside the claim of another topic until then. */
    private static List<EndedClaim> endedClaims(Map<String, Long> endedMs) {
        if (endedMs.size() > SubjectClaims.ENDED_MAX) {
            throw Refusal.invalid("send at most " + SubjectClaims.ENDED_MAX + " former subjects");
        }
        long nowMs = WallClock.millis();
        return endedMs.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(one -> EndedClaim.newBuilder()
                        .setFilter(SubjectNames.filter(one.getKey()).toString())
                        .setEndedMs(Math.min(nowMs, one.getValue()))
                        .build())
                .toList();
    }

    static Refusal notFound(String group) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_GROUP_NOT_FOUND, "create group '" + group + "' first: it does not exist");
    }

    static QueueRestore checked(ByteString bytes) {
        try {
            if (bytes.size() <= QueueCuts.PART_BYTES_MAX) {
                QueueRestore part = QueueRestore.parseFrom(bytes);
                if (part.getSettledList().stream().allMatch(range -> range.getFrom() >= 0)
                        && part.getDeadList().stream()
                                .allMatch(letter -> letter.getRoutedAs() != DeathCause.UNRECOGNIZED)) {
                    return part;
                }
            }
        } catch (InvalidProtocolBufferException e) {
            // It gets the same refusal as other damage.
        }
        throw Refusal.invalid("send queue_part as TakeCut has returned it: this one is not valid");
    }

    private CompletableFuture<RestoreProgressResponse> write(
            RequestContext context,
            RestoreProgressRequest request,
            GroupId group,
            Function<PartitionReplica, CompletableFuture<?>> change) {
        return node.forwarder()
                .run(
                        context,
                        group,
                        () -> {
                            PartitionReplica replica = appends.leaderReplica(group);
                            return replica.activate()
                                    .thenCompose(ok -> change.apply(replica))
                                    .thenApply(ok -> response());
                        },
                        leader -> BackupCutServiceGrpc.newFutureStub(leader).restoreProgress(request));
    }

    private RestoreProgressResponse response() {
        return RestoreProgressResponse.newBuilder()
                .setHeader(node.headers().header())
                .build();
    }
}
