package io.holdfast.node.consumer;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.MeasureLagResponse;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.Holder;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.SoughtOffset;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Converts positions to offsets, and writes them as committed offsets. Any thread. */
final class GroupSeek {
    private final ClusterState state;
    private final ShardLeaders leaders;
    private final GroupLag lag;

    GroupSeek(ClusterState state, ShardLeaders leaders, GroupLag lag) {
        this.state = state;
        this.leaders = leaders;
        this.lag = lag;
    }

    /** Completes with the new offsets, or with those that a seek would set. */
    CompletableFuture<List<SoughtOffset>> run(RequestContext context, SeekConsumerGroupRequest request) {
        return leaders.describe(context, request.getName())
                .thenCompose(known -> plan(context, known, request))
                .thenCompose(plan -> request.getPlanOnly() || plan.isEmpty()
                        ? CompletableFuture.completedFuture(plan)
                        : seek(context, request.getName(), plan))
                .thenApply(done -> done.stream().map(Step::sought).toList());
    }

    private record Step(SoughtOffset sought, SeekTarget target) {
        Step notBefore(long offset) {
            return new Step(
                    sought.toBuilder().setTo(Math.max(offset, sought.getTo())).build(), target);
        }
    }

    /** A trim that began earlier does not know the new offsets. If it passes one, the group moves on to the first record. */
    private CompletableFuture<List<Step>> seek(RequestContext context, String group, List<Step> plan) {
        return leaders.seek(context, group, command(plan))
                .thenCompose(ok -> FutureFailures.caught(() -> followTrims(context, group, plan))
                        .exceptionally(Errors::afterChange));
    }

    private CompletableFuture<List<Step>> followTrims(RequestContext context, String group, List<Step> plan) {
        return GrpcFutures.all(
                        plan.stream().map(step -> afterTrims(context, step)).toList())
                .thenCompose(possible -> possible.equals(plan)
                        ? CompletableFuture.completedFuture(plan)
                        : leaders.seek(context, group, command(possible)).thenApply(ok -> {
                            possible.forEach(GroupSeek::checkReached);
                            return possible;
                        }));
    }

    private CompletableFuture<Step> afterTrims(RequestContext context, Step step) {
        TopicPartition partition = step.sought.getPartition();
        return Holder.heedsConsumerGroups(state.topic(partition.getTopic(), partition.getTopicId())
                        .getConfig())
                ? lag.startAfterTrims(context, partition).thenApply(step::notBefore)
                : CompletableFuture.completedFuture(step);
    }

    private static void checkReached(Step step) {
        Start wanted = step.target.getTo();
        if (wanted.hasOffset() && wanted.getOffset() != step.sought.getTo()) {
            TopicPartition partition = step.sought.getPartition();
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "the group continues at offset " + step.sought.getTo() + " of " + partition.getTopic() + "/"
                            + partition.getPartition() + ": offset " + wanted.getOffset()
                            + " was deleted during this request");
        }
    }

    private CompletableFuture<List<Step>> plan(
            RequestContext context, DescribeInShardResponse known, SeekConsumerGroupRequest request) {
        Map<GroupOffsets.Place, GroupOffsets.Committed> committed = GroupOffsets.committed(known);
        List<CompletableFuture<Step>> plan = new ArrayList<>();
        for (SeekTarget target : request.getTargetsList()) {
            TopicRow topic = state.topic(target.getTopic());
            int first = target.hasPartition() ? target.getPartition() : 0;
            int last = target.hasPartition() ? first : topic.getAssignmentsCount() - 1;
            for (int p = first; p <= last; p++) {
                TopicPartition partition = MetadataImage.topicPartition(topic, p);
                plan.add(lag.measure(context, partition, target.getTo(), true).thenApply(facts -> {
                    checkInLog(partition, target.getTo(), facts);
                    SoughtOffset.Builder one =
                            SoughtOffset.newBuilder().setPartition(partition).setTo(facts.getOffset());
                    GroupOffsets.Committed before =
                            committed.get(new GroupOffsets.Place(partition.getTopicId(), partition.getPartition()));
                    return new Step((before == null ? one : one.setFrom(before.offset())).build(), target);
                }));
            }
        }
        return GrpcFutures.all(plan);
    }

    private static void checkInLog(TopicPartition partition, Start to, MeasureLagResponse log) {
        if (to.hasOffset() && (to.getOffset() < log.getLogStartOffset() || to.getOffset() > log.getEnd())) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "choose an offset between " + log.getLogStartOffset() + " and " + log.getEnd() + " for "
                            + partition.getTopic() + "/" + partition.getPartition() + ", not " + to.getOffset());
        }
    }

    private static ConsumerGroupSeek command(List<Step> plan) {
        ConsumerGroupSeek.Builder seek = ConsumerGroupSeek.newBuilder();
        for (Step step : plan) {
            SoughtOffset one = step.sought();
            seek.addOffsets(OffsetRow.newBuilder()
                    .setTopicId(one.getPartition().getTopicId())
                    .setPartition(one.getPartition().getPartition())
                    .setOffset(one.getTo())
                    .setMetadata(step.target.getMetadata()));
        }
        return seek.build();
    }
}
