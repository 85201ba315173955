package io.holdfast.node.gateway.kafka.topic;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.PartitionView;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.jspecify.annotations.Nullable;

/** Shows how large replicas are, and which of them move to other nodes. Any thread. */
public final class KafkaReplicas {
    private final GatewayContext gateway;
    private final GatewayOperations operations;

    public KafkaReplicas(GatewayContext gateway) {
        this.gateway = gateway;
        this.operations = gateway.operations();
    }

    /** The sizes of this node's replicas. */
    public CompletableFuture<DescribeLogDirsResponseData> describeLogDirs(
            RequestContext context, DescribeLogDirsRequestData request) {
        return operations
                .call(
                        context,
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.newBuilder().setReplicas(true).build())
                .handle((found, failure) -> failure != null
                        ? new DescribeLogDirsResponseData().setErrorCode(KafkaErrors.ofCluster(failure))
                        : new DescribeLogDirsResponseData().setResults(List.of(folder(context, found, request))));
    }

    private DescribeLogDirsResult folder(
            RequestContext context, DescribeClusterResponse found, DescribeLogDirsRequestData request) {
        BiPredicate<String, Integer> wanted =
                named(request.topics(), DescribableLogDirTopic::topic, DescribableLogDirTopic::partitions);
        Set<String> visible =
                gateway.catalog().topics(context).map(TopicView::name).collect(Collectors.toSet());
        Map<String, DescribeLogDirsTopic> topics = new HashMap<>();
        for (ReplicaStatus replica : found.getReplicasList()) {
            String name = replica.getPartition().getTopic();
            int partition = replica.getPartition().getPartition();
            if (wanted.test(name, partition) && visible.contains(name)) {
                topics.computeIfAbsent(name, key -> new DescribeLogDirsTopic().setName(key))
                        .partitions()
                        .add(new DescribeLogDirsPartition()
                                .setPartitionIndex(partition)
                                .setPartitionSize(replica.getBytesOnDisk()));
            }
        }
        return new DescribeLogDirsResult()
                .setLogDir(gateway.config().dataDirectory().toString())
                .setTotalBytes(found.getFacts().getDiskBytes())
                .setUsableBytes(found.getFacts().getDiskFreeBytes())
                .setTopics(new ArrayList<>(topics.values()));
    }

    /** The moves that the cluster makes, for example while a node is drained. */
    public CompletableFuture<ListPartitionReassignmentsResponseData> listMoves(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        return operations
                .checked(
                        context,
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance(),
                        checked -> CompletableFuture.completedFuture(moves(checked, request)))
                .exceptionally(failure -> new ListPartitionReassignmentsResponseData()
                        .setErrorCode(KafkaErrors.ofCluster(failure))
                        .setErrorMessage(KafkaErrors.message(failure)));
    }

    private ListPartitionReassignmentsResponseData moves(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        ListPartitionReassignmentsResponseData response =
                new ListPartitionReassignmentsResponseData().setErrorMessage(null);
        BiPredicate<String, Integer> wanted = named(
                request.topics(),
                ListPartitionReassignmentsTopics::name,
                ListPartitionReassignmentsTopics::partitionIndexes);
        for (TopicView topic : gateway.catalog().topics(context).toList()) {
            List<OngoingPartitionReassignment> moves = moves(topic.partitions()).stream()
                    .filter(one -> wanted.test(topic.name(), one.partitionIndex()))
                    .toList();
            if (!moves.isEmpty()) {
                response.topics()
                        .add(new OngoingTopicReassignment()
                                .setName(topic.name())
                                .setPartitions(moves));
            }
        }
        return response;
    }

    /** Whether a request names a partition. A request without a list of topics names all. */
    private static <T> BiPredicate<String, Integer> named(
            @Nullable Iterable<T> topics, Function<T, String> name, Function<T, List<Integer>> partitions) {
        if (topics == null) {
            return (topic, partition) -> true;
        }
        SetMultimap<String, Integer> named = HashMultimap.create();
        topics.forEach(topic -> named.putAll(name.apply(topic), partitions.apply(topic)));
        return named::containsEntry;
    }

    /** As in Kafka, a partition that moves has the replicas from before and after the move. */
    static List<OngoingPartitionReassignment> moves(List<PartitionView> partitions) {
        List<OngoingPartitionReassignment> moves = new ArrayList<>();
        for (int p = 0; p < partitions.size(); p++) {
            PartitionView one = partitions.get(p);
            if (!one.arriving().isEmpty() || !one.leaving().isEmpty()) {
                moves.add(new OngoingPartitionReassignment()
                        .setPartitionIndex(p)
                        .setReplicas(Stream.concat(one.replicas().stream(), one.leaving().stream())
                                .distinct()
                                .toList())
                        .setAddingReplicas(one.arriving())
                        .setRemovingReplicas(one.leaving()));
            }
        }
        return moves;
    }
}
