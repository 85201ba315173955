package io.holdfast.node.gateway;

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
 * Records that were read before a consumer has asked for them. Consumers such as Kafka's send the next fetch only after they have decoded the last
 * response, so the node reads meanwhile. It keeps few reads, and each for a second. Any thread.
 */
final class ReadAhead {
    private static final long KEEP_MS = 1000;

    private final int readsMax;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Map<Position, Read> reads = new HashMap<>();

    /** @param group differs between a topic and a later one with its name */
    record Position(GroupId group, long offset) {}

    private record Read(int bytesMax, CompletableFuture<ReadResponse> result, Future<?> expiry) {}

    ReadAhead(int readsMax, Executor executor, ScheduledExecutorService timer) {
        this.readsMax = readsMax;
        this.executor = executor;
        this.timer = timer;
    }

    /** Starts a read on the executor, unless too many are kept. */
    synchronized void start(Position position, int bytesMax, Supplier<CompletableFuture<ReadResponse>> read) {
        if (reads.size() < readsMax && !reads.containsKey(position)) {
            CompletableFuture<ReadResponse> result =
                    CompletableFuture.supplyAsync(read, executor).thenCompose(found -> found);
            Runnable forget = () -> remove(position);
            Future<?> expiry = timer.schedule(forget, KEEP_MS, TimeUnit.MILLISECONDS);
            reads.put(position, new Read(bytesMax, result, expiry));
        }
    }

    /** Returns what was read ahead if it has at most this size. Otherwise, and if that read has failed, it reads now. */
    CompletableFuture<ReadResponse> takeOr(
            Position position, int bytesMax, Supplier<CompletableFuture<ReadResponse>> read) {
        Read ahead = remove(position);
        return ahead == null || ahead.bytesMax > bytesMax
                ? read.get()
                : ahead.result.exceptionallyCompose(failure -> read.get());
    }

    private synchronized @Nullable Read remove(Position position) {
        Read read = reads.remove(position);
        if (read != null) {
            read.expiry.cancel(false);
        }
        return read;
    }
}
