package io.holdfast.node.consumer;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.ConsumerGroupConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The stored members of groups that assign their partitions among themselves. A gateway reads them once in each term in which this node leads
 * their shard, changes them in its memory, and stores each change. Any thread.
 */
public final class GroupGenerations {
    private final ClusterState state;
    private final GroupShards shards;
    private final LocalShards local;

    GroupGenerations(ClusterState state, GroupShards shards, LocalShards local) {
        this.state = state;
        this.shards = shards;
        this.local = local;
    }

    /** The term of each shard that this node leads. Hibernated shards are left out. */
    public Map<GroupId, Long> terms() {
        Map<GroupId, Long> terms = new HashMap<>();
        for (GroupId shard : shards.all()) {
            PartitionReplica replica = state.replica(shard);
            // The term is read first. Otherwise it could be that of a leader who has not applied all earlier entries.
            long term = replica == null ? 0 : replica.consumerGroups().term();
            if (replica != null && replica.consumerGroups().leads()) {
                terms.put(shard, term);
            }
        }
        return terms;
    }

    /** @throws Refusal if there are no consumer groups yet */
    public GroupId shard(String group) {
        return shards.of(group);
    }

    /** Activates the shard of a group, or delays its hibernation. Fails unless this node leads it. */
    public CompletableFuture<Void> activate(String group) {
        return FutureFailures.caught(
                () -> local.onLeader(shards.of(group), coordinator -> CompletableFuture.completedFuture(null)));
    }

    /**
     * The generations of a shard that have members, by group.
     *
     * @throws Refusal if the replica is not open
     */
    public Map<String, GenerationRow> read(GroupId shard) {
        return state.requireReplica(shard)
                .consumerGroups()
                .coordinator()
                .views()
                .generations();
    }

    /** Whether the feature level allows {@link #write}. */
    public boolean areStored() {
        return state.image().supports(FeatureLevel.FIFTH);
    }

    /** Completes when a majority has the generation. Fails if the term is over. */
    public CompletableFuture<Void> write(String group, GenerationRow row, long term) {
        ConsumerGroupConfig config = ConsumerGroupRequests.complete(ConsumerGroupConfig.getDefaultInstance());
        return FutureFailures.caught(() -> local.onLeader(
                shards.of(group), coordinator -> coordinator.changeGeneration(group, row, term, config)));
    }
}
