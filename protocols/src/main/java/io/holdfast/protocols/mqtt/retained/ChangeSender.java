package io.holdfast.protocols.mqtt.retained;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends the changes of all clients of this node to MQTT's retained messages. Each shard gets its changes in their order, and has one batch
 * in flight while the next one fills. In memory only; any thread.
 */
final class ChangeSender {
    /** How long a change is repeated. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final int CHANGES_MAX = 1_000;
    /** The objects of a waiting change, roughly. */
    private static final int CHANGE_BYTES = 256;

    private final Shards shards;
    private final Executor executor;
    private final Timer timer;
    private final int batchBytesMax;
    private final long bytesMax;
    private final MemoryShare share;

    /** By shard. Until the number of shards is known, the first queue takes all changes. Guarded by this object, like all that follows. */
    private final List<ShardQueue> queues = new ArrayList<>(List.of(new ShardQueue(0)));

    private long bytes;

    interface Shards {
        /** Creates the shards if they do not exist. */
        CompletableFuture<Integer> count();

        /** One attempt. Call it only when the shard's attempt before has its result. */
        CompletableFuture<List<RetainResult>> write(int shard, List<RetainChange> changes);
    }

    private static final class ShardQueue {
        final int shard;
        /** The batch in flight is not in it. */
        final Deque<Waiting> waiting = new ArrayDeque<>();

        boolean isSending;

        ShardQueue(int shard) {
            this.shard = shard;
        }
    }

    private record Waiting(RetainChange change, long sinceNanos, CompletableFuture<RetainResult> result) {
        int bytes() {
            return CHANGE_BYTES + change.getSerializedSize();
        }
    }

    /**
     * @param batchBytesMax a single change can be larger
     * @param bytesMax of all changes without a result
     */
    ChangeSender(Shards shards, Executor executor, Timer timer, int batchBytesMax, long bytesMax, MemoryShare share) {
        this.shards = shards;
        this.executor = executor;
        this.timer = timer;
        this.batchBytesMax = batchBytesMax;
        this.bytesMax = bytesMax;
        this.share = share;
    }

    /** Fails with a refusal. */
    CompletableFuture<RetainResult> send(RetainChange change) {
        Waiting one = new Waiting(change, timer.nanoTime(), new CompletableFuture<>());
        synchronized (this) {
            if (bytes >= bytesMax) {
                return CompletableFuture.failedFuture(Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "publish more slowly: the node has " + bytes + " bytes of messages that are not retained yet",
                        RETRY_AFTER));
            }
            bytes += one.bytes();
            share.take(one.bytes());
            enqueue(one);
        }
        return one.result;
    }

    private void enqueue(Waiting one) {
        ShardQueue queue = queues.get(RetainedShards.shardOf(one.change.getSubject(), queues.size()));
        queue.waiting.add(one);
        if (!queue.isSending) {
            queue.isSending = true;
            executor.execute(() -> next(queue));
        }
    }

    /** After a failure, the next attempt takes a new batch, because each change has its own deadline. */
    private void next(ShardQueue queue) {
        Retry.every(RETRY_AFTER, timer).run(() -> sendBatch(queue), failure -> true);
    }

    private CompletableFuture<List<RetainResult>> sendBatch(ShardQueue queue) {
        List<Waiting> batch = takeBatch(queue);
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        // The result comes on the thread that applies entries.
        return FutureFailures.caught(shards::count)
                .thenCompose(count -> spread(batch, count)
                        ? CompletableFuture.completedFuture(List.<RetainResult>of())
                        : shards.write(
                                queue.shard, batch.stream().map(Waiting::change).toList()))
                .whenCompleteAsync(
                        (results, failure) -> {
                            if (failure == null) {
                                answered(queue, batch, results);
                            } else {
                                failed(queue, batch, Errors.refusal(failure));
                            }
                        },
                        executor);
    }

    /** If there are more shards than queues, empties the first batch and the first queue into the right queues, and returns true. */
    private synchronized boolean spread(List<Waiting> batch, int shardCount) {
        if (queues.size() >= shardCount) {
            return false;
        }
        while (queues.size() < shardCount) {
            queues.add(new ShardQueue(queues.size()));
        }
        batch.addAll(queues.get(0).waiting);
        queues.get(0).waiting.clear();
        batch.forEach(this::enqueue);
        batch.clear();
        return true;
    }

    private synchronized List<Waiting> takeBatch(ShardQueue queue) {
        Deque<Waiting> waiting = queue.waiting;
        List<Waiting> batch = new ArrayList<>();
        long room = batchBytesMax;
        while (!waiting.isEmpty()
                && batch.size() < CHANGES_MAX
                && (batch.isEmpty() || roomFor(waiting.element()) <= room)) {
            room -= roomFor(waiting.element());
            batch.add(waiting.remove());
        }
        queue.isSending = !batch.isEmpty();
        return batch;
    }

    /** The leader adds a row of any size to a withdrawal. */
    private int roomFor(Waiting one) {
        return one.change.hasWithdraws() ? batchBytesMax : one.bytes();
    }

    private void answered(ShardQueue queue, List<Waiting> batch, List<RetainResult> results) {
        release(batch);
        next(queue);
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).result.complete(results.get(i));
        }
    }

    private void failed(ShardQueue queue, List<Waiting> batch, Refusal why) {
        boolean isFinal = why.reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST;
        List<Waiting> ended = isFinal ? batch : putBackAndTakeOld(queue.waiting, batch);
        release(ended);
        ended.forEach(one -> one.result.completeExceptionally(isFinal ? why : why.withUnknownOutcome()));
    }

    private synchronized List<Waiting> putBackAndTakeOld(Deque<Waiting> waiting, List<Waiting> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            waiting.addFirst(batch.get(i));
        }
        List<Waiting> old = new ArrayList<>();
        while (!waiting.isEmpty() && timer.nanoTime() - waiting.element().sinceNanos >= PATIENCE.toNanos()) {
            old.add(waiting.remove());
        }
        return old;
    }

    private synchronized void release(List<Waiting> ended) {
        long released = ended.stream().mapToLong(Waiting::bytes).sum();
        bytes -= released;
        share.release(released);
    }
}
