package io.holdfast.node.transaction;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.coordinator.Participants;
import io.holdfast.consensus.transaction.coordinator.TransactionCoordinator;
import io.holdfast.consensus.transaction.coordinator.TransactionErrors;
import io.holdfast.consensus.transaction.coordinator.TransactionTable;
import io.holdfast.internal.v1.EnlistRequest;
import io.holdfast.internal.v1.EnlistResponse;
import io.holdfast.internal.v1.GetTransactionalIdRequest;
import io.holdfast.internal.v1.GetTransactionalIdResponse;
import io.holdfast.internal.v1.TransactionNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SystemShards;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Finds the coordinator of a transactional id, on this or another node. Has the coordinators of this node's replicas. Any thread. */
final class TransactionCoordinators {
    private static final int ID_CHARACTERS_MAX = 250;

    private final NodeContext node;
    private final ClusterState state;
    private final SystemShards shards;
    private final Participants participants;
    private final Map<PartitionReplica, TransactionCoordinator> local = new ConcurrentHashMap<>();

    TransactionCoordinators(NodeContext node, Participants participants) {
        this.node = node;
        this.state = node.state();
        this.participants = participants;
        shards = new SystemShards(state, node.metadata(), SystemTopics.TRANSACTIONS);
    }

    /** @throws Refusal if the cluster has no transactions yet, or if the id is not valid */
    void check(String id) {
        if (!state.image().supports(FeatureLevel.TRANSACTIONS)) {
            state.checkLoaded();
            FeatureLevel.require(state.image(), FeatureLevel.TRANSACTIONS, "a transaction");
        }
        if (id.isEmpty() || id.length() > ID_CHARACTERS_MAX) {
            throw Refusal.invalid(
                    "use a transactional id of 1 to " + ID_CHARACTERS_MAX + " characters: this one has " + id.length());
        }
    }

    List<GroupId> shards() {
        return shards.all();
    }

    /**
     * Runs a request at the coordinator of an id. Creates the shards if necessary.
     *
     * @param here gets the shard and its coordinator, if this node leads it
     * @param remote sends the same request to another node
     */
    <T> CompletableFuture<T> run(
            RequestContext context,
            String id,
            BiFunction<GroupId, TransactionCoordinator, CompletableFuture<T>> here,
            Function<Channel, ListenableFuture<T>> remote) {
        check(id);
        return shards.findOrCreate(context, id)
                .thenCompose(shard -> run(context, shard, coordinator -> here.apply(shard, coordinator), remote));
    }

    <T> CompletableFuture<T> run(
            RequestContext context,
            GroupId shard,
            Function<TransactionCoordinator, CompletableFuture<T>> here,
            Function<Channel, ListenableFuture<T>> remote) {
        return node.forwarder().run(context, shard, () -> leading(shard).thenCompose(here), remote);
    }

    /** Creates the shards if necessary. */
    CompletableFuture<GroupId> shard(RequestContext context, String id) {
        return shards.findOrCreate(context, id);
    }

    /** @throws Refusal TRANSACTION_NOT_FOUND if no id was ever opened */
    GroupId existingShard(String id) {
        check(id);
        GroupId shard = shards.find(id);
        if (shard == null) {
            throw TransactionErrors.notFound(id);
        }
        return shard;
    }

    CompletableFuture<EnlistResponse> enlist(RequestContext context, EnlistRequest request) {
        return run(
                context,
                request.getTransaction().getId(),
                (shard, coordinator) -> coordinator
                        .enlist(request.getTransaction(), request.getEnlist())
                        .thenApply(stamp ->
                                EnlistResponse.newBuilder().setStamp(stamp).build()),
                leader -> TransactionNodeServiceGrpc.newFutureStub(leader).enlist(request));
    }

    CompletableFuture<GetTransactionalIdResponse> get(RequestContext context, GetTransactionalIdRequest request) {
        return run(
                context,
                existingShard(request.getId()),
                coordinator -> coordinator.get(request.getId()).thenApply(row -> {
                    GetTransactionalIdResponse.Builder response =
                            GetTransactionalIdResponse.newBuilder().setCoordinatorNode(state.nodeId());
                    return (row == null ? response : response.setRow(row)).build();
                }),
                leader -> TransactionNodeServiceGrpc.newFutureStub(leader).getTransactionalId(request));
    }

    /** Activates the shard if it is hibernated. Fails if this node does not lead it. */
    private CompletableFuture<TransactionCoordinator> leading(GroupId shard) {
        PartitionReplica replica = state.replica(shard);
        if (replica == null) {
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
        }
        return replica.activate().thenApply(ok -> {
            if (!leads(replica)) {
                throw replica.notLeader();
            }
            return of(replica);
        });
    }

    private static boolean leads(PartitionReplica replica) {
        return replica.isOpen() && replica.group().isReadyLeader();
    }

    private TransactionCoordinator of(PartitionReplica replica) {
        return local.computeIfAbsent(
                replica,
                first -> new TransactionCoordinator(
                        replica, participants, node.executor(), Timer.of(node.timer(), node.executor())));
    }

    /** Keeps the shards with active transactions from hibernating, and lets those that this node leads do their work. */
    void tick() {
        local.keySet().removeIf(replica -> state.replica(replica.group().group()) != replica);
        for (PartitionReplica replica : busyReplicas()) {
            try {
                if (replica.isOpen() || replica.isHibernated()) {
                    replica.activate();
                }
                if (leads(replica)) {
                    of(replica).tick();
                }
            } catch (Refusal closedMeanwhile) {
                // The next leader continues.
            }
        }
    }

    /** Number of active transactions that this node coordinates. */
    long activeCount() {
        return busyReplicas().stream()
                .filter(TransactionCoordinators::leads)
                .mapToLong(TransactionCoordinators::activeCount)
                .sum();
    }

    /** Milliseconds since the oldest of them began. */
    long oldestAgeMs() {
        long oldest = 0;
        for (PartitionReplica replica : busyReplicas()) {
            try {
                oldest = leads(replica) ? Math.max(oldest, of(replica).oldestAgeMs()) : oldest;
            } catch (Refusal closedMeanwhile) {
                // The next leader reports it.
            }
        }
        return oldest;
    }

    /** This node's replicas of shards that have an active transaction. */
    private List<PartitionReplica> busyReplicas() {
        List<PartitionReplica> busy = new ArrayList<>();
        for (GroupId shard : shards.all()) {
            PartitionReplica replica = state.replica(shard);
            if (replica != null && activeCount(replica) > 0) {
                busy.add(replica);
            }
        }
        return busy;
    }

    private static long activeCount(PartitionReplica replica) {
        try {
            return replica.number(TransactionTable.TYPE, TransactionTable::activeCount);
        } catch (Refusal damaged) {
            return 0; // the replica has reported it, and the other replicas continue
        }
    }
}
