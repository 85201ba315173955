package io.holdfast.consensus.proposal;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Batches that wait for their Raft entry, in the order of arrival. Two byte budgets, one per partition and one per node, limit the batches
 * that wait or are in flight. Any thread may offer a batch. Only the {@link EntryBatcher} takes batches, under its lock.
 */
final class AppendQueue {
    private static final Duration RETRY_AFTER = Duration.ofMillis(20);
    private static final int SMALL_BYTES = 1 << 20;

    private final MemoryShare partitionBudget;
    private final MemoryShare nodeBudget;
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private long bytesWaiting;

    /**
     * A batch whose caller has not been answered.
     *
     * @param entryBytes what it needs in an entry, with the batches that must be in the same one. For those, 0
     */
    record Pending(BatchAppend append, int bytes, int entryBytes, CompletableFuture<AppendResult> result) {}

    AppendQueue(MemoryShare partitionBudget, MemoryShare nodeBudget) {
        this.partitionBudget = partitionBudget;
        this.nodeBudget = nodeBudget;
    }

    /**
     * Adds a batch, or the parts of one, which go into the same entry. Refuses them at once if a budget is exhausted, unless a gateway has
     * admitted them.
     */
    CompletableFuture<AppendResult> offer(List<BatchAppend> parts) {
        int bytes = BatchAppend.bytes(parts);
        if (parts.get(0).terms().isAdmitted()) {
            partitionBudget.take(bytes);
            nodeBudget.take(bytes);
            return add(parts, bytes);
        }
        if (!partitionBudget.tryTake(bytes)) {
            return refuse("the partition has too many bytes in flight: slow down and send it again");
        }
        if (bytes <= SMALL_BYTES && nodeBudget.used() + bytes <= nodeBudget.bytesMax()) {
            // One large batch can fill what the share is guaranteed. A small one is in the heap already.
            nodeBudget.take(bytes);
        } else if (!nodeBudget.tryTake(bytes)) {
            partitionBudget.release(bytes);
            return refuse("the node has too many bytes in flight: slow down and send it again");
        }
        return add(parts, bytes);
    }

    private synchronized CompletableFuture<AppendResult> add(List<BatchAppend> parts, int bytes) {
        int entryBytes = bytes;
        for (BatchAppend part : parts) {
            entryBytes += part.headerBytes();
        }
        bytesWaiting += bytes;
        CompletableFuture<AppendResult> all = add(parts.get(0), entryBytes);
        for (int i = 1; i < parts.size(); i++) {
            all = all.thenCombine(add(parts.get(i), 0), AppendResult::then);
        }
        return all;
    }

    private CompletableFuture<AppendResult> add(BatchAppend part, int entryBytes) {
        Pending pending = new Pending(part, part.bytes().remaining(), entryBytes, new CompletableFuture<>());
        waiting.add(pending);
        return pending.result;
    }

    private static CompletableFuture<AppendResult> refuse(String message) {
        return CompletableFuture.failedFuture(Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, message, RETRY_AFTER));
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    synchronized int batchesWaiting() {
        return waiting.size();
    }

    synchronized long bytesWaiting() {
        return bytesWaiting;
    }

    /** Size in bytes of the batches that wait or are in flight. */
    long bytes() {
        return partitionBudget.used();
    }

    /** Whether a batch waits and the first one needs at most this many bytes in an entry. */
    synchronized boolean fits(int bytesMax) {
        return !waiting.isEmpty() && waiting.element().entryBytes() <= bytesMax;
    }

    /** Takes batches up to this size; at least one if any waits. */
    synchronized List<Pending> take(int bytesMax) {
        List<Pending> taken = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty()
                && (taken.isEmpty()
                        || waiting.element().entryBytes() == 0
                        || bytes + waiting.element().entryBytes() <= bytesMax)) {
            Pending next = waiting.remove();
            taken.add(next);
            bytes += next.entryBytes();
            bytesWaiting -= next.bytes;
        }
        return taken;
    }

    /** Answers the callers of batches that were taken. */
    void complete(List<Pending> taken, @Nullable PartitionReply reply, @Nullable Throwable failure) {
        for (int i = 0; i < taken.size(); i++) {
            Pending one = taken.get(i);
            partitionBudget.release(one.bytes);
            nodeBudget.release(one.bytes);
            if (reply == null) {
                one.result.completeExceptionally(
                        failure == null ? new IllegalStateException("the reply is missing") : failure);
            } else if (reply.getBatchesCount() != taken.size()) {
                one.result.completeExceptionally(new Refusal(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                        "try again: the replica was replaced meanwhile",
                        RETRY_AFTER,
                        Map.of()));
            } else {
                BatchReplies.complete(one.append, one.result, reply, reply.getBatches(i));
            }
        }
    }
}
