package io.holdfast.node.gateway.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import java.util.List;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.junit.jupiter.api.Test;

class KafkaReplicasTest {
    @Test
    void shouldShowOnlyPartitionsWhoseNodesChange() {
        PartitionAssignment settled = PartitionAssignment.newBuilder()
                .addAllReplicaNodes(List.of(1, 2, 4))
                .build();
        TopicRow topic = TopicRow.newBuilder()
                .addAssignments(settled)
                .addAssignments(settled.toBuilder().setUnconfirmedChange(7)) // only its leader changes
                .addAssignments(settled.toBuilder()
                        .setUnconfirmedChange(8)
                        .addArrivingNodes(4)
                        .addLeavingNodes(3))
                .build();

        assertThat(KafkaReplicas.moves(topic))
                .containsExactly(new OngoingPartitionReassignment()
                        .setPartitionIndex(2)
                        .setReplicas(List.of(1, 2, 4, 3))
                        .setAddingReplicas(List.of(4))
                        .setRemovingReplicas(List.of(3)));
    }
}
