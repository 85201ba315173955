package io.holdfast.node.gateway;

import com.google.common.primitives.Longs;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.log.Isolation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Start;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Finds offsets in a partition that this node leads, for one request of a caller who may see its topic. Each result includes all committed
 * records. Any thread.
 */
public final class OffsetSearch {
    static final Start LATEST = Start.newBuilder().setLatest(true).build();

    /** How much one request may read and decode to find records by their time. Its searches get equal shares. */
    private static final int BYTES_MAX = 64 << 20;
    /** Includes the wait for other searches. Clients repeat a search that takes longer. */
    private static final Duration TIME_MAX = Duration.ofSeconds(10);

    private final RequestContext context;
    private final TopicView topic;
    private final PartitionReplica replica;
    private final Function<Start, CompletableFuture<Long>> lookup;
    private final boolean uncommitted;
    private final Executor searches;

    /** @param lookup also confirms that the replica has all committed records */
    OffsetSearch(
            RequestContext context,
            TopicView topic,
            PartitionReplica replica,
            Function<Start, CompletableFuture<Long>> lookup,
            boolean uncommitted,
            Executor searches) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.lookup = lookup;
        this.uncommitted = uncommitted;
        this.searches = searches;
    }

    public TopicView topic() {
        return topic;
    }

    /** The first offset that is not deleted. */
    public CompletableFuture<Long> start() {
        return lookup.apply(Start.newBuilder().setEarliest(true).build());
    }

    /** The stable offset, or the high watermark if the search includes open transactions. */
    public CompletableFuture<Long> end() {
        return lookup.apply(LATEST);
    }

    /** See {@link LedPartition#recordsEnd}. */
    public long recordsEnd(long before) {
        return replica.log().recordsEnd(before);
    }

    /**
     * The first record to which its producer gave this time or a later one. If the search reaches its limit, the result is the first offset
     * that it has not examined.
     *
     * @param searchCount how many searches by time the request has
     */
    public CompletableFuture<TimedOffset> firstFrom(long timeMs, int searchCount) {
        RecordTimes times = times(searchCount);
        long validMs = Longs.constrainToRange(timeMs, 0, Timestamps.toMillis(Timestamps.MAX_VALUE));
        return lookup.apply(Start.newBuilder()
                        .setTime(Timestamps.fromMillis(validMs))
                        .build())
                .thenApplyAsync(
                        from -> times.firstFrom(
                                timeMs, from, Isolation.of(uncommitted).end(replica)),
                        searches);
    }

    /**
     * Of the records at the end of the log, the first one with the largest time.
     *
     * @param searchCount how many searches by time the request has
     */
    public CompletableFuture<TimedOffset> newest(int searchCount) {
        RecordTimes times = times(searchCount);
        return end().thenApplyAsync(end -> times.newest(replica.log()::offsetKeeping, end), searches);
    }

    private RecordTimes times(int searchCount) {
        RequestContext search = context.withDeadline(TIME_MAX);
        return new RecordTimes(
                replica.log(), Math.max(1, BYTES_MAX / Math.max(1, searchCount)), () -> checkWanted(search));
    }

    private static void checkWanted(RequestContext search) {
        if (search.isCancelled() || System.nanoTime() - search.callerDeadlineNanos() > 0) {
            throw Refusal.of(ErrorReason.ERROR_REASON_DEADLINE_EXPIRED, "try again: the search took too long");
        }
    }
}
