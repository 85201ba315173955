package io.holdfast.node.consumer;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.consumer.ReplicaConsumerGroups;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.task.PendingWork;
import io.holdfast.node.transaction.TransactionGate;
import java.util.stream.Stream;

/** Adds the services of consumer groups, and expires members of the groups that this node leads. */
public final class ConsumerGroupServices implements AutoCloseable {
    private final ConsumerGroupTicker ticker;
    private final GroupExpiry expiry;
    private final GroupOffsets offsets;
    private final MirroredOffsets mirrored;
    private final ConsumerGroupProgress progress;
    private final PendingWork<GroupId> trims;
    private final CoordinatedGroups coordinated;
    private final ShardLeaders leaders;

    public ConsumerGroupServices(NodeContext node, TransactionGate transactions) {
        GroupAccess access = new GroupAccess(node);
        ClusterState state = node.state();
        OutsideMembers outside = new OutsideMembers();
        LocalShards local = new LocalShards(state, outside);
        GroupShards shards = new GroupShards(state, node.metadata());
        leaders = new ShardLeaders(shards, local, node.forwarder());
        progress = new ConsumerGroupProgress(node, shards, leaders);
        trims = local.trims();
        offsets = new GroupOffsets(state, shards, local, leaders, access, transactions);
        coordinated = new CoordinatedGroups(state, shards, local, leaders, outside, access, transactions);
        mirrored = new MirroredOffsets(node, shards, local, outside);
        GroupLag lag = new GroupLag(state, local, node.forwarder());
        node.api().addInternal(new ConsumerGroupNodeOperations(shards, local).service());
        node.api()
                .add(new ConsumerGroupOperations(node, shards, local, leaders, outside, lag, access, transactions)
                        .service());
        ticker = new ConsumerGroupTicker(state, node.executor(), node.timer());
        expiry = new GroupExpiry(node, shards, local, outside);
        MetricRegistry registry = node.metrics().registry();
        registry.register("holdfast.consumer.members", (Gauge<Integer>) () -> led(state)
                .mapToInt(shard -> shard.coordinator().views().members())
                .sum());
        registry.register("holdfast.consumer.expelled", (Gauge<Long>) () -> state.replicas().values().stream()
                .mapToLong(replica -> replica.consumerGroups().coordinator().expelled())
                .sum());
    }

    public MirroredOffsets mirrored() {
        return mirrored;
    }

    public ConsumerGroupProgress progress() {
        return progress;
    }

    public PendingWork<GroupId> trims() {
        return trims;
    }

    /** For gateways that know the members of a group themselves. */
    public GroupOffsets offsets() {
        return offsets;
    }

    /** For gateways whose clients have to find the coordinator of a group themselves. */
    public CoordinatedGroups coordinated() {
        return coordinated;
    }

    /** For a gateway whose clients send their requests to any node. */
    public ForwardedGroups forwarded(NodeContext node, String protocol) {
        return new ForwardedGroups(node, protocol, leaders, offsets, coordinated);
    }

    private static Stream<ReplicaConsumerGroups> led(ClusterState state) {
        return state.replicas().values().stream()
                .map(PartitionReplica::consumerGroups)
                .filter(shard -> shard.coordinator().isActive() && shard.leads());
    }

    @Override
    public void close() {
        expiry.close();
        ticker.close();
    }
}
