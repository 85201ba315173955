package io.holdfast.node.schedule;

import com.codahale.metrics.Counter;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.BackupHolds;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.schedule.PreparedDecisions;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CommitPreparedRequest;
import io.holdfast.v1.CommitPreparedResponse;
import io.holdfast.v1.RollBackPreparedRequest;
import io.holdfast.v1.RollBackPreparedResponse;
import io.holdfast.v1.ScheduleServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** Commits and rolls back prepared records at the leaders of their partitions. Any thread. */
final class DecisionOperations {
    private final NodeContext node;
    private final AppendValidator appends;
    private final Counter commits;
    private final Counter rollbacks;

    DecisionOperations(NodeContext node, AppendValidator appends) {
        this.node = node;
        this.appends = appends;
        commits = node.metrics().registry().counter("holdfast.prepared.commits");
        rollbacks = node.metrics().registry().counter("holdfast.prepared.rollbacks");
    }

    CompletableFuture<CommitPreparedResponse> commit(RequestContext context, CommitPreparedRequest request) {
        ScheduleId id = parse(request.getScheduleId());
        GroupId group = ScheduleOperations.group(node.state(), request.getTopic(), id);
        return node.forwarder()
                .runBundled(
                        context,
                        group,
                        () -> commitHere(group, id, request),
                        ScheduleServiceGrpc.getCommitPreparedMethod(),
                        () -> request);
    }

    private CompletableFuture<CommitPreparedResponse> commitHere(
            GroupId group, ScheduleId id, CommitPreparedRequest request) {
        long windowMs = Durations.toMillis(
                node.state().topic(request.getTopic()).getConfig().getDedupWindow());
        return decisions(group)
                .commit(id.position().number(), request.getMessageId(), windowMs)
                .thenApply(result -> {
                    commits.inc(result.isRepeated() ? 0 : 1);
                    CommitPreparedResponse.Builder response = CommitPreparedResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .setPartition(group.partition())
                            .setRepeated(result.isRepeated());
                    if (result.decision().hasOffset()) {
                        response.setOffset(result.decision().getOffset());
                    }
                    return response.build();
                });
    }

    CompletableFuture<RollBackPreparedResponse> rollBack(RequestContext context, RollBackPreparedRequest request) {
        ScheduleId id = parse(request.getScheduleId());
        GroupId group = ScheduleOperations.group(node.state(), request.getTopic(), id);
        return node.forwarder()
                .runBundled(
                        context,
                        group,
                        () -> rollBackHere(group, id, request),
                        ScheduleServiceGrpc.getRollBackPreparedMethod(),
                        () -> request);
    }

    private CompletableFuture<RollBackPreparedResponse> rollBackHere(
            GroupId group, ScheduleId id, RollBackPreparedRequest request) {
        return decisions(group)
                .rollBack(id.position().number(), request.getMessageId())
                .thenApply(result -> {
                    rollbacks.inc(result.isRepeated() ? 0 : 1);
                    return RollBackPreparedResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .setRepeated(result.isRepeated())
                            .build();
                });
    }

    private ScheduleId parse(String text) {
        ScheduleId id = ScheduleId.parse(text);
        if (!id.position().isPrepared()) {
            throw Refusal.invalid("cancel record " + id + ", or wait for its time: it is not prepared");
        }
        return id;
    }

    private PreparedDecisions decisions(GroupId group) {
        MetadataImage image = node.state().image();
        TopicRole.check(image.topicIncludingDeleted(group.topicId()), TopicUse.APPEND);
        if (image.holds().keepSchedules()) {
            throw BackupHolds.refusal();
        }
        return appends.leaderReplica(group).schedule().decisions();
    }
}
