package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.PartitionKeys;
import io.holdfast.v1.SplitOff;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicPlanTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 1", "3, 3, 3", "4, 3, 3", "5, 5, 3", "2, 2, 1"})
    void shouldChooseAnOddNumberOfReplicasUpToThree(int joined, int meant, int replicas) {
        assertThat(TopicPlan.plan(image(joined), meant, withDown(id -> false), "t", 0, 0, 100)
                        .getReplicas())
                .isEqualTo(replicas);
    }

    @Test
    void shouldRefuseRatherThanKeepOneCopyWhenNodesAreStillToCome() {
        assertThatThrownBy(() -> TopicPlan.plan(image(1), 3, withDown(id -> false), "t", 0, 0, 100))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("start more nodes");
        assertThat(TopicPlan.plan(image(1), 3, withDown(id -> false), "t", 0, 1, 100)
                        .getReplicas())
                .as("one copy, for those who ask for it")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false", "2, false", "-1, false"})
    void shouldRestoreOnlyParentsThatAreOlderThanTheirChildren(int parent, boolean valid) {
        List<PartitionKeys> keys = List.of(
                PartitionKeys.newBuilder().setHashLast(9).build(),
                PartitionKeys.newBuilder()
                        .setHashFirst(10)
                        .setHashLast(19)
                        .setSplitOff(SplitOff.newBuilder().setParent(parent).setParentEnd(5))
                        .build(),
                PartitionKeys.newBuilder().setHashFirst(20).setHashLast(-1).build());
        CreateTopicCommand topic = TopicPlan.plan(image(1), 1, withDown(id -> false), "t", 3, 1, 100);

        if (valid) {
            assertThat(TopicPlan.withKeys(topic, keys)
                            .getAssignments(1)
                            .getParent()
                            .getPartition())
                    .isEqualTo(parent);
        } else {
            assertThatThrownBy(() -> TopicPlan.withKeys(topic, keys)).isInstanceOf(Refusal.class);
        }
    }

    /** Each digit is a node. */
    @ParameterizedTest
    @CsvSource({
        "3, 3, '', 3, 12",
        "3, 23, '', 3, 12",
        "3, 123, '', 3, 12",
        "3, '', 3, 3, 123",
        "3, 3, 2, 3, 123",
        "3, 3, 3, 3, 12",
        "4, '', 2, 3, 134",
        "5, '', 12, 3, 345",
        "3, 2, 1, 1, 3",
        "1, 1, '', 1, 1"
    })
    void shouldPlaceAMajorityOnNodesThatAnswer(
            int nodes, String notActive, String down, int replicas, String expected) {
        for (NodeState state :
                List.of(NodeState.NODE_STATE_CORDONED, NodeState.NODE_STATE_DRAINING, NodeState.NODE_STATE_REMOVING)) {
            MetadataImage image = image(nodes);
            for (int node : digits(notActive)) {
                image = image.withNodeState(node, state);
            }

            CreateTopicCommand created =
                    TopicPlan.plan(image, nodes, withDown(digits(down)::contains), "t", 4, replicas, 100);
            TopicRow topic = TopicRow.newBuilder()
                    .setReplicas(created.getReplicas())
                    .addAllAssignments(created.getAssignmentsList())
                    .build();
            List<PartitionAssignment> all = new ArrayList<>(created.getAssignmentsList());
            all.addAll(TopicPlan.grow(image, withDown(digits(down)::contains), topic, 8, 100)
                    .getAssignmentsList());

            assertThat(created.getReplicas())
                    .as("the number that the planner restores")
                    .isEqualTo(replicas);
            assertThat(all)
                    .hasSize(8)
                    .allSatisfy(one -> assertThat(one.getReplicaNodesList())
                            .containsExactlyInAnyOrderElementsOf(digits(expected)));
        }
    }

    @Test
    void shouldPlaceNothingOnNodesThatWereDeclaredLost() throws IOException {
        NavigableMap<Integer, NodeRow> rows = new TreeMap<>(image(3).nodes());
        MetadataCommand recovery = MetadataCommand.newBuilder()
                .setBeginRecovery(
                        BeginRecoveryCommand.newBuilder().addLost(rows.get(2)).addLost(rows.get(3)))
                .build();
        MetadataImage image = MetadataCommands.apply(image(3), 10, 0, recovery, MetadataReply.newBuilder());

        assertThat(TopicPlan.plan(image, 1, withDown(id -> id != 1), "t", 1, 0, 1)
                        .getAssignments(0)
                        .getReplicaNodesList())
                .containsExactly(1);
    }

    private static List<Integer> digits(String text) {
        return text.chars().mapToObj(Character::getNumericValue).toList();
    }

    private static MetadataImage image(int nodes) {
        NavigableMap<Integer, NodeRow> rows = new TreeMap<>();
        for (int id = 1; id <= nodes; id++) {
            rows.put(
                    id,
                    NodeRow.newBuilder().setNodeId(id).setIncarnation("i" + id).build());
        }
        ClusterNodes cluster = new ClusterNodes(rows, new TreeMap<>(), List.of(), 1, 0);
        return MetadataImage.EMPTY.with(nodes, cluster);
    }

    private static ClusterState withDown(IntPredicate isDown) {
        ClusterState state = new ClusterState("c", 1);
        IntStream.range(1, 10).filter(isDown).forEach(node -> state.setDown(node, true));
        return state;
    }
}
