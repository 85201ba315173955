package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.KeptLeases;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.node.metadata.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which feeds have gone with their node, and releases their leases in the partitions that this node leads. A process that has
 * ended is gone at once. A node that only does not answer may be paused, so it keeps its leases for a while. Any thread.
 */
final class GoneFeeds {
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(GoneFeeds.class);

    private final ClusterState state;
    private final LongSupplier nanoTime;
    private final Map<Integer, Long> silentSince = new ConcurrentHashMap<>();
    private final Set<Release> releasing = ConcurrentHashMap.newKeySet();

    private record Release(GroupId partition, KeptLeases.Holder holder) {}

    GoneFeeds(ClusterState state, LongSupplier nanoTime) {
        this.state = state;
        this.nanoTime = nanoTime;
    }

    boolean isGone(String member) {
        FeedName name = FeedName.parse(member);
        if (name == null) {
            return false;
        }
        if (state.processes().hasEnded(name.node(), name.process())) {
            return true;
        }
        long now = nanoTime.getAsLong();
        return isSilent(name.node())
                && now - silentSince.computeIfAbsent(name.node(), node -> now) >= SILENCE_MAX.toNanos();
    }

    private boolean isSilent(int node) {
        return node != state.nodeId()
                && (state.isDown(node) || !state.image().nodes().containsKey(node));
    }

    /** Whether {@link #sweep} can have anything to do. */
    boolean hasWork() {
        return !silentSince.isEmpty()
                || state.openReplicas().stream()
                        .anyMatch(replica -> replica.queues().isActive());
    }

    /** Call it several times per second. */
    void sweep() {
        silentSince.keySet().removeIf(node -> !isSilent(node));
        for (PartitionReplica replica : state.openReplicas()) {
            ReplicaQueues queues = replica.queues();
            try {
                if (queues.isActive() && queues.leads()) {
                    sweep(queues);
                }
            } catch (Refusal closedMeanwhile) {
                // The next leader continues.
            }
        }
    }

    private void sweep(ReplicaQueues queues) {
        KeptLeases kept = queues.coordinator().kept();
        for (KeptLeases.Holder holder : kept.holders()) {
            Release release = new Release(queues.group(), holder);
            if (!isGone(holder.member()) || releasing.contains(release)) {
                continue;
            }
            List<LeasedRange> leases = kept.leasesOf(holder, List.of());
            if (!leases.isEmpty() && releasing.add(release)) {
                LOG.debug("{}: releasing the leases of {}, which has gone", queues.group(), holder.member());
                kept.left(holder);
                kept.release(holder.groupId(), leases, false).whenComplete((ok, failure) -> releasing.remove(release));
            }
        }
    }
}
