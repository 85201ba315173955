package io.holdfast.node.log.follow;

import io.holdfast.consensus.Timer;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Waits for the next record of a partition once, however many subscribers of this node are at its end. Any thread. */
public final class PartitionEnds {
    private static final long AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final HomeReads reads;
    private final Executor executor;
    private final Timer timer;
    /** Each entry has one wait in progress. Guarded by this object. */
    private final Map<End, Set<CompletableFuture<Void>>> waiting = new HashMap<>();

    private record End(TopicPartition partition, long offset) {}

    public PartitionEnds(HomeReads reads, Executor executor, Timer timer) {
        this.reads = reads;
        this.executor = executor;
        this.timer = timer;
    }

    /** Completes when the record at the offset can be read, or a read would fail. Cancel it to stop waiting. */
    public CompletableFuture<Void> readable(TopicPartition partition, long offset) {
        End end = new End(partition, offset);
        CompletableFuture<Void> readable = new CompletableFuture<>();
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(end);
            waiting.computeIfAbsent(end, first -> new HashSet<>()).add(readable);
        }
        readable.whenComplete((ok, cancelled) -> {
            if (cancelled != null) {
                forget(end, readable);
            }
        });
        if (isFirst) {
            await(end);
        }
        return readable;
    }

    private synchronized void forget(End end, CompletableFuture<Void> readable) {
        Set<CompletableFuture<Void>> all = waiting.get(end);
        if (all != null) {
            all.remove(readable);
        }
    }

    private void await(End end) {
        reads.await(end.partition, end.offset)
                .whenCompleteAsync(
                        (hasCome, failure) -> {
                            if (failure != null) {
                                timer.schedule(() -> wake(end), AFTER_FAILURE_NANOS);
                            } else if (hasCome) {
                                wake(end);
                            } else if (!removeIfUnused(end)) {
                                await(end);
                            }
                        },
                        executor);
    }

    private synchronized boolean removeIfUnused(End end) {
        return waiting.remove(end, Set.of());
    }

    private void wake(End end) {
        Set<CompletableFuture<Void>> all;
        synchronized (this) {
            all = waiting.remove(end);
        }
        if (all != null) {
            all.forEach(readable -> readable.complete(null));
        }
    }
}
