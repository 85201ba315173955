package io.holdfast.node.admin;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.NodeStatus;
import io.holdfast.v1.PartitionSample;
import io.holdfast.v1.TopicPartition;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/** How many topics and partitions a cluster has, and how many partitions lack replicas because nodes do not answer. */
final class PartitionCounts {
    static final int EXAMPLES_MAX = 10;

    private final PartitionSample.Builder unavailable = PartitionSample.newBuilder();
    private final PartitionSample.Builder underReplicated = PartitionSample.newBuilder();
    private final Set<Integer> silentNodes;

    private PartitionCounts(Set<Integer> silentNodes) {
        this.silentNodes = silentNodes;
    }

    /** @param response has the status of all nodes */
    static void add(DescribeClusterResponse.Builder response, Collection<TopicRow> topics) {
        PartitionCounts counts = new PartitionCounts(response.getNodesList().stream()
                .filter(node -> !node.getReachable())
                .map(NodeStatus::getNode)
                .map(node -> node.getNodeId())
                .collect(Collectors.toSet()));
        for (TopicRow topic : topics) {
            if (!SystemTopics.isSystem(topic.getName())) {
                response.setTopics(response.getTopics() + 1)
                        .setPartitions(response.getPartitions() + topic.getAssignmentsCount());
                if (!counts.silentNodes.isEmpty()) {
                    counts.look(topic);
                }
            }
        }
        response.setUnavailable(counts.unavailable).setUnderReplicated(counts.underReplicated);
    }

    private void look(TopicRow topic) {
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            int replicas = topic.getAssignments(p).getReplicaNodesCount();
            long silent = topic.getAssignments(p).getReplicaNodesList().stream()
                    .filter(silentNodes::contains)
                    .count();
            if (silent > 0) {
                add(2 * silent >= replicas ? unavailable : underReplicated, topic, p);
            }
        }
    }

    private static void add(PartitionSample.Builder sample, TopicRow topic, int partition) {
        sample.setCount(sample.getCount() + 1);
        if (sample.getExamplesCount() < EXAMPLES_MAX) {
            sample.addExamples(TopicPartition.newBuilder()
                    .setTopic(topic.getName())
                    .setTopicId(topic.getTopicId())
                    .setPartition(partition));
        }
    }
}
