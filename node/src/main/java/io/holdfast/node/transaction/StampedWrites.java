package io.holdfast.node.transaction;

import io.holdfast.internal.v1.TransactionStamp;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds the writes of a writer until their stamp is known, and then begins them in order: a batch that overtook an earlier one would be
 * refused for its sequence. Writes that overlap share one stamp. Nothing is kept of a writer without writes in flight. Any thread.
 *
 * @param <W> identifies a writer
 */
final class StampedWrites<W> {
    private final Map<W, Lane> lanes = new HashMap<>();

    /** Guarded by the lock of the outer object, which is never held during a write. */
    private static final class Lane {
        final CompletableFuture<TransactionStamp> stamp = new CompletableFuture<>();
        final Queue<Runnable> waiting = new ArrayDeque<>();
        int inFlight;
        boolean isDraining;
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
        boolean drains;
        synchronized (this) {
            lane.waiting.add(() -> turn.complete(null));
            drains = !lane.isDraining;
            lane.isDraining = true;
        }
        if (isFirst) {
            CompletableFuture.completedFuture(null)
                    .thenCompose(ok -> stamp.get())
                    .whenComplete((known, failure) -> {
                        if (failure == null) {
                            lane.stamp.complete(known);
                        } else {
                            close(writer, lane);
                            lane.stamp.completeExceptionally(failure);
                        }
                    });
        }
        if (drains) {
            lane.stamp.whenComplete((known, failure) -> drain(lane));
        }
        return result;
    }

    private void drain(Lane lane) {
        while (true) {
            Runnable next;
            synchronized (this) {
                next = lane.waiting.poll();
                if (next == null) {
                    lane.isDraining = false;
                    return;
                }
            }
            next.run();
        }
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
