package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.ReplicaState;
import io.holdfast.v1.TopicPartition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionCountsTest {
    private static TopicRow topic(String name, List<List<Integer>> replicaNodes) {
        TopicRow.Builder topic = TopicRow.newBuilder().setName(name);
        replicaNodes.forEach(
                nodes -> topic.addAssignments(PartitionAssignment.newBuilder().addAllReplicaNodes(nodes)));
        return topic.build();
    }

    /** A cluster of four nodes, of which only the first two answer. */
    private static DescribeClusterResponse count(TopicRow... topics) {
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder();
        Map<TopicPartition, GroupHealth> impaired = new LinkedHashMap<>();
        for (TopicRow topic : topics) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                Map<Integer, ReplicaState> replicas = Maps.toMap(
                        topic.getAssignments(p).getReplicaNodesList(),
                        node -> node <= 2 ? ReplicaState.REPLICA_STATE_IN_SYNC : ReplicaState.REPLICA_STATE_DOWN);
                if (replicas.containsValue(ReplicaState.REPLICA_STATE_DOWN)) {
                    impaired.put(
                            TopicPartition.newBuilder()
                                    .setTopic(topic.getName())
                                    .setPartition(p)
                                    .build(),
                            new GroupHealth(replicas, replicas.keySet(), replicas.size()));
                }
            }
        }
        PartitionCounts.add(response, List.of(topics), impaired);
        return response.build();
    }

    @Test
    void shouldTellPartitionsWithoutAMajorityFromThoseThatLackAReplica() {
        DescribeClusterResponse cluster =
                count(topic("orders", List.of(List.of(1, 2), List.of(1, 2, 3), List.of(1, 3, 4), List.of(2, 4))));

        assertThat(cluster.getPartitions()).isEqualTo(4);
        assertThat(cluster.getUnderReplicated().getExamplesList())
                .extracting(TopicPartition::getPartition)
                .containsExactly(1);
        assertThat(cluster.getUnavailable().getExamplesList())
                .extracting(TopicPartition::getPartition)
                .containsExactly(2, 3);
        assertThat(cluster.getUnavailable().getCount()).isEqualTo(2);
    }

    @Test
    void shouldCountTopicsOfTheClusterItselfOnlyIfTheyAreImpaired() {
        DescribeClusterResponse cluster = count(
                topic("orders", List.of(List.of(1))), topic("__consumer-groups", List.of(List.of(3), List.of(4))));

        assertThat(cluster.getTopics()).isEqualTo(1);
        assertThat(cluster.getPartitions()).isEqualTo(1);
        assertThat(cluster.getUnavailable().getCount()).isEqualTo(2);
    }

    @Test
    void shouldNameSomeOfManyPartitions() {
        DescribeClusterResponse cluster = count(topic("orders", Collections.nCopies(500, List.of(3))));

        assertThat(cluster.getUnavailable().getCount()).isEqualTo(500);
        assertThat(cluster.getUnavailable().getExamplesCount()).isEqualTo(10);
    }
}
