package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.placement.Successors.Fitness;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Transfers leaderships to the preferred leader, the first replica of each partition whose disk is not sick, so that the load is
 * distributed. Few transfers at a time, only to a member that is ready, intact and caught up, and only after the leader has been stable for
 * some seconds. A node whose disk is nearly full does not wait, and takes any such member. A node that lacks the store of the tier takes
 * any such member too, for the partitions that need the store.
 */
final class LeaderSpread {
    private static final long QUIET_NANOS = 3_000_000_000L;
    private static final Duration PATIENCE = Duration.ofMillis(500);
    private static final int TRANSFERS_MAX = 32;

    private final int self;
    private final Map<GroupId, Long> leadingSince = new HashMap<>();
    private final BooleanSupplier hasSharedLog;
    private final AtomicInteger transferring = new AtomicInteger();

    /** @param hasSharedLog whether elections share flushes and messages */
    LeaderSpread(int self, BooleanSupplier hasSharedLog) {
        this.self = self;
        this.hasSharedLog = hasSharedLog;
    }

    /** Takes the next step if there is one. One thread. */
    void spread(MetadataImage image, ClusterState state) {
        if (transferring.get() > 0) {
            return;
        }
        Map<GroupId, PartitionReplica> replicas = state.replicas();
        boolean isFull = state.space().isNearlyFull(self);
        int transfersMax = isFull || hasSharedLog.getAsBoolean() ? TRANSFERS_MAX : 1;
        int begun = 0;
        long now = System.nanoTime();
        leadingSince.keySet().retainAll(replicas.keySet());
        replicas.forEach((group, replica) -> {
            if (replica.group().isReadyLeader()) {
                leadingSince.putIfAbsent(group, now);
            } else {
                leadingSince.remove(group);
            }
        });
        for (Map.Entry<GroupId, Long> leading : leadingSince.entrySet()) {
            PartitionReplica replica = replicas.get(leading.getKey());
            TopicRow topic = image.topicIncludingDeleted(leading.getKey().topicId());
            if (replica == null || topic == null || (!isFull && now - leading.getValue() < QUIET_NANOS)) {
                continue;
            }
            boolean mustLeave = isFull || Successors.lacksStore(state, leading.getKey(), self);
            Fitness worst = isFull ? Fitness.WITHOUT_STORE : Fitness.READY;
            Optional<Integer> next = topic.getAssignments(leading.getKey().partition()).getReplicaNodesList().stream()
                    .filter(node -> !state.disks().standsAside(node, leading.getKey()))
                    .limit(mustLeave ? Long.MAX_VALUE : 1)
                    .filter(node -> node != self
                            && Successors.fitness(state, replica.group(), node).compareTo(worst) <= 0)
                    .findFirst();
            if (next.isPresent()) {
                transfer(replica.group(), next.get());
                if (++begun == transfersMax) {
                    return;
                }
            }
        }
    }

    private void transfer(ReplicatedGroup group, int to) {
        for (Peer member : group.members()) {
            if (member.nodeId() == to) {
                transferring.incrementAndGet();
                group.transferLeadership(member, PATIENCE)
                        .whenComplete((reply, failure) -> transferring.decrementAndGet());
                return;
            }
        }
    }
}
