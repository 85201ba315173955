package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.QueueConfig;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterPlansTest {
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    @Test
    void shouldGiveMoreReplicasToAShardButNotToADeletedTopic() throws IOException {
        for (int node = 1; node <= 3; node++) {
            apply(MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder()
                                    .setNodeId(node)
                                    .setIncarnation("i")
                                    .setApiAddress("h" + node + ":1")
                                    .setRaftAddress("h" + node + ":2"))));
        }
        for (String topic : List.of(SystemTopics.SESSIONS, "jobs")) {
            apply(MetadataCommand.newBuilder()
                    .setCreateTopic(CreateTopicCommand.newBuilder()
                            .setName(topic)
                            .setReplicas(1)
                            .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1))));
        }
        apply(MetadataCommand.newBuilder()
                .setCreateGroup(CreateGroupCommand.newBuilder()
                        .setTopic("jobs")
                        .setName("workers")
                        .setConfig(QueueConfig.newBuilder()
                                .setDeadLetterExchange(DeadLetterExchange.getDefaultInstance()))));
        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("jobs").setDrains(true)));

        assertThat(ClusterPlans.partitions(image, group -> Set.of(), group -> Set.of(), group -> Set.of()))
                .map(PlannedPartition::replicas)
                .as("the deleted topic, then the shard")
                .containsExactly(1, 3);
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        image = MetadataCommands.apply(image, ++index, 0, command.build(), MetadataReply.newBuilder());
    }
}
