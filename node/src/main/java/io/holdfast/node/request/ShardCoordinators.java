package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** The coordinators of this node's replicas of a system topic. A replica gets its coordinator when it first leads. Any thread. */
public final class ShardCoordinators<C> {
    private final ClusterState state;
    private final SystemShards shards;
    private final Function<PartitionReplica, C> create;
    private final Map<PartitionReplica, C> coordinators = new ConcurrentHashMap<>();

    public ShardCoordinators(ClusterState state, SystemShards shards, Function<PartitionReplica, C> create) {
        this.state = state;
        this.shards = shards;
        this.create = create;
    }

    /** Activates the shard if it is hibernated. Fails or throws if this node does not lead it. */
    public CompletableFuture<C> leading(GroupId shard) {
        PartitionReplica replica = state.requireReplica(shard);
        return replica.activate().thenApply(ok -> {
            if (!leads(replica)) {
                throw replica.notLeader();
            }
            return of(replica);
        });
    }

    public static boolean leads(PartitionReplica replica) {
        return replica.isOpen() && replica.group().isReadyLeader();
    }

    public C of(PartitionReplica replica) {
        return coordinators.computeIfAbsent(replica, create);
    }

    /** Keeps the shards with work from hibernating, and lets those that this node leads do it. */
    public void tick(Predicate<PartitionReplica> hasWork, Consumer<C> work) {
        coordinators.keySet().removeIf(replica -> state.replica(replica.group().group()) != replica);
        forEach(hasWork, replica -> {
            if (replica.isOpen() || replica.isHibernated()) {
                replica.activate();
            }
            if (leads(replica)) {
                work.accept(of(replica));
            }
        });
    }

    /** A number for each of this node's replicas that matches. */
    public LongStream measure(Predicate<PartitionReplica> which, ToLongFunction<PartitionReplica> number) {
        LongStream.Builder numbers = LongStream.builder();
        forEach(which, replica -> numbers.add(number.applyAsLong(replica)));
        return numbers.build();
    }

    private void forEach(Predicate<PartitionReplica> which, Consumer<PartitionReplica> action) {
        for (GroupId shard : shards.all()) {
            PartitionReplica replica = state.replica(shard);
            try {
                if (replica != null && which.test(replica)) {
                    action.accept(replica);
                }
            } catch (Refusal closedOrDamaged) {
                // The next leader continues.
            }
        }
    }
}
