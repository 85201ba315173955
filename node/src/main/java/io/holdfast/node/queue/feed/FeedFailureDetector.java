package io.holdfast.node.queue.feed;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RunningTime;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Detects the feeds of failed nodes, and releases their leases in the partitions that this node leads. A process that has ended is gone at
 * once. A node that only does not answer may be paused, so it keeps its leases for a while. So does a feed that no longer calls.
 * Time counts only while this node is running. Any thread.
 */
final class FeedFailureDetector {
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final ClusterState state;
    private final RunningTime time;
    private final Map<Integer, Long> silentMs = new ConcurrentHashMap<>();
    private final Map<Release, CompletableFuture<Void>> releasing = new ConcurrentHashMap<>();
    private final SilentFeeds<Release> quiet = new SilentFeeds<>();

    private record Release(GroupId partition, NonExpiringLeases.Holder holder) {}

    FeedFailureDetector(ClusterState state, LongSupplier nanoTime) {
        this.state = state;
        time = new RunningTime(nanoTime);
    }

    /** Refuses a feed whose calls arrive although its node does not answer, because it would lose each lease at once. */
    void called(GroupId partition, NonExpiringLeases.Holder holder) {
        if (isGone(holder.member())) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again later: the leader of the queue cannot reach the node of this consumer");
        }
        quiet.called(new Release(partition, holder));
    }

    boolean isGone(String member) {
        FeedName name = FeedName.parse(member);
        if (name == null) {
            return false;
        }
        if (state.processes().hasEnded(name.node(), name.process())) {
            return true;
        }
        return isSilent(name.node()) && silentMs.computeIfAbsent(name.node(), node -> 0L) >= SILENCE_MAX.toMillis();
    }

    private boolean isSilent(int node) {
        return node != state.nodeId()
                && (state.isDown(node) || !state.image().nodes().containsKey(node));
    }

    /** Whether {@link #sweep} can have anything to do. */
    boolean hasWork() {
        return !silentMs.isEmpty()
                || !quiet.isEmpty()
                || state.openReplicas().stream()
                        .anyMatch(replica -> replica.queues().isActive());
    }

    /** Call it several times per second. */
    void sweep() {
        long lapMs = time.lapMs();
        silentMs.keySet().removeIf(node -> !isSilent(node));
        silentMs.replaceAll((node, ms) -> ms + lapMs);
        Map<Release, ReplicaQueues> holders = new HashMap<>();
        for (PartitionReplica replica : state.openReplicas()) {
            ReplicaQueues queues = replica.queues();
            try {
                if (queues.isActive() && queues.leads()) {
                    queues.coordinator()
                            .kept()
                            .holders()
                            .forEach(holder -> holders.put(new Release(queues.group(), holder), queues));
                }
            } catch (Refusal closedMeanwhile) {
                // The next leader continues.
            }
        }
        List<Release> abandoned = quiet.round(holders.keySet(), lapMs);
        holders.forEach((one, queues) -> {
            if (isGone(one.holder.member()) || abandoned.contains(one)) {
                release(queues, one.holder);
            }
        });
    }

    /** Releases the leases of gone feeds in one partition that this node leads. */
    CompletableFuture<Void> release(ReplicaQueues queues) {
        return CompletableFuture.allOf(queues.coordinator().kept().holders().stream()
                .filter(holder -> isGone(holder.member()))
                .map(holder -> release(queues, holder))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> release(ReplicaQueues queues, NonExpiringLeases.Holder holder) {
        Release release = new Release(queues.group(), holder);
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> begun = releasing.putIfAbsent(release, done);
        if (begun != null) {
            return begun;
        }
        NonExpiringLeases kept = queues.coordinator().kept();
        FutureFailures.caught(() -> queues.whenActive().thenCompose(ok -> {
                    kept.left(holder);
                    return kept.release(holder.groupId(), kept.leasesOf(holder, List.of()), false);
                }))
                .whenComplete((ok, failure) -> { // after a failure, the next sweep tries again
                    releasing.remove(release);
                    done.complete(null);
                });
        return done;
    }
}
