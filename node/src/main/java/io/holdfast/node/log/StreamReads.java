package io.holdfast.node.log;

import com.google.common.primitives.UnsignedInts;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.util.Durations;
import io.grpc.Channel;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.consensus.subject.FoundRecord;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.StreamConfig;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Answers FindRecords, from the local replica if there is one. Any thread; one task of the pool reads the disk. */
public final class StreamReads {
    private static final int RECORDS_DEFAULT = 1_000;
    private static final int SLICE_BYTES = 256 << 10;

    /** One read of the log serves records that are at most so many offsets apart. */
    private static final int GAP_MAX = 16;

    private static final long WAIT_MS_MAX = 3_600_000;
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeContext node;
    private final Reads reads;
    private final LargeRecords large;
    private final IntactReplicas intact;

    public StreamReads(NodeContext node, Reads reads) {
        this.node = node;
        this.reads = reads;
        this.large = new LargeRecords(node);
        this.intact = new IntactReplicas(node);
    }

    /** @throws Refusal if the topic is no stream */
    public static GroupId partitionOf(TopicRow topic) {
        if (!topic.getConfig().hasStream()) {
            throw Refusal.invalid("use a topic that was created as a stream: '" + topic.getName() + "' is none");
        }
        return MetadataImage.group(topic, 0);
    }

    public CompletableFuture<FindRecordsResponse> find(RequestContext context, FindRecordsRequest request) {
        TopicRow topic = node.state().topic(request.getTopic(), request.getTopicId());
        GroupId group = partitionOf(topic);
        Search search = new Search(context, request, topic, group);
        if (request.getReaderId() != 0) {
            context.client().consumers().read(topic.getName());
        }
        Function<Channel, ListenableFuture<FindRecordsResponse>> remote =
                to -> RemoteReads.find(context, to, request, search.bytesMax);
        CompletableFuture<FindRecordsResponse> found = intact.onReplica(context, group, false, search::here, remote);
        return intact.orElsewhere(found, context, group, (to, consistency) -> remote.apply(to));
    }

    private final class Search {
        private final RequestContext context;
        private final FindRecordsRequest request;
        private final StreamConfig config;
        private final GroupId group;
        private final StreamFilter filter;
        private final int recordsMax;
        private final int bytesMax;
        private final boolean waits;
        private final long wakeNanos;

        Search(RequestContext context, FindRecordsRequest request, TopicRow topic, GroupId group) {
            this.context = context;
            this.request = request;
            this.group = group;
            config = topic.getConfig().getStream();
            filter =
                    new StreamFilter(SubjectNames.filters(request.getSubjectsList()), request.getLastPerSubjectUntil());
            recordsMax = request.hasRecordsMax()
                    ? UnsignedInts.min(request.getRecordsMax(), StreamSearch.STEP_RECORDS)
                    : RECORDS_DEFAULT;
            bytesMax = reads.bytesMax(
                    ReadRequest.newBuilder().setBytesMax(request.getBytesMax()).build());
            long waitNanos = TimeUnit.MILLISECONDS.toNanos(Bounds.millis("wait", request.getWait(), 0, WAIT_MS_MAX));
            waits = waitNanos > 0;
            wakeNanos = Math.min(System.nanoTime() + waitNanos, context.deadlineNanos() - EARLY_NANOS);
        }

        /** Readers that wait for new records do not keep the partition from hibernating. */
        CompletableFuture<FindRecordsResponse> here() {
            PartitionReplica replica = reads.replica(group);
            CompletableFuture<FindRecordsResponse> result = new CompletableFuture<>();
            if (!waits) {
                Reads.countUse(context, replica, ReadConsistency.getDefaultInstance());
            }
            return reads.linearizable(replica, replica.inlineBarrier(!waits), context.deadlineNanos(), Runnable::run)
                    .thenComposeAsync(
                            ok -> {
                                long from = Reads.offsetOf(replica, request.getStart(), Isolation.COMMITTED);
                                // A closed replica would count all records again for each page.
                                boolean isLong = request.getReaderId() != 0
                                        && replica.highWatermark() - from > StreamSearch.STEP_RECORDS;
                                follow(
                                        isLong ? replica.activate() : CompletableFuture.completedFuture(null),
                                        replica,
                                        from,
                                        result);
                                return result;
                            },
                            node.executor());
        }

        private void follow(
                CompletableFuture<?> ready,
                PartitionReplica replica,
                long from,
                CompletableFuture<FindRecordsResponse> result) {
            ready.thenCompose(ok -> context.withMemory(
                            bytesMax, grant -> CompletableFuture.completedFuture(page(replica, from, grant))))
                    .whenComplete((page, failure) -> {
                        if (failure != null
                                || page.getRecordsCount() > 0
                                || recordsMax == 0
                                || context.isCancelled()
                                || wakeNanos - System.nanoTime() <= 0) {
                            FutureFailures.completeOrFail(result, page, failure);
                        } else {
                            long next = page.getNextOffset();
                            CompletableFuture<Boolean> appended =
                                    reads.readable(replica, Isolation.COMMITTED, next, wakeNanos);
                            context.whenCancelledBefore(appended, () -> appended.complete(false));
                            follow(appended.thenRunAsync(() -> {}, node.executor()), replica, next, result);
                        }
                    });
        }

        private FindRecordsResponse page(PartitionReplica replica, long from, MemoryGrant grant) {
            reads.checkInUse(group, replica);
            RecordConversion.Decoded found = large.read(
                    group,
                    List.of(from, filter.hashCode()),
                    grant,
                    () -> read(replica, Math.max(from, firstUnexpired(replica)), Math.min(bytesMax, grant.bytes())),
                    RecordConversion.Decoded::records);
            FindRecordsResponse page = FindRecordsResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .addAllRecords(found.records())
                    .setNextOffset(found.nextOffset())
                    .setPending(
                            request.getReaderId() == 0
                                    ? 0
                                    : replica.stream().count(request.getReaderId(), filter, found.nextOffset()))
                    .build();
            node.metrics().read(group.topicId(), keep(grant, page));
            return page;
        }

        /** The leader removes expired records a moment later. */
        private long firstUnexpired(PartitionReplica replica) {
            long nowMs = replica.nowMs();
            return config.hasAgeMax() && replica.stream().dueMs() <= nowMs
                    ? replica.log().lowerBoundAt(nowMs - Durations.toMillis(config.getAgeMax()) + 1)
                    : 0;
        }

        /** Searches again if all records that it has found leave the stream before they are read. */
        private RecordConversion.Decoded read(PartitionReplica replica, long from, long bytes) {
            for (long next = from; ; ) {
                StreamSearch.Step step = request.getLast()
                        ? last(replica, next)
                        : replica.stream().findReadable(filter, next, Math.max(1, recordsMax));
                if (recordsMax == 0 || step.offsets().length == 0) {
                    return new RecordConversion.Decoded(
                            List.of(), step.offsets().length == 0 ? step.next() : step.offsets()[0]);
                }
                RecordConversion.Decoded found = RecordConversion.collect(
                        receiver -> {
                            readAll(replica, step.offsets(), receiver);
                            return step.next();
                        },
                        0,
                        recordsMax,
                        bytes);
                if (!found.records().isEmpty()) {
                    return found;
                }
                next = request.getLast() && !replica.stream().search(search -> search.has(step.offsets()[0]))
                        ? from
                        : step.next();
            }
        }

        private StreamSearch.Step last(PartitionReplica replica, long from) {
            long end = replica.stableOffset();
            long last = replica.stream().last(filter);
            return last < from
                    ? new StreamSearch.Step(new long[0], Math.max(from, end))
                    : new StreamSearch.Step(new long[] {last}, last + 1);
        }
    }

    /** Returns the bytes of the records. */
    static int keep(MemoryGrant grant, FindRecordsResponse page) {
        int bytes = page.getRecordsCount() == 0 ? 0 : page.getSerializedSize();
        grant.keep(bytes, page.getRecordsCount());
        return bytes;
    }

    private static void readAll(PartitionReplica replica, long[] offsets, Predicate<FoundRecord> receiver) {
        boolean[] wantsMore = {true};
        for (int first = 0, last = 0; first < offsets.length && wantsMore[0]; ) {
            last = Math.max(first, last);
            while (last + 1 < offsets.length && offsets[last + 1] - offsets[last] <= GAP_MAX) {
                last++;
            }
            LogSlice slice = slice(replica, offsets[first], offsets[last] + 1);
            long end = Math.max(offsets[first] + 1, slice.nextOffset());
            int from = first;
            while (first < offsets.length && offsets[first] < end) {
                first++;
            }
            int until = first;
            for (LogSlice.Part part : slice.parts()) {
                RecordBatch batch = new RecordBatch(part.bytes());
                long base = batch.baseOffset();
                batch.forEachStored(
                        part.entry().skippedRecords(),
                        delta -> wantsMore[0]
                                && base + delta >= part.entry().baseOffset()
                                && Arrays.binarySearch(offsets, from, until, base + delta) >= 0,
                        (delta, record) -> wantsMore[0] = receiver.test(
                                new FoundRecord(base + delta, part.entry().appendMs(), record)));
            }
        }
    }

    private static LogSlice slice(PartitionReplica replica, long from, long until) {
        try {
            return replica.log().read(from, until, SLICE_BYTES);
        } catch (Refusal e) {
            if (e.reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
                return LogSlice.empty(replica.log().localStart());
            }
            throw e;
        }
    }
}
