package io.holdfast.node.log;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.proposal.RestoredBatches.Placed;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.WallClock;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.CopiedScheduledRecord;
import io.holdfast.v1.CopyBatchesRequest;
import io.holdfast.v1.CopyScheduledRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PlacedBatch;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreBatchesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Restores records from a backup, or from the source of a mirror. */
public final class BackupOperations {
    private static final int AT_A_TIME = 16;
    private static final int SCHEDULED_MAX = 100;
    /** The most that the header of a batch takes in a Raft entry. */
    private static final int HEADER_BYTES = 64;

    /** The most offsets that a call can leave out before a batch. */
    public static final int PLACED_GAP_MAX = 65_535;

    private static final long OFFSET_MAX = 1L << 62;
    /** The clock of the backed-up cluster may have been ahead of this one's. */
    private static final long CLOCKS_APART_MS = 60_000;

    /** Live subscribers get only the recent records of a mirror, and none of a restore. */
    private static final long LIVE_AGE_MS_MAX = 60_000;

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final Semaphore room = new Semaphore(AT_A_TIME);
    private final NodeContext node;
    private final AppendValidator appends;
    private final RecordHolders holders;

    BackupOperations(NodeContext node, AppendValidator appends, RecordHolders holders) {
        this.node = node;
        this.appends = appends;
        this.holders = holders;
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getRestoreBatchesMethod(), this::restoreBatches)
                .build();
    }

    private CompletableFuture<RestoreBatchesResponse> restoreBatches(
            RequestContext context, RestoreBatchesRequest request) {
        check(request);
        GroupId group = node.state().group(request.getPartition());
        return node.forwarder()
                .run(
                        context,
                        group,
                        () -> restore(group, request),
                        leader -> BackupServiceGrpc.newFutureStub(leader).restoreBatches(request));
    }

    private CompletableFuture<RestoreBatchesResponse> restore(GroupId group, RestoreBatchesRequest request) {
        return limited(() -> {
                    List<Placed> batches = batches(request);
                    return counted(
                            group,
                            batches,
                            appends.restore(
                                    group,
                                    request.hasSkipFrom() ? request.getSkipFrom() : null,
                                    request.getFirstOffset(),
                                    request.getAppendTimeMs(),
                                    batches));
                })
                .thenApply(end -> RestoreBatchesResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setNextOffset(end)
                        .build());
    }

    /** For a mirror whose partition this node leads. Completes with the end of the log. */
    public CompletableFuture<Long> copy(GroupId group, CopyBatchesRequest request) {
        check(request.getBatches());
        checkOffset(request.getNextOffset());
        checkOffset(request.getStartOffset());
        checkOffset(request.getKeptOffset());
        checkOffset(request.getLocalStartOffset());
        List<Placed> batches = batches(request.getBatches());
        PartitionReplica replica = batches.isEmpty() ? appends.leaderReplica(group) : appends.leaderWithSpace(group);
        holders.originals()
                .reported(
                        replica,
                        request.getEpoch(),
                        request.hasKeptOffset() ? request.getKeptOffset() : RecordHolders.NONE,
                        request.getLocalStartOffset());
        if (request.hasKeptOffset() && isOnlyReport(request)) { // a hibernated partition stays closed
            return replica.quietBarrier().thenApply(ok -> replica.log().nextOffset());
        }
        MirrorCopy copy = MirrorCopy.newBuilder()
                .setEpoch(request.getEpoch())
                .setFromOffset(request.getBatches().getFirstOffset())
                .setNextOffset(request.getNextOffset())
                .setStartOffset(holders.deletableUntil(replica, Cause.SOURCE, request.getStartOffset()))
                .setIdsWindowMs(idsWindowMs(group, batches))
                .build();
        long liveFromMs = Mirrors.isRestoring(node.state().image().topic(group.topicId()))
                ? Long.MAX_VALUE
                : replica.nowMs() - LIVE_AGE_MS_MAX;
        return limited(() -> counted(group, batches, replica.commands().copy(copy, batches, liveFromMs)));
    }

    /** 0 if the partition need not read the message ids of these batches. */
    private long idsWindowMs(GroupId group, List<Placed> batches) {
        long windowMs = idsWindowMs(group);
        long sinceMs = WallClock.millis() - windowMs;
        return batches.stream().anyMatch(batch -> batch.appendMs() > sinceMs) ? windowMs : 0;
    }

    private long idsWindowMs(GroupId group) {
        MetadataImage image = node.state().image();
        TopicRow topic = image.topic(group.topicId());
        return topic == null || !image.supports(FeatureLevel.SIXTH)
                ? 0
                : BatchPublisher.dedupWindowMs(topic.getConfig());
    }

    private static boolean isOnlyReport(CopyBatchesRequest request) {
        RestoreBatchesRequest batches = request.getBatches();
        return batches.getBatchesCount() + batches.getPlacedBatchesCount() == 0
                && request.getNextOffset() <= batches.getFirstOffset()
                && request.getStartOffset() == 0;
    }

    /** For a mirror whose partition this node leads. Neither its limits nor its subjects apply. */
    public CompletableFuture<?> copy(GroupId group, CopyScheduledRequest request) {
        if (request.getRecordsCount() > SCHEDULED_MAX) {
            throw Refusal.invalid("copy at most " + SCHEDULED_MAX + " scheduled records at a time");
        }
        long windowMs = idsWindowMs(group);
        // The replicas read the id from the record.
        Terms terms = windowMs == 0 ? Terms.NONE : Terms.NONE.withIds(new BatchAppend.Ids(List.of(), windowMs));
        List<BatchAppend> records = request.getRecordsList().stream()
                .map(one -> scheduled(one, request.getEpoch(), terms))
                .toList();
        PartitionReplica replica = appends.leaderWithSpace(group);
        return GrpcFutures.all(records.stream()
                .map(one -> replica.writes().append(List.of(one)))
                .toList());
    }

    private BatchAppend scheduled(CopiedScheduledRecord record, long epoch, Terms terms) {
        RecordBatch batch = appends.acceptStored(record.getBatch().asReadOnlyByteBuffer());
        if (batch.offsetCount() != 1 || batch.recordCount() != 1) {
            throw Refusal.invalid("give each scheduled record a batch of its own");
        }
        return new BatchAppend(
                batch.bytes(),
                null,
                terms.asCopyOf(ScheduleId.parse(record.getScheduleId()).position(), epoch)
                        .withScheduledInPayload(
                                batch.sizeInBytes() > appends.limits().batchBytesMax()));
    }

    /** As with the batches of producers, one that is sent again counts again. */
    private CompletableFuture<Long> counted(GroupId group, List<Placed> batches, CompletableFuture<Long> write) {
        long records = batches.stream()
                .mapToLong(one -> new RecordBatch(one.bytes()).recordCount())
                .sum();
        long bytes = batches.stream().mapToLong(one -> one.bytes().remaining()).sum();
        return write.thenApply(end -> {
            node.metrics().appended(group.topicId(), records, bytes);
            return end;
        });
    }

    /** These batches bypass the queue of appends, so they have a limit of their own. */
    private CompletableFuture<Long> limited(Supplier<CompletableFuture<Long>> write) {
        if (!room.tryAcquire()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "send fewer batches at a time: the node is restoring too many",
                    RETRY_AFTER);
        }
        return FutureFailures.caught(write).whenComplete((end, failure) -> room.release());
    }

    private List<Placed> batches(RestoreBatchesRequest request) {
        List<Placed> batches = new ArrayList<>();
        for (ByteString bytes : request.getBatchesList()) {
            batches.add(new Placed(
                    appends.acceptStored(bytes.asReadOnlyByteBuffer()).bytes(), 0, request.getAppendTimeMs()));
        }
        long end = request.getFirstOffset();
        for (PlacedBatch one : request.getPlacedBatchesList()) {
            RecordBatch batch = appends.acceptStored(one.getBatch().asReadOnlyByteBuffer());
            if (one.getFirstOffset() < end || one.getFirstOffset() > end + PLACED_GAP_MAX) {
                throw Refusal.invalid("place batch " + batches.size() + " at an offset from " + end + " to "
                        + (end + PLACED_GAP_MAX));
            }
            batches.add(new Placed(batch.bytes(), (int) (one.getFirstOffset() - end), one.getAppendTimeMs()));
            end = one.getFirstOffset() + batch.offsetCount();
        }
        return batches;
    }

    private void check(RestoreBatchesRequest request) {
        int bytesMax = request.getBatchesCount() == 1
                ? appends.storedBytesMax()
                : appends.limits().batchBytesMax();
        long bytes =
                request.getBatchesList().stream().mapToLong(ByteString::size).sum();
        if (bytes > bytesMax) {
            throw Refusal.invalid("send batches of at most " + bytesMax + " bytes together, not of " + bytes);
        }
        checkOffset(request.getFirstOffset());
        if (request.hasSkipFrom() && (request.getSkipFrom() < 0 || request.getSkipFrom() > request.getFirstOffset())) {
            throw Refusal.invalid("set skip_from to an offset from 0 to first_offset");
        }
        checkTime(request.getAppendTimeMs());
        if (request.getPlacedBatchesCount() > 0) {
            checkPlaced(request);
        }
    }

    private void checkPlaced(RestoreBatchesRequest request) {
        if (request.getBatchesCount() > 0) {
            throw Refusal.invalid("set either batches or placed_batches");
        }
        List<PlacedBatch> batches = request.getPlacedBatchesList();
        long bytes = batches.stream()
                .mapToLong(one -> one.getBatch().size() + HEADER_BYTES)
                .sum();
        if (batches.size() > 1 && bytes > appends.limits().batchBytesMax()) {
            throw BatchCheck.tooLarge("send fewer batches: with " + HEADER_BYTES + " bytes more for each, these have "
                    + bytes + " bytes, the limit is " + appends.limits().batchBytesMax());
        }
        batches.forEach(one -> checkTime(one.getAppendTimeMs()));
    }

    private static void checkTime(long appendMs) {
        if (appendMs < 0 || appendMs > WallClock.millis() + CLOCKS_APART_MS) {
            throw Refusal.invalid("set the append time in milliseconds since 1970, not in the future");
        }
    }

    private static void checkOffset(long offset) {
        if (offset < 0 || offset > OFFSET_MAX) {
            throw Refusal.invalid("use an offset of at most 2^62");
        }
    }
}
