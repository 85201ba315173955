package io.holdfast.protocols.kafka;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.response.MemoryGrant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records that were read before a consumer has asked for them. Consumers such as Kafka's send the next fetch only after they have decoded the last
 * response, so the node reads meanwhile. It keeps few reads, and each for a second. Any thread.
 */
final class FetchReadAhead {
    private static final long KEEP_MS = 1000;

    private final int readsMax;
    private final ResponseBuffers buffers;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Map<Position, Read> reads = new HashMap<>();

    /** @param group differs between a topic and a later one with its name */
    record Position(GroupId group, long offset) {}

    private record Read(
            int bytesMax, CompletableFuture<StoredBatches> result, ResponseMemory memory, Future<?> expiry) {
        void discard() {
            result.whenComplete((found, failure) -> memory.close());
        }
    }

    FetchReadAhead(int readsMax, ResponseBuffers buffers, Executor executor, ScheduledExecutorService timer) {
        this.readsMax = readsMax;
        this.buffers = buffers;
        this.executor = executor;
        this.timer = timer;
    }

    /** Starts a read on the executor, unless too many are kept. */
    synchronized void start(Position position, int bytesMax, Function<ResponseMemory, StoredBatches> read) {
        if (reads.size() < readsMax && !reads.containsKey(position)) {
            ResponseMemory memory = new ResponseMemory(buffers, MemoryGrant.upTo(bytesMax), false);
            CompletableFuture<StoredBatches> result = CompletableFuture.supplyAsync(() -> read.apply(memory), executor);
            Future<?> expiry = timer.schedule(() -> forget(position), KEEP_MS, TimeUnit.MILLISECONDS);
            reads.put(position, new Read(bytesMax, result, memory, expiry));
        }
    }

    private void forget(Position position) {
        Read ahead = remove(position);
        if (ahead != null) {
            ahead.discard();
        }
    }

    /**
     * Returns what was read ahead if it has at most this size. Otherwise, and if that read has failed, it reads now.
     *
     * @param memory takes over the buffers of what was read ahead
     */
    CompletableFuture<StoredBatches> takeOr(
            Position position, int bytesMax, ResponseMemory memory, Supplier<CompletableFuture<StoredBatches>> read) {
        Read ahead = remove(position);
        if (ahead == null) {
            return read.get();
        }
        if (ahead.bytesMax > bytesMax) {
            ahead.discard();
            return read.get();
        }
        return ahead.result
                .whenComplete((found, failure) -> memory.adopt(ahead.memory))
                .exceptionallyCompose(failure -> read.get());
    }

    private synchronized @Nullable Read remove(Position position) {
        Read read = reads.remove(position);
        if (read != null) {
            read.expiry.cancel(false);
        }
        return read;
    }
}
