package io.holdfast.protocols.kafka;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransaction;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that this node serves to Kafka's clients, which choose the node themselves. It serves those that it leads. Other replicas
 * could be behind, and such clients take that for lost records, so a follower serves only clients of its rack, and only while it is in sync
 * (KIP-392). Any thread.
 */
public final class ServedPartitions {
    private final ClusterState state;
    private final AccessControl access;
    private final GatewayOperations operations;
    private final Supplier<GatewayReads> reads;
    /** Runs one step of a search at a time, so that searches cannot take all threads for requests. */
    private final Executor searches;

    ServedPartitions(NodeContext node, GatewayOperations operations) {
        this.state = node.state();
        this.access = node.access();
        this.operations = operations;
        this.reads = Suppliers.memoize(() -> new GatewayReads(node, operations));
        this.searches = MoreExecutors.newSequentialExecutor(node.executor());
    }

    /**
     * Runs the reads for one response when there is memory, and again with more if no batch has fitted. If the wait ends first, it runs them
     * with no bytes left. It closes the memory of all runs but the one whose result it returns.
     */
    public <T> CompletableFuture<T> withMemory(
            RequestContext context, long bytesMax, long waitNanos, Function<ResponseMemory, CompletableFuture<T>> run) {
        return reads.get().withMemory(context, bytesMax, waitNanos, run);
    }

    /**
     * @param clientRack empty if the client has none
     * @throws Refusal if the caller may not read the topic, or there is no such topic
     */
    public ServedTopic toRead(RequestContext context, String topic, String clientRack) {
        access.check(context, "Read", Need.topic(Action.ACTION_CONSUME, topic));
        TopicRow row = state.topic(topic);
        context.client().consumers().read(topic);
        TopicView view = new TopicView(row, state);
        boolean isNear = state.isInRack(clientRack);
        return new ServedTopic(partition -> {
            PartitionReplica replica = served(row, partition, isNear);
            int preferred = isNear ? 0 : state.replicaInRack(replica.group().group(), clientRack);
            return new ServedPartition(context, view, replica, preferred, reads.get());
        });
    }

    /** The same for a topic that a request names by its id; null if there is none. */
    public @Nullable ServedTopic toRead(RequestContext context, long topicId, String clientRack) {
        TopicRow row = state.image().topic(topicId);
        return row == null ? null : toRead(context, row.getName(), clientRack);
    }

    /**
     * @param uncommitted whether the search includes records of open transactions
     * @param onlyEnds whether the search needs nothing of this node's replica, which can then be a follower
     * @throws Refusal if the caller may not see the topic, there is no such partition, or this node does not serve it
     */
    public OffsetSearch toSearch(
            RequestContext context, TopicPartition partition, boolean uncommitted, boolean onlyEnds) {
        access.check(context, "LookupOffsets", Need.topic(Action.ACTION_DESCRIBE, partition.getTopic()));
        TopicRow row = state.topic(partition.getTopic());
        return new OffsetSearch(
                context,
                new TopicView(row, state),
                served(row, partition.getPartition(), onlyEnds),
                at -> lookUp(context, partition, at, uncommitted),
                searches);
    }

    /**
     * The producers of a partition, after all batches that were acknowledged before the call.
     *
     * @throws Refusal if the caller may not see the topic, there is no such partition, or this node does not lead it
     */
    public CompletableFuture<List<ProducerView>> producers(RequestContext context, TopicPartition partition) {
        access.check(context, "DescribeProducer", Need.topic(Action.ACTION_DESCRIBE, partition.getTopic()));
        PartitionReplica replica = served(state.topic(partition.getTopic()), partition.getPartition(), false);
        return replica.component(ReplicaProducers.class).all().thenApply(rows -> {
            Map<Long, ProducerView.Open> open = new HashMap<>();
            for (OpenTransaction one : replica.openTransactions()) {
                Long first = one.firstOffset();
                if (first != null) {
                    open.put(
                            one.stamp().getProducerId(),
                            new ProducerView.Open(
                                    one.stamp().getId(), one.stamp().getNumber(), first));
                }
            }
            List<ProducerView> producers = new ArrayList<>();
            rows.forEach((id, row) -> producers.add(
                    new ProducerView(id, row.getEpoch(), row.getNextSequence(), row.getLastMs(), open.get(id))));
            return producers;
        });
    }

    private PartitionReplica served(TopicRow topic, int partition, boolean mayFollow) {
        GroupId group = state.group(topic.getName(), partition);
        PartitionReplica replica = state.replica(group);
        if (replica == null || !(state.leads(replica) || (mayFollow && state.followsInSync(replica)))) {
            int leader = state.leader(group);
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, leader, state.apiAddress(leader));
        }
        return replica;
    }

    /** The stable offset of a partition, even if another node leads it. */
    public CompletableFuture<Long> end(RequestContext context, TopicPartition partition) {
        return lookUp(context, partition, OffsetSearch.LATEST, false);
    }

    private CompletableFuture<Long> lookUp(
            RequestContext context, TopicPartition partition, Start at, boolean uncommitted) {
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .addPartitions(partition)
                .setAt(at)
                .setUncommitted(uncommitted)
                .build();
        return operations
                .call(context, LogServiceGrpc.getLookupOffsetsMethod(), request)
                .thenApply(found -> {
                    PartitionOffset one = found.getOffsets(0);
                    if (one.hasError()) {
                        throw Refusal.of(
                                one.getError().getReason(), one.getError().getMessage());
                    }
                    return one.getOffset();
                });
    }
}
