package io.holdfast.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.replica.MetadataLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 of three is the preferred leader of all partitions. */
class ClusterDisksTest {
    private static final DiskReport SLOW = DiskReport.newBuilder()
            .setDelayMs(1_024)
            .setIsSick(true)
            .setTrouble("the disk is slow")
            .build();

    private final ClusterState state = new ClusterState("c", 1);
    private final ClusterDisks disks = state.disks();
    private GroupId triple;
    private GroupId pair;
    private GroupId single;

    @BeforeEach
    void register() {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
        for (int node = 1; node <= 3; node++) {
            metadata.register(
                    NodeRow.newBuilder().setNodeId(node).setIncarnation("i").build());
            state.health()
                    .reported(
                            node,
                            "i",
                            HealthReport.newBuilder().setMetadataVersion(1).build());
        }
        triple = metadata.create("triple", 1, 1, 2, 3).get(0);
        pair = metadata.create("pair", 1, 1, 2).get(0);
        single = metadata.create("single", 1, 1).get(0);
        state.publish(metadata.image());
    }

    @Test
    void shouldLeaveOnlyTheGroupsThatCanDoWithoutTheDisk() {
        disks.reported(1, SLOW);

        assertThat(disks.participation(triple)).isEqualTo(Participation.FOLLOWER);
        assertThat(disks.participation(pair)).isEqualTo(Participation.FULL);
        assertThat(disks.participation(single)).isEqualTo(Participation.FULL);
        assertThat(state.leader(triple)).isEqualTo(2);
        assertThat(state.leader(single)).isEqualTo(1);
        assertThat(state.health().isReady(1)).isFalse();
    }

    @Test
    void shouldTakePartAgainWhenAnotherMemberFails() {
        disks.reported(1, SLOW.toBuilder().setIsHung(true).build());
        assertThat(disks.participation(triple)).isEqualTo(Participation.NONE);

        state.setDown(3, true);

        assertThat(disks.participation(triple)).isEqualTo(Participation.FULL);
    }

    @Test
    void shouldNotNameASickLeader() {
        state.leaderIs(triple, 2);

        disks.reported(2, SLOW);

        assertThat(state.leader(triple)).isEqualTo(1);
    }

    @Test
    void shouldWaitLongerOnlyInGroupsWhoseMajorityNeedsASlowDisk() {
        disks.reported(1, SLOW);
        assertThat(disks.graceMs(triple)).isZero();
        assertThat(disks.graceMs(pair)).isEqualTo(6 * 1_024);

        disks.reported(2, SLOW);

        assertThat(disks.graceMs(triple)).isEqualTo(6 * 1_024);
    }
}
