package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.metadata.ClusterHealth;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.MetadataLog;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 leads a partition whose preferred leader is node 2. */
class LeaderSpreadTest {
    private static final GroupId PARTITION = GroupId.ofPartition(1, 0);
    private static final String INCARNATION = "second";
    private static final HealthReport READY =
            HealthReport.newBuilder().setMetadataVersion(1).build();

    private final ClusterState state = new ClusterState("c", 1);

    @BeforeEach
    void register() {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
        metadata.register(
                NodeRow.newBuilder().setNodeId(2).setIncarnation(INCARNATION).build());
        state.publish(metadata.image());
    }

    @Test
    void shouldWaitUntilTheNodeIsReady() {
        assertThat(canTakeOver(ClusterHealth.NOT_EXAMINED, true)).isFalse();
        assertThat(canTakeOver(READY.toBuilder().setNotReady("catching up").build(), true))
                .isFalse();
        assertThat(canTakeOver(READY, true)).isTrue();
    }

    @Test
    void shouldNotTrustTheLastReportOfANodeThatIsDown() {
        state.setDown(2, true);

        assertThat(canTakeOver(READY, true)).isFalse();
    }

    @Test
    void shouldNeedAnIntactReplicaThatHasCaughtUp() {
        assertThat(canTakeOver(READY, false)).isFalse();

        state.damaged().reported(2, Set.of(PARTITION), Set.of());

        assertThat(canTakeOver(READY, true)).isFalse();
    }

    private boolean canTakeOver(HealthReport report, boolean isCaughtUp) {
        state.health().reported(2, INCARNATION, report);
        ReplicatedGroup group = Reflection.newProxy(
                ReplicatedGroup.class,
                (proxy, method, arguments) -> method.getName().equals("group") ? PARTITION : isCaughtUp);
        return LeaderSpread.canTakeOver(state, group, 2);
    }
}
