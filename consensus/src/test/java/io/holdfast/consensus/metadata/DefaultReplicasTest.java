package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RaiseReplicasCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.v1.NodeState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultReplicasTest {
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;
    private int supported = FeatureLevel.FIFTH;

    @Test
    void shouldWaitForThreeActiveNodesAndKeepAChosenNumber() throws IOException {
        join(1, 2);
        raiseLevel();
        create(topic("default").setDefaultReplicas(true));
        create(topic("chosen").setDefaultReplicas(false));
        assertThat(withThreeReplicas()).isEmpty();

        join(3);
        image = image.withNodeState(3, NodeState.NODE_STATE_DRAINING);
        assertThat(withThreeReplicas()).isEmpty();

        image = image.withNodeState(3, NodeState.NODE_STATE_ACTIVE);
        assertThat(withThreeReplicas()).containsExactly("default");

        apply(MetadataCommand.newBuilder()
                .setUpdateTopic(
                        UpdateTopicCommand.newBuilder().setName("default").setReplicas(1)));
        assertThat(withThreeReplicas()).isEmpty();
    }

    @Test
    void shouldRaiseAllOlderTopicsOfASmallCluster() throws IOException {
        join(1);
        create(topic("older"));
        raiseLevel();
        assertThat(withThreeReplicas()).isEmpty();

        join(2, 3);

        assertThat(withThreeReplicas()).containsExactly("older");
    }

    @Test
    void shouldRaiseOnlyTheNodesOwnOlderTopicsInALargeCluster() throws IOException {
        join(1, 2, 3);
        create(topic("older"));
        create(topic("letters").setDeadLettersOf(1));
        create(topic(SubjectHomes.FALLBACK));
        create(topic(SchemaTopic.NAME).setConfig(SchemaTopic.CONFIG));
        assertThat(withThreeReplicas()).isEmpty();

        raiseLevel();

        assertThat(withThreeReplicas()).containsExactlyInAnyOrder("letters", SubjectHomes.FALLBACK, SchemaTopic.NAME);
    }

    /** After a round of the controller. */
    private List<String> withThreeReplicas() throws IOException {
        if (DefaultReplicas.isDue(image)) {
            apply(MetadataCommand.newBuilder().setRaiseReplicas(RaiseReplicasCommand.getDefaultInstance()));
        }
        assertThat(DefaultReplicas.isDue(image)).isFalse();
        return image.topics().values().stream()
                .filter(topic -> topic.getReplicas() == 3)
                .map(TopicRow::getName)
                .toList();
    }

    private static CreateTopicCommand.Builder topic(String name) {
        return CreateTopicCommand.newBuilder()
                .setName(name)
                .setReplicas(1)
                .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1));
    }

    private void create(CreateTopicCommand.Builder topic) throws IOException {
        apply(MetadataCommand.newBuilder().setCreateTopic(topic));
    }

    private void join(int... nodes) throws IOException {
        for (int node : nodes) {
            apply(MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder()
                                    .setNodeId(node)
                                    .setIncarnation("i")
                                    .setFeatureLevel(supported)
                                    .setApiAddress("h" + node + ":1")
                                    .setRaftAddress("h" + node + ":2"))));
        }
    }

    private void raiseLevel() throws IOException {
        supported = FeatureLevel.SIXTH;
        for (int node : image.nodes().keySet()) {
            join(node);
        }
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.SIXTH)));
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        image = MetadataCommands.apply(image, ++index, index, command.build(), MetadataReply.newBuilder());
        image = MetadataImage.of(image.toRow(index, 1, index)); // as after a restart
    }
}
