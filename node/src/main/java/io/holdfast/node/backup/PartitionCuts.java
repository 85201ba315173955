package io.holdfast.node.backup;

import com.google.common.collect.Lists;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.queue.GroupStart;
import io.holdfast.consensus.queue.state.QueueCuts;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.schedule.ScheduleTable;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.BackupCutNodeServiceGrpc;
import io.holdfast.internal.v1.CutEndRequest;
import io.holdfast.internal.v1.CutEndResponse;
import io.holdfast.internal.v1.CutPositionsRequest;
import io.holdfast.internal.v1.CutPositionsResponse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.PartitionCut;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Asks the leader of a partition for its part of a cut. A hibernated partition answers from its checkpoint. Any thread. */
public final class PartitionCuts {
    private final NodeContext node;

    public PartitionCuts(NodeContext node) {
        this.node = node;
    }

    CompletableFuture<CutPositionsResponse> positions(RequestContext context, CutPositionsRequest request) {
        GroupId partition = GroupId.ofPartition(request.getTopicId(), request.getPartition());
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> ask(partition, 0, PartitionCuts::positionsOf),
                        leader -> BackupCutNodeServiceGrpc.newFutureStub(leader).cutPositions(request));
    }

    private static CutPositionsResponse positionsOf(PartitionReplica replica) {
        return CutPositionsResponse.newBuilder()
                .setStartOffset(replica.log().firstOffset())
                .setLocalStartOffset(localStart(replica))
                .putAllQueueGroups(replica.ask(QueueTable.TYPE, QueueCuts::of))
                .addAllConsumerGroups(replica.ask(ConsumerGroupTable.TYPE, ConsumerGroupViews::cut))
                .build();
    }

    public CompletableFuture<CutEndResponse> end(RequestContext context, CutEndRequest request) {
        GroupId partition = GroupId.ofPartition(request.getTopicId(), request.getPartition());
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> ask(partition, request.getRoutesVersion(), replica -> endOf(replica, request)),
                        leader -> BackupCutNodeServiceGrpc.newFutureStub(leader).cutEnd(request));
    }

    /** Entries are applied meanwhile. The ranges must cover the end, so they follow. */
    private CutEndResponse endOf(PartitionReplica replica, CutEndRequest request) {
        CutEndResponse.Builder response = CutEndResponse.newBuilder();
        request.getUnstartedList()
                .forEach(group -> response.putFirstOffsets(
                        group.getGroupId(), GroupStart.of(group).in(replica.queues())));
        TopicRow topic = node.state().image().topic(request.getTopicId());
        // No entry is applied during a question, so the numbers are those at the end.
        PartitionCut.Builder cut = topic == null || !topic.getConfig().getDeduplicate()
                ? extent(replica)
                : replica.ask(
                        ProducerTable.TYPE,
                        table -> extent(replica)
                                .setNumbers(table.numbers(topic.getDeduplicatesSince())
                                        .toByteString()));
        long end = cut.getEndOffset();
        cut.setSkipped(replica.log().skipped().within(cut.getStartOffset(), end))
                .addAllUncommitted(bounds(replica.ask(OpenTransactions.TYPE, OpenTransactions::records), end))
                .addAllUnrelayed(unrelayed(replica, end))
                .setRelayState(replica.relay().cut(end).toByteString());
        return response.setPartition(cut).build();
    }

    /** Records leave the schedule for the log, so it comes first. */
    private static PartitionCut.Builder extent(PartitionReplica replica) {
        return replica.ask(ScheduleTable.TYPE, ScheduleTable::cut)
                .setStartOffset(replica.log().firstOffset())
                .setLocalStartOffset(localStart(replica))
                .setEndOffset(replica.log().nextOffset());
    }

    /** It must be read before the positions of the queue groups, which are then not below it. 0 if no record is in the tier. */
    static long localStart(PartitionReplica replica) {
        return replica.log().hasObjects() ? replica.log().localStart() : 0;
    }

    static List<Long> unrelayed(PartitionReplica replica, long end) {
        return bounds(
                Lists.transform(
                        replica.relay().unfinished(0, Integer.MAX_VALUE),
                        range -> new OffsetRange(range.from(), range.until())),
                end);
    }

    private static List<Long> bounds(List<OffsetRange> ranges, long end) {
        return ranges.stream()
                .filter(range -> range.from() < end)
                .flatMap(range -> Stream.of(range.from(), Math.min(end, range.until())))
                .toList();
    }

    /** @param routesVersion up to which the answer must have the removed routes */
    <T> CompletableFuture<T> ask(GroupId partition, long routesVersion, Function<PartitionReplica, T> question) {
        if (node.state().image().routesVersion() < routesVersion) {
            throw node.state().lacksMetadata("does not know of a removed binding yet", Duration.ofMillis(50));
        }
        PartitionReplica replica = node.state().requireReplica(partition);
        return replica.quietBarrier().thenApplyAsync(ok -> question.apply(replica), node.executor());
    }
}
