package io.holdfast.node.transaction;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.node.task.FutureSequencer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds a producer's writes until the stamp of their transaction is known, and then begins them in order: a batch that overtook an earlier
 * one would be refused for its sequence. Writes that overlap share one stamp. Nothing is kept of a writer without writes in flight. Any
 * thread.
 *
 * @param <W> identifies a writer
 */
final class StampedWrites<W> {
    private final Map<W, Lane> lanes = new HashMap<>();

    private static final class Lane {
        final CompletableFuture<TransactionStamp> stamp = new CompletableFuture<>();
        final FutureSequencer writes = new FutureSequencer(Runnable::run);
        /** Guarded by the lock of the outer object, which is never held during a write. */
        int inFlight;

        Lane() {
            writes.add(() -> stamp);
        }
    }

    /** @param stamp called only if the writer has no write in flight. If it fails, all writes that wait for it fail */
    <T> CompletableFuture<T> run(
            W writer,
            Supplier<CompletableFuture<TransactionStamp>> stamp,
            Function<TransactionStamp, CompletableFuture<T>> write) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        Lane lane;
        boolean isFirst;
        synchronized (this) {
            lane = lanes.computeIfAbsent(writer, unknown -> new Lane());
            isFirst = lane.inFlight++ == 0;
        }
        CompletableFuture<T> result = turn.thenCompose(ok -> lane.stamp)
                .thenCompose(write)
                .whenComplete((value, failure) -> leave(writer, lane));
        lane.writes.add(() -> {
            turn.complete(null);
            return turn;
        });
        if (isFirst) {
            FutureFailures.caught(stamp).whenComplete((known, failure) -> {
                if (failure == null) {
                    lane.stamp.complete(known);
                } else {
                    close(writer, lane);
                    lane.stamp.completeExceptionally(failure);
                }
            });
        }
        return result;
    }

    private synchronized void leave(W writer, Lane lane) {
        if (--lane.inFlight == 0) {
            close(writer, lane);
        }
    }

    private synchronized void close(W writer, Lane lane) {
        lanes.remove(writer, lane);
    }
}
