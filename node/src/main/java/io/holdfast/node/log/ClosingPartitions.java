package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.PendingWork;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the results of appends to partitions whose topic is about to be deleted because it is empty. So each record is either counted,
 * or not confirmed. A hold is in the memory of the leader only; the seal of a queue is replicated. Any thread.
 */
public final class ClosingPartitions {
    /** Longer than a node tries to delete a topic. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(15);

    private final ClusterState state;
    private final PendingWork<GroupId> holds = new PendingWork<>();

    ClosingPartitions(ClusterState state) {
        this.state = state;
    }

    /** Begins a hold. It ends with the topic, after 15 s, or when the returned action runs. */
    public Runnable hold(GroupId partition) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        Runnable watcher = () -> {
            if (state.isDeleted(partition)) {
                own.complete(null);
            }
        };
        holds.add(partition, own);
        state.watch(watcher);
        own.completeOnTimeout(null, HOLD_MAX.toSeconds(), TimeUnit.SECONDS).thenRun(() -> state.unwatch(watcher));
        watcher.run();
        return () -> own.complete(null);
    }

    /** Answers an append that is stored, when no hold is left. The answer is TOPIC_DELETED if the topic has gone. */
    <T> void confirm(GroupId partition, T result, CompletableFuture<T> answer) {
        CompletableFuture<Void> hold = holds.whenDone(partition);
        if (!hold.isDone()) {
            // Not on the thread that announces the metadata.
            hold.thenRunAsync(() -> confirm(partition, result, answer));
            return;
        }
        try {
            checkNotSealed(partition);
            state.checkNotDeleted(partition);
            answer.complete(result);
        } catch (RuntimeException e) { // a reader can have got the records
            answer.completeExceptionally(Errors.refusal(e).withUnknownOutcome());
        }
    }

    /** The sender repeats the append, and then learns of the deletion. */
    private void checkNotSealed(GroupId partition) {
        MetadataImage image = state.image();
        PartitionReplica replica = state.replica(partition);
        long sealedId = replica == null ? 0 : replica.queues().sealedGroupId();
        GroupRow sealed = sealedId == 0 ? null : image.groups().get(sealedId);
        DeclaredQueue queue = sealed == null ? null : image.namespaces().queueOf(sealed);
        if (queue != null && queue.getLogged().getOwnsTopic()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: the queue of this topic is being deleted");
        }
    }
}
