package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the results of appends to partitions whose topic is about to be deleted because it is empty. So each record is either counted,
 * or not confirmed. In the memory of the leader only. Any thread.
 */
public final class ClosingPartitions {
    /** Longer than a node tries to delete a topic. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(15);

    private final ClusterState state;
    private final Map<GroupId, CompletableFuture<Void>> holds = new ConcurrentHashMap<>();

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
        CompletableFuture<Void> all = holds.merge(partition, own, CompletableFuture::allOf);
        all.thenRun(() -> holds.remove(partition, all));
        state.watch(watcher);
        own.completeOnTimeout(null, HOLD_MAX.toSeconds(), TimeUnit.SECONDS).thenRun(() -> state.unwatch(watcher));
        watcher.run();
        return () -> own.complete(null);
    }

    /** The result of an append that is stored, when no hold is left. It fails with TOPIC_DELETED if the topic has gone. */
    <T> CompletableFuture<T> confirm(GroupId partition, T result) {
        CompletableFuture<Void> hold = holds.get(partition);
        if (hold != null && !hold.isDone()) {
            // Not on the thread that announces the metadata.
            return hold.thenComposeAsync(ended -> confirm(partition, result));
        }
        try {
            state.checkNotDeleted(partition);
            return CompletableFuture.completedFuture(result);
        } catch (Refusal deleted) { // a reader can have got the records
            return CompletableFuture.failedFuture(deleted.withUnknownOutcome());
        }
    }
}
