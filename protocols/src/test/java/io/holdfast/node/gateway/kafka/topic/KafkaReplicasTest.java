package io.holdfast.node.gateway.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.PartitionView;
import java.util.List;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.junit.jupiter.api.Test;

class KafkaReplicasTest {
    @Test
    void shouldShowOnlyPartitionsWhoseNodesChange() {
        List<Integer> replicas = List.of(1, 2, 4);
        List<PartitionView> partitions = List.of(
                new PartitionView(1, replicas, List.of(), List.of(), List.of()),
                new PartitionView(2, replicas, List.of(1), List.of(), List.of()), // only its leader changes
                new PartitionView(1, replicas, List.of(), List.of(4), List.of(3)));

        assertThat(KafkaReplicas.moves(partitions))
                .containsExactly(new OngoingPartitionReassignment()
                        .setPartitionIndex(2)
                        .setReplicas(List.of(1, 2, 4, 3))
                        .setAddingReplicas(List.of(4))
                        .setRemovingReplicas(List.of(3)));
    }
}
