package io.holdfast.node.placement;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ChangeReplicasCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.ReplicaChange;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.MetadataLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which hand-overs begin and end, and what the metadata make of late commands. */
class EngineMoverTest {
    private final MetadataLog metadata = new MetadataLog(PARTITION_ENGINE_RATIS);
    private final ClusterState state = new ClusterState("c", 1);
    private boolean leads = true;
    private long nanos;
    private final EngineMover mover = new EngineMover(
            state,
            () -> leads,
            (command, patience) -> {
                metadata.apply(command.toBuilder());
                return CompletableFuture.completedFuture(null);
            },
            () -> nanos);

    @BeforeEach
    void register() {
        for (int node = 1; node <= 4; node++) {
            metadata.register(NodeRow.newBuilder().setNodeId(node).build());
        }
    }

    /** Returns the partitions whose hand-over has begun. */
    private List<GroupId> step() {
        state.publish(metadata.image());
        mover.step();
        state.publish(metadata.image());
        return EngineProgress.of(state).remaining().stream()
                .map(EngineProgress.Remaining::group)
                .filter(group -> metadata.partition(group).getHandOver() != 0)
                .toList();
    }

    private void finish(GroupId group) {
        metadata.end(group, metadata.partition(group).getHandOver(), true);
    }

    private GroupId oneMoving() {
        GroupId group = metadata.create("a", 1, 1, 2, 3).get(0);
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        assertThat(step()).containsExactly(group);
        return group;
    }

    @Test
    void shouldStoreNothingIfTheTargetIsTheEngineOfTheFormation() {
        GroupId group = metadata.create("a", 1, 1).get(0);

        metadata.setTarget(PARTITION_ENGINE_RATIS);

        assertThat(metadata.image().engines().hasChanged()).isFalse();
        assertThat(metadata.partition(group).hasEngine()).isFalse();
        assertThat(step()).isEmpty();
    }

    @Test
    void shouldMoveAFewAtATimeAndStartNewPartitionsOnTheTarget() {
        List<GroupId> groups = metadata.create("a", EngineMover.MOVING_MAX + 1, 1, 2, 3);
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        metadata.create("new", 2, 1, 2, 3);

        assertThat(step()).isEqualTo(groups.subList(0, EngineMover.MOVING_MAX));
        assertThat(step()).hasSize(EngineMover.MOVING_MAX);
        finish(groups.get(0));
        assertThat(step()).isEqualTo(groups.subList(1, groups.size()));
        step().forEach(this::finish);

        assertThat(step()).isEmpty();
        assertThat(EngineProgress.of(state).done()).isEqualTo(groups.size() + 2);
    }

    @Test
    void shouldLetPartitionsWaitForANodeThatIsDownAndMoveTheOthers() {
        GroupId waiting = oneMoving();
        metadata.setTarget(PARTITION_ENGINE_RATIS);
        GroupId other = metadata.create("b", 1, 1, 2, 4).get(0);
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        assertThat(step()).containsExactly(waiting, other);

        state.setDown(3, true);
        assertThat(step()).containsExactly(other);
        assertThat(EngineProgress.of(state).at(EngineProgress.Step.NODE_DOWN))
                .containsExactly(new EngineProgress.Remaining("a", waiting, EngineProgress.Step.NODE_DOWN, List.of(3)));

        finish(other);
        state.setDown(3, false);
        nanos += EngineMover.AGAIN_AFTER.toNanos();
        assertThat(step()).containsExactly(waiting);
    }

    @Test
    void shouldCancelASlowHandOverAndPreferPartitionsThatHaveNotFailed() {
        List<GroupId> groups = metadata.create("a", EngineMover.MOVING_MAX + 1, 1, 2, 3);
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        step();

        nanos += EngineMover.PATIENCE.toNanos() + 1;

        assertThat(step()).isEmpty();
        assertThat(step()).hasSize(EngineMover.MOVING_MAX).contains(groups.get(EngineMover.MOVING_MAX));
    }

    @Test
    void shouldCancelTheHandOversOfAnEarlierLeaderAndIgnoreTheirLateSeals() {
        GroupId group = oneMoving();
        long first = metadata.partition(group).getHandOver();
        leads = false;
        assertThat(step()).containsExactly(group);
        leads = true;
        assertThat(step()).isEmpty();
        assertThat(step()).containsExactly(group);

        metadata.end(group, first, true);

        assertThat(metadata.partition(group).getEngine()).isEqualTo(PARTITION_ENGINE_RATIS);
        assertThat(metadata.partition(group).getHandOver()).isGreaterThan(first);
    }

    @Test
    void shouldNotUndoOrRepeatAHandOverThatHasSucceeded() {
        GroupId group = oneMoving();
        long handOver = metadata.partition(group).getHandOver();
        finish(group);

        metadata.end(group, handOver, false);

        assertThat(metadata.begin(group, PARTITION_ENGINE_SHARED)).isZero();
        assertThat(metadata.begin(group, PARTITION_ENGINE_RATIS)).isZero();
        assertThat(metadata.partition(group).getEngine()).isEqualTo(PARTITION_ENGINE_SHARED);
    }

    @Test
    void shouldCancelAHandOverWhenTheMembersChange() {
        GroupId group = oneMoving();
        long handOver = metadata.partition(group).getHandOver();

        metadata.apply(MetadataCommand.newBuilder()
                .setChangeReplicas(ChangeReplicasCommand.newBuilder()
                        .addChanges(ReplicaChange.newBuilder()
                                .setTopicId(group.topicId())
                                .addAllExpectedNodes(List.of(1, 2, 3))
                                .addAllReplicaNodes(List.of(1, 2, 4)))));
        metadata.end(group, handOver, true);

        assertThat(metadata.partition(group).getEngine()).isEqualTo(PARTITION_ENGINE_RATIS);
        assertThat(metadata.begin(group, PARTITION_ENGINE_SHARED)).isZero();
    }
}
