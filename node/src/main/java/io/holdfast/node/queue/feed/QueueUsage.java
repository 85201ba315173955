package io.holdfast.node.queue.feed;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.QueueSeal;
import io.holdfast.internal.v1.SealQueueRequest;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueuePartition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Counts the records and consumers of a {@link FeedCoordinator}, and ends its queue if that is unused or empty. Any thread. */
final class QueueUsage {
    private final long groupId;
    private final FeedCoordinator coordinator;
    private final PartitionReplica replica;
    private final FeedStates feedStates;
    private final FeedExecutor serial;
    private final LongSupplier tenure;
    private boolean isEnding;
    private long usedNanos;
    /** In this tenure, {@link #usedNanos} covers all uses. */
    private final Tenure seen = new Tenure();

    QueueUsage(
            long groupId,
            FeedCoordinator coordinator,
            FeedStates feedStates,
            FeedExecutor serial,
            LongSupplier tenure) {
        this.tenure = tenure;
        this.groupId = groupId;
        this.coordinator = coordinator;
        this.feedStates = feedStates;
        this.serial = serial;
        replica = coordinator.replica();
        usedNanos = serial.nanoTime();
        noteTenure();
    }

    /** Only in a task of the coordinator, like {@link #noteTenure} and {@link #checkOpen}. */
    void used() {
        usedNanos = serial.nanoTime();
    }

    /** Returns whether there is a tenure. */
    boolean noteTenure() {
        long now = tenure.getAsLong();
        if (now != Tenure.NONE) {
            seen.continues(now, this::used);
        }
        return now != Tenure.NONE;
    }

    /** A barrier also passes at a node that has lost the election. */
    private void checkLeads() {
        if (!noteTenure()) {
            throw replica.queues().notLeader();
        }
    }

    /** @throws Refusal if the queue is being deleted */
    void checkOpen() {
        if (isEnding || isSealed()) {
            replica.queues().whenActive(); // the leader of an open partition completes the deletion
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: the queue is being deleted");
        }
    }

    CompletableFuture<QueueCounts> counts(boolean isUse) {
        return coordinator
                .barrier()
                .thenCompose(ok -> replica.queues().coordinator().selective().whenSearched(groupId))
                .thenCompose(ok -> replica.queues().coordinator().sweeps().whenSwept(groupId))
                .thenCompose(ok -> countNow(isUse));
    }

    /** Like {@link #counts}, without a sweep, which would decode the backlog. */
    CompletableFuture<QueueCounts> use() {
        return coordinator.barrier().thenCompose(ok -> countNow(false));
    }

    private CompletableFuture<QueueCounts> countNow(boolean isUse) {
        return coordinator.call(() -> {
            checkLeads();
            if (isUse || feedStates.consumers() > 0) {
                used();
            }
            QueuePartition progress = coordinator.progress();
            return CompletableFuture.completedFuture(QueueCounts.newBuilder()
                    .setReady(progress.getReady())
                    .setHeld(progress.getLeased())
                    .setConsumers(feedStates.consumers())
                    .setUnusedFor(Durations.fromNanos(serial.nanoTime() - usedNanos))
                    .build());
        });
    }

    /** Completes with whether the queue is sealed. From the check of its use on, it serves no call, so no client can come in between. */
    CompletableFuture<Boolean> seal(SealQueueRequest request) {
        if (isSealed()) {
            return CompletableFuture.completedFuture(true);
        }
        return replica.queues()
                .whenActive()
                .thenCompose(ok -> coordinator.barrier())
                .thenCompose(ok -> {
                    if (!request.getIfEmpty()) {
                        return sealIfUnused(request, QueueSeal.getDefaultInstance());
                    }
                    QueueSeal seal = QueueSeal.newBuilder()
                            .setLogEnd(replica.stableOffset())
                            .build();
                    return counts(false)
                            .thenCompose(counts -> counts.getReady() > 0
                                    ? CompletableFuture.completedFuture(false)
                                    : sealIfUnused(request, seal));
                });
    }

    private CompletableFuture<Boolean> sealIfUnused(SealQueueRequest request, QueueSeal seal) {
        return coordinator.call(() -> {
            checkLeads();
            long unusedMs = TimeUnit.NANOSECONDS.toMillis(serial.nanoTime() - usedNanos);
            if (request.hasUnusedMs() && (feedStates.consumers() > 0 || unusedMs < request.getUnusedMs())) {
                return CompletableFuture.completedFuture(false);
            }
            CompletableFuture<?> written = replica.queues().seal(groupId, seal, coordinator.term());
            isEnding = true;
            return written.whenCompleteAsync((ok, failure) -> isEnding = false, serial::execute)
                    .thenApply(ok -> isSealed());
        });
    }

    /** For a group that needs no seal, because its records may be lost. No consumer can come between the check and the deletion. */
    CompletableFuture<Void> deleteIfUnused(Supplier<CompletableFuture<Void>> delete) {
        return coordinator
                .barrier()
                .thenCompose(ok -> coordinator.call(() -> {
                    if (feedStates.consumers() > 0) {
                        return CompletableFuture.completedFuture(null);
                    }
                    isEnding = true;
                    return FutureFailures.caught(delete)
                            .whenCompleteAsync((deleted, failure) -> isEnding = false, serial::execute);
                }));
    }

    private boolean isSealed() {
        return replica.queues().sealedGroupId() == groupId;
    }
}
