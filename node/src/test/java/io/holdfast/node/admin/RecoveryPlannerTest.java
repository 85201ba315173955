package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.ListedSurvivor;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.v1.PlanRecoveryRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A cluster of five nodes at feature level 2, with one partition on nodes 1 to 3. The incarnation of each node is "a". */
class RecoveryPlannerTest {
    private final MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
    private final Map<Integer, RecoveryPlanner.Answer> answers = new HashMap<>();
    private final GroupId group;

    RecoveryPlannerTest() {
        IntStream.rangeClosed(1, 5).forEach(id -> metadata.register(node(id, "a")));
        group = metadata.create("orders", 1, 1, 2, 3).get(0);
        List.of(1, 4, 5).forEach(id -> run(id, "a"));
    }

    @Test
    void shouldPlanARecoveryOnceAndApplyThatOfALowerLevel() {
        survives(1, "1-a 2-a 3-a");
        assertThat(planner(2, 3).plan().getObstaclesList()).isEmpty();

        begin(2, 3);

        assertThat(metadata.image().supports(FeatureLevel.THIRD)).isTrue();
        assertThat(planner(2, 3).plan().getPartitionsList())
                .as("it is under way")
                .isEmpty();
    }

    @Test
    void shouldRemoveOnlyTheOldIncarnationOfANodeThatHasReturnedEmpty() {
        survives(1, "1-a 2-a 3-a");
        String confirmed = planner(2, 3).plan().getPlanId();

        run(2, "b");

        assertThat(planner(2, 3).plan().getPlanId()).isEqualTo(confirmed);
        assertThat(planner(2, 3).plan().getObstaclesList()).isEmpty();
        assertThat(planner(2, 3).command().getLostList())
                .map(NodeRow::getIncarnation)
                .containsExactly("a", "a");
    }

    @Test
    void shouldKeepAConfirmedPlanWhileTopicsChange() {
        survives(1, "1-a 2-a 3-a");
        String confirmed = planner(2, 3).plan().getPlanId();

        metadata.apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("orders")));
        assertThat(planner(2, 3).plan().getPlanId()).isEqualTo(confirmed);

        metadata.create("without-survivor", 1, 2);
        assertThat(planner(2, 3).plan().getPlanId()).isNotEqualTo(confirmed);
    }

    @Test
    void shouldNeedBothMajoritiesOfAChangeOfMembers() {
        run(2, "a");
        survives(2, "1-a 2-a 3-a");
        survives(1, "1-a 2-a 3-a");
        answers.remove(4);
        assertThat(planner(3, 4).plan().getPartitionsList()).isEmpty();

        survives(1, "1-a 2-a 3-a", "1-a 2-a 3-a 4-a");

        assertThat(planner(3, 4).plan().getPartitionsList()).hasSize(1);
    }

    @Test
    void shouldWaitForASurvivorThatDoesNotAnswer() {
        answers.remove(1);

        assertThat(planner(2, 3).plan().getObstacles(0)).contains("start node 1");
    }

    @Test
    void shouldPlanAgainIfTheSurvivorIsLostMeanwhile() {
        survives(1, "1-a 2-a 3-a");
        begin(2, 3);

        answers.remove(1);

        assertThat(planner(1, 2, 3).plan().getObstaclesList())
                .singleElement()
                .asString()
                .contains("--accept-empty");
    }

    @Test
    void shouldNotCountLostNodesAgainstTheRemainingOnes() {
        survives(1, "1-a 2-a 3-a");
        ClusterState state = new ClusterState("c", 1);
        List.of(2, 3, 4).forEach(id -> state.setDown(id, true));

        begin(2, 3);
        state.publish(metadata.image());

        assertThat(state.isCutOff()).isFalse();
    }

    private static NodeRow node(int id, String incarnation) {
        return NodeRow.newBuilder()
                .setNodeId(id)
                .setIncarnation(incarnation)
                .setFeatureLevel(FeatureLevel.THIRD)
                .build();
    }

    private void run(int id, String incarnation) {
        metadata.apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(node(id, incarnation))));
        answers.put(id, new RecoveryPlanner.Answer(node(id, incarnation), List.of()));
    }

    private void survives(int id, String... voterSets) {
        ListedSurvivor.Builder replica = ListedSurvivor.newBuilder()
                .setPartition(MetadataLog.name(group))
                .setSurvivor(Survivor.newBuilder().setNodeId(id));
        for (String voters : voterSets) {
            replica.addVoterSetsBuilder().addAllNames(List.of(voters.split(" ")));
        }
        answers.put(id, new RecoveryPlanner.Answer(node(id, "a"), List.of(replica.build())));
    }

    private void begin(Integer... lost) {
        metadata.apply(
                MetadataCommand.newBuilder().setBeginRecovery(planner(lost).command()));
    }

    private RecoveryPlanner planner(Integer... lost) {
        return new RecoveryPlanner(
                metadata.image(),
                metadata.image(),
                PlanRecoveryRequest.newBuilder().addAllLostNodes(List.of(lost)).build(),
                answers);
    }
}
