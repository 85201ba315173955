package io.holdfast.node.admin;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.placement.EngineProgress;
import io.holdfast.node.placement.EngineProgress.Remaining;
import io.holdfast.node.placement.EngineProgress.Step;
import io.holdfast.v1.EngineFinding;
import io.holdfast.v1.EngineLoad;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineFindingsTest {
    private static final EngineLoad ROOMY = EngineLoad.newBuilder()
            .setNodeId(2)
            .setOpenMax(192)
            .setBusyReplicas(192)
            .setJournalBytesMax(1 << 30)
            .setDiskFreeBytes(1 << 30)
            .build();

    @Test
    void shouldObjectToRatisForMoreBusyPartitionsThanItKeepsOpen() {
        EngineLoad busy = ROOMY.toBuilder().setBusyReplicas(193).build();

        assertThat(obstacles(PARTITION_ENGINE_RATIS, ROOMY)).isEmpty();
        assertThat(obstacles(PARTITION_ENGINE_SHARED, busy)).isEmpty();
        assertThat(obstacles(PARTITION_ENGINE_RATIS, busy))
                .singleElement()
                .asString()
                .contains("node 2 has 193 busy partitions, but Ratis can keep only 192 open");
    }

    @Test
    void shouldObjectToAJournalWithoutRoom() {
        EngineLoad full = ROOMY.toBuilder().setDiskFreeBytes(100 << 20).build();

        assertThat(obstacles(PARTITION_ENGINE_RATIS, full)).isEmpty();
        assertThat(obstacles(PARTITION_ENGINE_SHARED, full))
                .containsExactly("node 2 has 100 MiB of free disk space, but its journal can take 1024 MiB");
    }

    @Test
    void shouldNameWhatEachPartitionWaitsFor() {
        EngineProgress progress = toShared(
                at(0, Step.NODE_DOWN, 3),
                at(1, Step.NODE_DOWN, 2, 3),
                at(2, Step.REPLICA_DAMAGED, 1),
                at(3, Step.REPLICAS_MOVING, 4),
                at(4, Step.QUEUED));

        assertThat(EngineFindings.waits(progress, true))
                .extracting(EngineFinding::getProblem)
                .containsExactly(
                        "nodes 2, 3 are down, and have replicas of 2 partitions (orders/0, orders/1)",
                        "replicas of partition orders/2 are damaged on node 1",
                        "replicas of partition orders/3 are moving between nodes");
        assertThat(EngineFindings.obstacles(progress, List.of(ROOMY))).hasSize(2);
    }

    @Test
    void shouldNameThePartitionsOfAMoveThatIsStuckForAnUnknownReason() {
        EngineProgress progress = toShared(at(0, Step.QUEUED), at(1, Step.MOVING));

        assertThat(EngineFindings.waits(progress, false)).isEmpty();
        assertThat(EngineFindings.waits(progress, true)).singleElement().satisfies(finding -> {
            assertThat(finding.getProblem()).endsWith("partition orders/1");
            assertThat(finding.getAdvice()).endsWith("holdfast cluster engine ratis");
        });
    }

    @Test
    void shouldCallAMoveStuckAfterAMinuteWithoutProgress() {
        MoveWatch watch = new MoveWatch();
        long minute = MoveWatch.STUCK_AFTER.toNanos();
        EngineProgress two = toShared(at(0, Step.MOVING), at(1, Step.QUEUED));

        assertThat(watch.observe(two, 0)).isFalse();
        assertThat(watch.observe(two, minute - 1)).isFalse();
        assertThat(watch.observe(two, minute)).isTrue();
        assertThat(watch.observe(toShared(at(1, Step.MOVING)), 2 * minute)).isFalse();
        assertThat(watch.observe(toShared(), 3 * minute)).isFalse();
        assertThat(watch.observe(toShared(), 9 * minute)).isFalse();
    }

    @Test
    void shouldNameTheCommandIfOneNodeHasOutgrownRatis() {
        EngineLoad overloaded =
                ROOMY.toBuilder().setNodeId(3).setOutgrown("writes wait").build();

        assertThat(EngineFindings.outgrown(List.of(ROOMY))).isEmpty();
        assertThat(EngineFindings.outgrown(List.of(ROOMY, overloaded))).hasValueSatisfying(finding -> {
            assertThat(finding.getProblem()).contains("outgrown Ratis", "node 3", "writes wait");
            assertThat(finding.getAdvice()).endsWith("holdfast cluster engine shared --plan");
        });
    }

    private static List<String> obstacles(PartitionEngine target, EngineLoad node) {
        return EngineFindings.obstacles(new EngineProgress(target, 0, List.of()), List.of(node)).stream()
                .map(EngineFinding::getProblem)
                .toList();
    }

    private static EngineProgress toShared(Remaining... remaining) {
        return new EngineProgress(PARTITION_ENGINE_SHARED, 0, List.of(remaining));
    }

    private static Remaining at(int partition, Step step, Integer... nodes) {
        return new Remaining("orders", GroupId.ofPartition(1, partition), step, List.of(nodes));
    }
}
