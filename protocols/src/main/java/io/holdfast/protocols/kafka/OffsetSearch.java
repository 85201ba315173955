package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.timestamp.ReplicaTimestamps;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Start;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Finds offsets in a partition that this node serves, for one Kafka request of a caller who may see its topic. Each result includes all
 * committed records. Any thread.
 */
public final class OffsetSearch {
    static final Start LATEST = Start.newBuilder().setLatest(true).build();

    /** Less than the 30 s for which Kafka's clients wait. They repeat a search that takes longer. */
    private static final Duration TIME_MAX = Duration.ofSeconds(25);

    /** The other partitions of the request and the later requests of the connection wait too. A repeated search finds the download. */
    private static final Duration DOWNLOAD_WAIT = Duration.ofSeconds(2);

    private final RequestContext context;
    private final TopicView topic;
    private final PartitionReplica replica;
    private final Function<Start, CompletableFuture<Long>> lookup;
    private final Executor searches;

    /** @param lookup also confirms that the replica has all committed records */
    OffsetSearch(
            RequestContext context,
            TopicView topic,
            PartitionReplica replica,
            Function<Start, CompletableFuture<Long>> lookup,
            Executor searches) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.lookup = lookup;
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

    /** See {@link ServedPartition#recordsEnd}. */
    public long recordsEnd(long before) {
        return replica.log().recordsEnd(before);
    }

    /** The first record to which its producer gave this time or a later one. */
    public CompletableFuture<TimedOffset> firstFrom(long timeMs) {
        return run(
                end -> RecordTimes.firstFrom(replica.log(), replica.component(ReplicaTimestamps.class), end, timeMs));
    }

    /** The first record with the largest time. */
    public CompletableFuture<TimedOffset> newest() {
        return run(end -> RecordTimes.newest(replica.log(), replica.component(ReplicaTimestamps.class), end));
    }

    private CompletableFuture<TimedOffset> run(Function<Long, RecordTimes> searchUntil) {
        RequestContext limited = context.withDeadline(TIME_MAX);
        return end().thenCompose(end -> {
            CompletableFuture<TimedOffset> result = new CompletableFuture<>();
            proceed(searchUntil.apply(end), limited, result);
            return result;
        });
    }

    /** Searches take turns, so that a long one does not hold back the others. */
    private void proceed(RecordTimes search, RequestContext limited, CompletableFuture<TimedOffset> result) {
        searches.execute(() -> {
            try {
                checkWanted(limited);
                TimedOffset found = search.step();
                if (found == null) {
                    proceed(search, limited, result);
                } else {
                    result.complete(found);
                }
            } catch (RuntimeException e) {
                CompletableFuture<Void> download = Refusal.awaited(e);
                if (download == null) {
                    result.completeExceptionally(e);
                } else {
                    download.orTimeout(DOWNLOAD_WAIT.toNanos(), TimeUnit.NANOSECONDS)
                            .whenComplete((ok, late) -> {
                                if (late == null) {
                                    proceed(search, limited, result);
                                } else {
                                    result.completeExceptionally(e);
                                }
                            });
                }
            }
        });
    }

    private static void checkWanted(RequestContext search) {
        if (search.isCancelled() || System.nanoTime() - search.callerDeadlineNanos() > 0) {
            throw Refusal.of(ErrorReason.ERROR_REASON_DEADLINE_EXPIRED, "try again: the search took too long");
        }
    }
}
