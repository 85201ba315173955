package io.holdfast.consensus.queue;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the batches for which the backlog of a group has no room, at the leader of a partition, in the order of their arrival. Batches in
 * flight count against the limits. Such a batch may also be in the backlog already, or may fail. So a batch that fits only without them
 * waits for their results. Any thread; the executor decides, because that may read from disk.
 */
public final class BacklogAdmission {
    private static final int WAITING_MAX = 100_000;
    private static final long WAITING_BYTES_MAX = 64 << 20;
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final BacklogSweeps sweeps;
    private final QueueResources resources;
    private final Deque<Waiting<?>> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long flyingRecords;
    private long flyingValueBytes;
    private boolean isDeciding;

    /** A group that {@linkplain BacklogPolicy#limitsAppends limits appends}. */
    public record Group(long id, String name) {}

    /**
     * @param valueBytes of all records; may be 0 if no group limits them
     * @param bytes the memory that the batch takes
     * @param isStored whether the partition has all its records already. Such a batch needs no room: its producer only learns the result
     */
    public record Batch(int records, long valueBytes, int bytes, BooleanSupplier isStored) {}

    private record Waiting<T>(
            List<Group> groups, Batch batch, Supplier<CompletableFuture<T>> append, CompletableFuture<T> result) {}

    BacklogAdmission(BacklogSweeps sweeps, QueueResources resources) {
        this.sweeps = sweeps;
        this.resources = resources;
    }

    /** Completes like {@code append}, or fails with TOPIC_FULL without calling it. */
    public <T> CompletableFuture<T> admit(List<Group> groups, Batch batch, Supplier<CompletableFuture<T>> append) {
        Waiting<T> one = new Waiting<>(groups, batch, append, new CompletableFuture<>());
        synchronized (this) {
            if (waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_BYTES_MAX) {
                return CompletableFuture.failedFuture(Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "slow down: too many batches are waiting for this partition",
                        RETRY_AFTER));
            }
            waiting.add(one);
            waitingBytes += batch.bytes;
        }
        proceed();
        return one.result;
    }

    private void proceed() {
        synchronized (this) {
            if (isDeciding || waiting.isEmpty()) {
                return;
            }
            isDeciding = true;
        }
        resources.executor().execute(this::decideAll);
    }

    private void decideAll() {
        while (true) {
            Waiting<?> first;
            long records;
            long valueBytes;
            synchronized (this) {
                first = waiting.peek();
                if (first == null) {
                    isDeciding = false;
                    return;
                }
                records = flyingRecords;
                valueBytes = flyingValueBytes;
            }
            RuntimeException refusal = refusal(first, records, valueBytes);
            synchronized (this) {
                if (refusal != null && records > 0) {
                    if (flyingRecords == records) { // the next result continues
                        isDeciding = false;
                        return;
                    }
                    continue;
                }
                waiting.remove();
                waitingBytes -= first.batch.bytes;
            }
            if (refusal == null) {
                append(first);
            } else {
                first.result.completeExceptionally(refusal);
            }
        }
    }

    private @Nullable RuntimeException refusal(Waiting<?> one, long records, long valueBytes) {
        try {
            for (Group group : one.groups) {
                QueuePolicy policy = resources.policies().of(group.id);
                if (policy != null
                        && !sweeps.of(group.id, policy)
                                .hasRoom(records + one.batch.records, valueBytes + one.batch.valueBytes)) {
                    return one.batch.isStored.getAsBoolean() ? null : full(group, one.batch, policy.backlog());
                }
            }
            return null;
        } catch (RuntimeException unreadable) {
            return unreadable;
        }
    }

    private static Refusal full(Group group, Batch batch, BacklogPolicy policy) {
        boolean neverFits = batch.records > policy.recordsMax() || batch.valueBytes > policy.bytesMax();
        return new Refusal(
                ErrorReason.ERROR_REASON_TOPIC_FULL,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                (neverFits ? "send smaller batches" : "consume records")
                        + ", or raise the limit: the backlog of queue group '" + group.name + "' is limited to "
                        + policy.limits() + ", and has no room for this batch",
                RETRY_AFTER,
                neverFits ? Map.of(Refusal.NEVER_FITS, "true") : Map.of());
    }

    private <T> void append(Waiting<T> one) {
        addFlying(one.batch, 1);
        CompletableFuture.completedFuture(null)
                .thenCompose(ok -> one.append.get())
                .whenComplete((stored, failure) -> {
                    addFlying(one.batch, -1);
                    if (failure == null) {
                        one.result.complete(stored);
                    } else {
                        one.result.completeExceptionally(FutureFailures.of(failure));
                    }
                    proceed();
                });
    }

    private synchronized void addFlying(Batch batch, int sign) {
        flyingRecords += (long) sign * batch.records;
        flyingValueBytes += sign * batch.valueBytes;
    }
}
