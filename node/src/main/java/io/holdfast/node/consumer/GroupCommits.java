package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.CommitOffsetResult;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Commits the offsets of the API's members. Refuses an offset after the end of its partition, which would skip future records. Any thread. */
final class GroupCommits {
    /** A partition that does not name its end in this time does not prevent the commit: the member would repeat finished work. */
    private static final Duration END_WAIT = Duration.ofSeconds(2);

    private final ClusterState state;
    private final GroupLag lag;
    private final TransactionGate transactions;

    GroupCommits(ClusterState state, GroupLag lag, TransactionGate transactions) {
        this.state = state;
        this.lag = lag;
        this.transactions = transactions;
    }

    /** Without an id in the request, that of the topic that has the name now; 0, which no member owns, if there is none. */
    long topicId(OffsetCommit commit) {
        TopicPartition partition = commit.getOwnership().getPartition();
        if (partition.getTopicId() != 0) {
            return partition.getTopicId();
        }
        TopicRow named = state.image().topic(partition.getTopic());
        return named == null ? 0 : named.getTopicId();
    }

    /** Completes with a result for each offset. */
    CompletableFuture<List<CommitOffsetResult>> run(
            RequestContext context, CommitOffsetsRequest request, GroupId shard, ConsumerGroupCoordinator coordinator) {
        return request.hasTransaction()
                ? transactions.writeOffsets(
                        context,
                        request.getTransaction(),
                        shard,
                        request.getGroup(),
                        stamp -> run(context, request, coordinator, stamp))
                : run(context, request, coordinator, null);
    }

    private CompletableFuture<List<CommitOffsetResult>> run(
            RequestContext context,
            CommitOffsetsRequest request,
            ConsumerGroupCoordinator coordinator,
            @Nullable TransactionStamp transaction) {
        RequestContext asking = new RequestContext(
                context.caller(),
                context.from(),
                System.nanoTime() + END_WAIT.toNanos(),
                false,
                true,
                context.cancelled());
        return GrpcFutures.all(request.getOffsetsList().stream()
                        .map(one -> check(asking, one)
                                .thenApply(result -> !result.hasError()
                                                || coordinator
                                                        .views()
                                                        .owns(request.getGroup(), request.getMemberId(), owned(one))
                                        ? result
                                        : lost()))
                        .toList())
                .thenCompose(checked -> coordinator
                        .commit(request.getGroup(), command(request, checked, transaction))
                        .thenApply(committed -> results(checked, committed.iterator())));
    }

    private CompletableFuture<CommitOffsetResult> check(RequestContext context, OffsetCommit commit) {
        CommitOffsetResult valid = CommitOffsetResult.getDefaultInstance();
        TopicRow topic = state.image().topic(topicId(commit));
        int number = commit.getOwnership().getPartition().getPartition();
        if (topic == null || number >= topic.getAssignmentsCount()) {
            return CompletableFuture.completedFuture(valid); // no member owns it
        }
        TopicPartition partition = MetadataImage.topicPartition(topic, number);
        return CompletableFuture.completedFuture(partition)
                .thenCompose(same -> endFrom(context, partition, commit.getOffset()))
                .handle((end, failure) -> failure != null || commit.getOffset() <= end
                        ? valid
                        : failed(
                                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                                "commit an offset of at most " + end + ": " + topic.getName() + "/" + number
                                        + " ends there"));
    }

    /** The current end of a partition, or an earlier one that is not before an offset. Tries the cheapest source first. */
    private CompletableFuture<Long> endFrom(RequestContext context, TopicPartition partition, long offset) {
        PartitionReplica replica = state.replica(GroupId.ofPartition(partition.getTopicId(), partition.getPartition()));
        if (replica != null && replica.highWatermark() >= offset) {
            return CompletableFuture.completedFuture(offset);
        }
        Start latest = Start.newBuilder().setLatest(true).build();
        return lag.measure(context, partition, latest, false)
                .thenCompose(known -> known.getEnd() >= offset
                        ? CompletableFuture.completedFuture(known)
                        : lag.measure(context, partition, latest, true))
                .thenApply(known -> known.getEnd());
    }

    private ConsumerGroupCommit command(
            CommitOffsetsRequest request, List<CommitOffsetResult> checked, @Nullable TransactionStamp transaction) {
        ConsumerGroupCommit.Builder commit = ConsumerGroupCommit.newBuilder().setMember(request.getMemberId());
        if (transaction != null) {
            commit.setTransaction(transaction);
        }
        for (int i = 0; i < checked.size(); i++) {
            OffsetCommit one = request.getOffsets(i);
            if (!checked.get(i).hasError()) {
                commit.addOwnerships(owned(one)).addOffsets(one.getOffset());
            }
        }
        return commit.build();
    }

    private OwnedPartition owned(OffsetCommit one) {
        return OwnedPartition.newBuilder()
                .setTopicId(topicId(one))
                .setPartition(one.getOwnership().getPartition().getPartition())
                .setOwnershipEpoch(one.getOwnership().getOwnershipEpoch())
                .build();
    }

    private static List<CommitOffsetResult> results(List<CommitOffsetResult> checked, Iterator<Boolean> committed) {
        List<CommitOffsetResult> results = new ArrayList<>();
        for (CommitOffsetResult one : checked) {
            results.add(one.hasError() || committed.next() ? one : lost());
        }
        return results;
    }

    private static CommitOffsetResult lost() {
        return failed(
                ErrorReason.ERROR_REASON_OWNERSHIP_LOST,
                "stop reading the partition: another member owns it, or its offset was set by a seek");
    }

    private static CommitOffsetResult failed(ErrorReason reason, String message) {
        return CommitOffsetResult.newBuilder()
                .setError(Errors.item(Refusal.of(reason, message)))
                .build();
    }
}
