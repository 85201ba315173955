package io.holdfast.protocols.mqtt.retained;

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
import java.util.function.Function;

/**
 * Sends the changes of all clients of this node to MQTT's retained messages, in their order. One batch is in flight while the next one fills.
 * In memory only; any thread.
 */
final class ChangeSender {
    /** How long a change is repeated. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final int CHANGES_MAX = 1_000;
    /** The objects of a waiting change, roughly. */
    private static final int CHANGE_BYTES = 256;

    private final Function<List<RetainChange>, CompletableFuture<List<RetainResult>>> shard;
    private final Executor executor;
    private final Timer timer;
    private final int batchBytesMax;
    private final long bytesMax;
    private final MemoryShare share;

    /** Guarded by this object, like all that follows. The batch in flight is not in it. */
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private long bytes;
    private boolean isSending;

    private record Waiting(RetainChange change, long sinceNanos, CompletableFuture<RetainResult> result) {
        int bytes() {
            return CHANGE_BYTES + change.getSerializedSize();
        }
    }

    /**
     * @param shard makes one attempt
     * @param batchBytesMax a single change can be larger
     * @param bytesMax of all changes without a result
     */
    ChangeSender(
            Function<List<RetainChange>, CompletableFuture<List<RetainResult>>> shard,
            Executor executor,
            Timer timer,
            int batchBytesMax,
            long bytesMax,
            MemoryShare share) {
        this.shard = shard;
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
            waiting.add(one);
            if (isSending) {
                return one.result;
            }
            isSending = true;
        }
        executor.execute(this::next);
        return one.result;
    }

    /** After a failure, the next attempt takes a new batch, because each change has its own deadline. */
    private void next() {
        Retry.every(RETRY_AFTER, timer).run(this::sendBatch, failure -> true);
    }

    private CompletableFuture<List<RetainResult>> sendBatch() {
        List<Waiting> batch = takeBatch();
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        // The result comes on the thread that applies entries.
        return CompletableFuture.completedFuture(
                        batch.stream().map(Waiting::change).toList())
                .thenCompose(shard)
                .whenCompleteAsync(
                        (results, failure) -> {
                            if (failure == null) {
                                answered(batch, results);
                            } else {
                                failed(batch, Errors.refusal(failure));
                            }
                        },
                        executor);
    }

    private synchronized List<Waiting> takeBatch() {
        List<Waiting> batch = new ArrayList<>();
        long room = batchBytesMax;
        while (!waiting.isEmpty()
                && batch.size() < CHANGES_MAX
                && (batch.isEmpty() || roomFor(waiting.element()) <= room)) {
            room -= roomFor(waiting.element());
            batch.add(waiting.remove());
        }
        isSending = !batch.isEmpty();
        return batch;
    }

    /** The leader adds a row of any size to a withdrawal. */
    private int roomFor(Waiting one) {
        return one.change.hasWithdraws() ? batchBytesMax : one.bytes();
    }

    private void answered(List<Waiting> batch, List<RetainResult> results) {
        release(batch);
        next();
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).result.complete(results.get(i));
        }
    }

    private void failed(List<Waiting> batch, Refusal why) {
        boolean isFinal = why.reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST;
        List<Waiting> ended = isFinal ? batch : putBackAndTakeOld(batch);
        release(ended);
        ended.forEach(one -> one.result.completeExceptionally(isFinal ? why : why.withUnknownOutcome()));
    }

    private synchronized List<Waiting> putBackAndTakeOld(List<Waiting> batch) {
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
