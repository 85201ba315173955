package io.holdfast.node.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.dedup.KnownId;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ExportedIds;
import io.holdfast.internal.v1.MessageIdRow;
import io.holdfast.internal.v1.MirrorIds;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CopyMessageIdsRequest;
import io.holdfast.v1.CopyMessageIdsResponse;
import io.holdfast.v1.ExportMessageIdsRequest;
import io.holdfast.v1.ExportMessageIdsResponse;
import io.holdfast.v1.MirrorServiceGrpc;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Exports the message ids that a backup or a mirror cannot read from its records, and gives them to a read-only topic. Any thread. */
public record MessageIdOperations(NodeContext node, AppendValidator appends) {

    public CompletableFuture<ExportMessageIdsResponse> export(RequestContext context, ExportMessageIdsRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        TopicRow topic = node.state().topic(request.getPartition().getTopic(), partition.topicId());
        if (!node.state().image().supports(FeatureLevel.SIXTH)) { // the leader may not know this call
            return CompletableFuture.completedFuture(response(new DedupTable.Page(List.of(), 0)));
        }
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> atLeader(partition, replica -> page(replica, topic.getConfig(), request.getPage()))
                                .thenApply(this::response),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).exportMessageIds(request));
    }

    /** It wakes no partition. */
    private <T> CompletableFuture<T> atLeader(GroupId partition, Function<PartitionReplica, T> work) {
        PartitionReplica replica = node.state().requireReplica(partition);
        return replica.quietBarrier().thenApplyAsync(ok -> work.apply(replica), node.executor());
    }

    /** Streams and compaction delete anywhere in the log. Without a window, a topic has the ids of sends, which no record has. */
    private static DedupTable.Page page(PartitionReplica replica, TopicConfig topic, long fromNumber) {
        boolean hasAllFromStart =
                BatchPublisher.dedupWindowMs(topic) > 0 && !topic.hasStream() && !topic.hasCompaction();
        long intactFrom = hasAllFromStart ? replica.log().firstOffset() : Long.MAX_VALUE;
        long sinceMs = replica.nowMs() - windowMs(topic);
        Predicate<KnownId> isWanted = id -> id.appendMs() > sinceMs && (id.dueMs() != null || id.offset() < intactFrom);
        return replica.ask(DedupTable.TYPE, table -> table.page(fromNumber, isWanted));
    }

    private static long windowMs(TopicConfig topic) {
        long ofTopic = BatchPublisher.dedupWindowMs(topic);
        return ofTopic > 0 ? ofTopic : RecordPublisher.SEND_IDS_WINDOW.toMillis();
    }

    private ExportMessageIdsResponse response(DedupTable.Page page) {
        ExportedIds.Builder ids = ExportedIds.newBuilder();
        page.ids().forEach(id -> ids.addIds(id.toRow().clearNumber()));
        return ExportMessageIdsResponse.newBuilder()
                .setHeader(node.headers().header())
                .setIds(ids.build().toByteString())
                .setNextPage(page.next())
                .build();
    }

    public CompletableFuture<CopyMessageIdsResponse> copy(RequestContext context, CopyMessageIdsRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        TopicRow topic = node.state().topic(request.getPartition().getTopic(), partition.topicId());
        FeatureLevel.require(node.state().image(), FeatureLevel.SIXTH, "a copy of message ids");
        Mirrors.checkEpoch(topic, request.getEpoch());
        List<KnownId> ids = checked(request.getIds());
        MirrorIds.Builder command =
                MirrorIds.newBuilder().setEpoch(request.getEpoch()).setWindowMs(windowMs(topic.getConfig()));
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> atLeader(partition, replica -> missing(replica, ids, command.build()))
                                .thenCompose(missing -> write(partition, missing)),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).copyMessageIds(request));
    }

    private static List<KnownId> checked(ByteString bytes) {
        try {
            List<MessageIdRow> rows = ExportedIds.parseFrom(bytes).getIdsList();
            if (rows.size() <= DedupTable.PAGE_IDS_MAX
                    && rows.stream()
                            .allMatch(row -> row.getHash().size() == MessageId.BYTES
                                    && row.getAppendMs() >= 0
                                    && row.getOffset() >= 0)) {
                return rows.stream().map(KnownId::of).toList();
            }
        } catch (InvalidProtocolBufferException e) {
            // It gets the same refusal as other damage.
        }
        throw Refusal.invalid("send the ids as ExportMessageIds has returned them: these are not valid");
    }

    /**
     * An id without its record would drop that record when its producer sends it again. So the log must have reached the offset. Only a
     * promotion from the source is sure to have all scheduled records.
     */
    private static MirrorIds missing(PartitionReplica replica, List<KnownId> ids, MirrorIds command) {
        MirrorState mirror = replica.log().mirror();
        boolean isPromoting = mirror.getEpoch() == command.getEpoch() && !mirror.getReadOnly();
        long end = isPromoting ? mirror.getPromotedAt() : replica.log().nextOffset();
        boolean hasSchedule = isPromoting && end == replica.log().nextOffset();
        return replica.ask(DedupTable.TYPE, table -> {
            MirrorIds.Builder missing = command.toBuilder();
            for (KnownId id : ids) {
                if ((id.dueMs() == null ? id.offset() < end : hasSchedule) && table.lacks(id)) {
                    missing.addIds(id.toRow());
                }
            }
            return missing.build();
        });
    }

    private CompletableFuture<CopyMessageIdsResponse> write(GroupId partition, MirrorIds command) {
        CompletableFuture<?> written = command.getIdsCount() == 0
                ? CompletableFuture.allOf()
                : appends.leaderWithSpace(partition).commands().copy(command);
        return written.thenApply(ok -> CopyMessageIdsResponse.newBuilder()
                .setHeader(node.headers().header())
                .build());
    }
}
