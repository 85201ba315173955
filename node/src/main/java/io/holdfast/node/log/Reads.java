package io.holdfast.node.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.subject.SubjectSelection;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.ReadMemory;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reads from the local replica, even if another node leads. Calls block only for the local disk. */
public final class Reads {
    private static final int RECORDS_DEFAULT = 10_000;
    private static final int BYTES_DEFAULT = 1 << 20;
    /** Memory for one slice: its bytes, and the frame headers between them. */
    private static final int SLICE_MEMORY_BYTES = BYTES_DEFAULT + ReadMemory.SPARE_BYTES;

    /** A record of the API can be this much larger than its batch. */
    private static final long RECORD_FIELDS_BYTES = 4 << 10;

    private final ClusterState state;
    private final Headers headers;
    private final Limits limits;
    private final NodeMetrics metrics;
    private final BatchReader batches;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final SliceMemory sliceMemory;
    private final LargeRecords large;

    Reads(NodeContext node) {
        this.state = node.state();
        this.headers = node.headers();
        this.limits = node.config().limits();
        this.metrics = node.metrics();
        this.batches = new BatchReader(state, limits, metrics);
        this.executor = node.executor();
        this.timer = node.timer();
        this.large = new LargeRecords(node);
        this.sliceMemory = new SliceMemory(
                SLICE_MEMORY_BYTES,
                2 * Runtime.getRuntime().availableProcessors(),
                node.memory().share(MemoryUse.SLICE_BUFFERS));
    }

    SliceMemory sliceMemory() {
        return sliceMemory;
    }

    /** The local replica of a partition. Fails with a hint to another node if there is none. */
    PartitionReplica replica(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica == null || !state.servesReads(replica)) {
            state.checkNotDeleted(group);
            int leader = state.leader(group);
            boolean elsewhere = leader != 0 && leader != state.nodeId();
            if (replica != null
                    && replica.damage() != null
                    && (!elsewhere || state.damaged().stoppedNodes(group).contains(leader))) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_DATA_DAMAGED,
                        "read from another replica: this one is damaged: " + replica.damage());
            }
            throw MissingMajority.explain(
                    state,
                    group,
                    Refusal.notLeader(
                            io.holdfast.v1.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                            elsewhere ? leader : 0,
                            elsewhere ? state.apiAddress(leader) : ""));
        }
        return replica;
    }

    /**
     * Checks the replica after a wait.
     *
     * @throws Refusal if the topic was deleted meanwhile, or this node's replica was removed, replaced or damaged
     */
    void checkInUse(GroupId group, PartitionReplica replica) {
        if (replica(group) != replica) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "read again: the node's replica of the partition was replaced",
                    Duration.ZERO);
        }
    }

    /** Call it for a read that does not wait for new records. Such reads of clients keep the partition active, on any replica. */
    static void countUse(RequestContext context, PartitionReplica replica, ReadConsistency consistency) {
        if (!context.principal().isNode() && !consistency.hasAny() && !consistency.hasSessionToken()) {
            replica.countRead();
        }
    }

    /** Completes when the replica is as fresh as the request demands. */
    CompletableFuture<Void> fresh(PartitionReplica replica, ReadConsistency consistency, long deadline) {
        return switch (consistency.getModeCase()) {
            case ANY -> CompletableFuture.completedFuture(null);
            case SESSION_TOKEN -> {
                long seen = Headers.seen(
                        consistency.getSessionToken(), replica.group().group());
                yield seen == 0
                        ? CompletableFuture.completedFuture(null)
                        : seen(replica, seen - 1, deadline).thenCompose(there -> {
                            if (!there) {
                                throw tooStale(replica, "it does not have offset " + (seen - 1) + " yet");
                            }
                            // The session may have seen the end of a transaction that is still open here.
                            return replica.stableOffset() >= seen
                                    ? CompletableFuture.completedFuture(null)
                                    : confirmed(replica, replica.inlineBarrier(true), deadline);
                        });
            }
            case STALENESS_MAX -> {
                var bound = consistency.getStalenessMax();
                long nanos = TimeUnit.SECONDS.toNanos(bound.getSeconds()) + bound.getNanos();
                yield confirmed(replica, replica.barrier(nanos), deadline);
            }
            default -> linearizable(replica, replica.inlineBarrier(true), deadline, executor);
        };
    }

    /** @param after completes the result, unless the barrier is done already */
    CompletableFuture<Void> linearizable(
            PartitionReplica replica, CompletableFuture<Void> barrier, long deadline, Executor after) {
        GroupId group = replica.group().group();
        long end = replica.group().leaderNode() == 0 ? MissingMajority.endOfWait(state, group, deadline) : deadline;
        return timely(barrier, end, after)
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(MissingMajority.explain(state, group, failure)));
    }

    private CompletableFuture<Void> confirmed(
            PartitionReplica replica, CompletableFuture<Void> barrier, long deadline) {
        return timely(barrier, deadline, executor)
                .exceptionallyCompose(
                        e -> CompletableFuture.failedFuture(tooStale(replica, "it cannot reach the leader")));
    }

    private CompletableFuture<Boolean> seen(PartitionReplica replica, long offset, long deadline) {
        if (!replica.isOpen() && replica.highWatermark() <= offset) {
            replica.activate(); // other replicas have been activated and have newer records
        }
        return readable(replica, Isolation.UNCOMMITTED, offset, deadline);
    }

    private Refusal tooStale(PartitionReplica replica, String why) {
        int leader = replica.group().leaderNode();
        Map<String, String> facts = leader == 0
                ? Map.of()
                : Map.of("leader_node", Integer.toString(leader), "leader_address", state.apiAddress(leader));
        return Refusal.of(
                ErrorReason.ERROR_REASON_READ_TOO_STALE,
                "read from another replica, or allow more staleness: " + why,
                facts);
    }

    private CompletableFuture<Void> timely(CompletableFuture<Void> barrier, long deadline, Executor after) {
        if (barrier.isDone()) {
            return barrier;
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        ScheduledFuture<?> late = timer.schedule(
                () -> result.completeExceptionally(Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: no leader confirmed the read in time")),
                Math.max(0, deadline - System.nanoTime()),
                TimeUnit.NANOSECONDS);
        barrier.whenComplete((ok, failure) -> {
            late.cancel(false);
            after.execute(() -> FutureFailures.completeOrFail(result, null, failure));
        });
        return result;
    }

    /** Completes on the executor: with true when the offset can be read, or with false after the deadline. */
    CompletableFuture<Boolean> readable(PartitionReplica replica, Isolation isolation, long offset, long deadline) {
        if (isolation.end(replica) > offset) {
            return CompletableFuture.completedFuture(true);
        }
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        AtomicBoolean done = new AtomicBoolean();
        Runnable[] stopWaiting = {() -> {}};
        ScheduledFuture<?> timeout = timer.schedule(
                () -> {
                    if (done.compareAndSet(false, true)) {
                        stopWaiting[0].run();
                        executor.execute(() -> result.complete(isolation.end(replica) > offset));
                    }
                },
                left,
                TimeUnit.NANOSECONDS);
        stopWaiting[0] = isolation.whenReadable(replica, offset, () -> {
            if (done.compareAndSet(false, true)) {
                timeout.cancel(false);
                executor.execute(() -> result.complete(true));
            }
        });
        result.thenRun(
                () -> { // the caller can end the wait
                    if (done.compareAndSet(false, true)) {
                        timeout.cancel(false);
                        stopWaiting[0].run();
                    }
                });
        return result;
    }

    /** Converts the start position of a read to an offset. */
    CompletableFuture<Long> startOffset(PartitionReplica replica, Start start, Isolation isolation, long deadline) {
        return TierWaits.ask(deadline, executor, () -> offsetOf(replica, start, isolation));
    }

    /** The same, but it does not wait for the tier. */
    static long offsetOf(PartitionReplica replica, Start start, Isolation isolation) {
        if (start.hasOffset() && start.getOffset() < 0) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "start between offsets " + replica.log().firstOffset() + " and " + replica.highWatermark()
                            + ": offset " + Long.toUnsignedString(start.getOffset()) + " is not in the log");
        }
        return replica.log().offsetOf(start, isolation.end(replica));
    }

    /**
     * One unary read: waits for the required freshness, determines the offset, waits for records if the request asks for that, and reads.
     */
    public CompletableFuture<ReadResponse> read(RequestContext context, GroupId group, ReadRequest request) {
        long deadline = context.deadlineNanos();
        PartitionReplica replica = replica(group);
        long waitNanos = TimeUnit.SECONDS.toNanos(request.getWait().getSeconds())
                + request.getWait().getNanos();
        if (waitNanos <= 0) {
            countUse(context, replica, request.getConsistency());
        }
        Isolation isolation = Isolation.of(request.getUncommitted());
        CompletableFuture<Long> start = fresh(replica, request.getConsistency(), deadline)
                .thenCompose(ok -> startOffset(replica, request.getStart(), isolation, deadline));
        return start.thenCompose(offset -> {
            long until = request.hasUntilOffset() ? request.getUntilOffset() : Long.MAX_VALUE;
            if (waitNanos <= 0 || offset >= until) {
                return slice(context, group, replica, request, offset);
            }
            if (offset > replica.highWatermark()) {
                return slice(
                        context, group, replica, request, offset); // the offset is out of range; this call reports it
            }
            // Answers shortly before the caller's deadline.
            long wakeAt = Math.min(System.nanoTime() + waitNanos, deadline - TimeUnit.MILLISECONDS.toNanos(20));
            CompletableFuture<ReadResponse> result = new CompletableFuture<>();
            waitForRecords(context, group, replica, request, offset, wakeAt, result);
            return result;
        });
    }

    /** A read with filters continues to wait while only other records arrive. */
    private void waitForRecords(
            RequestContext context,
            GroupId group,
            PartitionReplica replica,
            ReadRequest request,
            long offset,
            long wakeAt,
            CompletableFuture<ReadResponse> result) {
        readable(replica, Isolation.of(request.getUncommitted()), offset, wakeAt)
                .thenCompose(there -> slice(context, group, replica, request, offset))
                .thenAccept(response -> {
                    long next = response.getNextOffset();
                    if (request.getSubjectsCount() > 0
                            && response.getRecordsCount() == 0
                            && (!request.hasUntilOffset() || next < request.getUntilOffset())
                            && wakeAt - System.nanoTime() > 0) {
                        executor.execute(() -> waitForRecords(context, group, replica, request, next, wakeAt, result));
                    } else {
                        result.complete(response);
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    /** @throws Refusal if the read has filters that cannot be applied */
    void checkFilters(ReadRequest request) {
        if (request.getSubjectsCount() > 0 && request.getFormat() == ReadFormat.READ_FORMAT_BATCHES) {
            throw Refusal.invalid("read with subjects in READ_FORMAT_RECORDS: batches cannot be filtered");
        }
        SubjectNames.filters(request.getSubjectsList());
    }

    SubjectSelection selection(GroupId group, List<String> filters) {
        TopicRow topic = state.image().topic(group.topicId());
        if (topic == null) {
            state.checkNotDeleted(group);
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: the node does not know the topic yet",
                    Duration.ofMillis(100));
        }
        return new SubjectSelection(topic.getName(), SubjectNames.filters(filters));
    }

    /** An eighth of a response is reserved for the encoding of records and batches, because gRPC clients refuse larger responses. */
    static int bytesMax(Limits limits) {
        return limits.readBytesMax() - limits.readBytesMax() / 8;
    }

    /** The most bytes of records that a request asks for. */
    int bytesMax(ReadRequest request) {
        return (int) Math.min(bytesMax(limits), request.getBytesMax() <= 0 ? BYTES_DEFAULT : request.getBytesMax());
    }

    /** Reads the available records, within the limits of the request, when there is memory for them. */
    private CompletableFuture<ReadResponse> slice(
            RequestContext context, GroupId group, PartitionReplica replica, ReadRequest request, long offset) {
        return TierWaits.repeat(
                context,
                executor,
                () -> context.withMemory(bytesMax(request), grant -> {
                    checkInUse(group, replica);
                    try (SliceMemory.Lease lease = sliceMemory.lease()) {
                        // A response with batches keeps their memory.
                        ReadMemory memory =
                                request.getFormat() == ReadFormat.READ_FORMAT_BATCHES ? ReadMemory.FRESH : lease;
                        return CompletableFuture.completedFuture(slice(group, replica, request, offset, memory, grant));
                    }
                }));
    }

    /**
     * @param memory may contain the batches of the response
     * @throws Refusal as {@link MemoryGrant#need}
     */
    ReadResponse slice(
            GroupId group,
            PartitionReplica replica,
            ReadRequest request,
            long offset,
            ReadMemory memory,
            MemoryGrant grant) {
        int bytesMax = (int) Math.min(bytesMax(request), grant.bytes());
        ReadMemory granted = new ReadMemory() {
            @Override
            public void admit(int batchBytes) {
                if (request.getFormat() == ReadFormat.READ_FORMAT_BATCHES) {
                    grant.need(batchBytes);
                } else if (batchBytes
                        > Math.max(bytesMax, SLICE_MEMORY_BYTES)) { // a smaller batch is gone when this call returns
                    grant.need(batchBytes + RECORD_FIELDS_BYTES);
                }
            }

            @Override
            public ByteBuffer take(int bytes) {
                return memory.take(bytes);
            }
        };
        ReadResponse response = large.read(
                group,
                List.of(offset, request.getSubjectsList().hashCode()),
                grant,
                () -> readSlice(group, replica, request, offset, granted, bytesMax),
                ReadResponse::getRecordsList);
        keep(grant, response);
        return response;
    }

    static boolean isEmpty(ReadResponse response) {
        return response.getRecordsCount() == 0 && response.getBatches().isEmpty();
    }

    static void keep(MemoryGrant grant, ReadResponse response) {
        grant.keep(isEmpty(response) ? 0 : response.getSerializedSize(), response.getRecordsCount());
    }

    private ReadResponse readSlice(
            GroupId group,
            PartitionReplica replica,
            ReadRequest request,
            long offset,
            ReadMemory memory,
            int bytesMax) {
        // Taken before the read: records below it are committed, or were removed before it rose.
        Isolation isolation = Isolation.of(request.getUncommitted());
        long end = isolation.end(replica);
        long until = request.hasUntilOffset() ? Math.min(end, request.getUntilOffset()) : end;

        int recordsMax = request.getRecordsMax() <= 0 ? RECORDS_DEFAULT : request.getRecordsMax();
        ReadResponse.Builder response = ReadResponse.newBuilder();
        long next;
        if (request.getSubjectsCount() > 0) {
            RecordConversion.Decoded found =
                    matching(replica, selection(group, request.getSubjectsList()), offset, until, recordsMax, bytesMax);
            response.addAllRecords(found.records());
            metrics.read(
                    group.topicId(),
                    found.records().stream()
                            .mapToInt(record -> record.getSerializedSize())
                            .sum());
            next = found.nextOffset();
        } else if (request.getFormat() == ReadFormat.READ_FORMAT_BATCHES) {
            LogSlice slice = batches.read(replica, offset, until, bytesMax, memory);
            response.setBatches(UnsafeByteOperations.unsafeWrap(slice.bytes()));
            for (BatchEntry entry : slice.batches()) {
                response.addBatchAppendTimesMs(entry.appendMs());
            }
            next = slice.nextOffset();
        } else {
            LogSlice slice = replica.log().read(offset, until, bytesMax, memory);
            RecordConversion.Decoded decoded =
                    RecordConversion.decode(slice, group.partition(), offset, until, recordsMax, bytesMax);
            response.addAllRecords(decoded.records());
            next = decoded.nextOffset();
            metrics.read(group.topicId(), slice.bytes().remaining());
        }
        long highWatermark = isolation.end(replica);
        ByteString token = request.getConsistency().hasSessionToken()
                ? request.getConsistency().getSessionToken()
                : ByteString.EMPTY;
        return response.setNextOffset(next)
                .setHighWatermark(highWatermark)
                .setLogStartOffset(replica.log().firstOffset())
                .setHeader(headers.header()
                        .setTerm(replica.group().term())
                        .setSessionToken(Headers.token(token, group, next)))
                .build();
    }

    /** The index of subjects has only local records. In the tier, a read scans what one download has brought. */
    private static RecordConversion.Decoded matching(
            PartitionReplica replica,
            SubjectSelection selection,
            long offset,
            long until,
            int recordsMax,
            int bytesMax) {
        boolean isOffloaded = replica.log().isOffloaded(offset);
        long end = isOffloaded ? Math.min(until, replica.tier().records().download(offset)) : until;
        RecordConversion.Decoded found = RecordConversion.collect(
                receiver -> replica.subjects().read(selection, offset, end, receiver),
                replica.group().group().partition(),
                recordsMax,
                bytesMax);
        return !isOffloaded && replica.log().isOffloaded(offset) // the index may have lost records during the read
                ? matching(replica, selection, offset, until, recordsMax, bytesMax)
                : found;
    }
}
