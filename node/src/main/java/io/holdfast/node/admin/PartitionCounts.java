package io.holdfast.node.admin;

import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.PartitionSample;
import io.holdfast.v1.TopicPartition;
import java.util.Collection;
import java.util.Map;

/** How many topics and partitions a cluster has, and how many partitions lack replicas that are in sync. */
final class PartitionCounts {
    static final int EXAMPLES_MAX = 10;

    private PartitionCounts() {}

    static void add(
            DescribeClusterResponse.Builder response,
            Collection<TopicRow> topics,
            Map<TopicPartition, GroupHealth> impaired) {
        for (TopicRow topic : topics) {
            if (TopicRole.permits(topic, TopicUse.LIST)) {
                response.setTopics(response.getTopics() + 1)
                        .setPartitions(response.getPartitions() + topic.getAssignmentsCount());
            }
        }
        PartitionSample.Builder unavailable = PartitionSample.newBuilder();
        PartitionSample.Builder underReplicated = PartitionSample.newBuilder();
        impaired.forEach((partition, health) -> add(health.isAvailable() ? underReplicated : unavailable, partition));
        response.setUnavailable(unavailable).setUnderReplicated(underReplicated);
    }

    private static void add(PartitionSample.Builder sample, TopicPartition partition) {
        sample.setCount(sample.getCount() + 1);
        if (sample.getExamplesCount() < EXAMPLES_MAX) {
            sample.addExamples(partition);
        }
    }
}
