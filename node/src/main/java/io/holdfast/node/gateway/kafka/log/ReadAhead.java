package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.v1.ReadResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records that were read before a consumer has asked for them. Kafka's consumers send the next fetch only after they have decoded the last
 * response, so the node reads meanwhile. It keeps few reads, and each for a second. Any thread.
 */
final class ReadAhead {
    private static final long KEEP_MS = 1000;

    private final int readsMax;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Map<Place, Read> reads = new HashMap<>();

    /** @param group differs between a topic and a later one with its name */
    record Place(GroupId group, long offset) {}

    private record Read(int bytesMax, CompletableFuture<ReadResponse> result, Future<?> expiry) {}

    ReadAhead(int readsMax, Executor executor, ScheduledExecutorService timer) {
        this.readsMax = readsMax;
        this.executor = executor;
        this.timer = timer;
    }

    /** Starts a read on the executor, unless too many are kept. */
    synchronized void start(Place place, int bytesMax, Supplier<CompletableFuture<ReadResponse>> read) {
        if (reads.size() < readsMax && !reads.containsKey(place)) {
            CompletableFuture<ReadResponse> result =
                    CompletableFuture.supplyAsync(read, executor).thenCompose(found -> found);
            Runnable forget = () -> remove(place);
            Future<?> expiry = timer.schedule(forget, KEEP_MS, TimeUnit.MILLISECONDS);
            reads.put(place, new Read(bytesMax, result, expiry));
        }
    }

    /** Returns what was read ahead if it has at most this size. Otherwise, and if that read has failed, it reads now. */
    CompletableFuture<ReadResponse> takeOr(Place place, int bytesMax, Supplier<CompletableFuture<ReadResponse>> read) {
        Read ahead = remove(place);
        return ahead == null || ahead.bytesMax > bytesMax
                ? read.get()
                : ahead.result.exceptionallyCompose(failure -> read.get());
    }

    private synchronized @Nullable Read remove(Place place) {
        Read read = reads.remove(place);
        if (read != null) {
            read.expiry.cancel(false);
        }
        return read;
    }
}
