package io.holdfast.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.replica.MetadataLog;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 of five is the preferred leader of all partitions. The first three vote on the metadata. */
class ClusterDisksTest {
    private static final DiskReport SLOW = DiskReport.newBuilder()
            .setDelayMs(1_024)
            .setIsSick(true)
            .setTrouble("the disk is slow")
            .build();

    private final ClusterState state = new ClusterState("c", 1);
    private final ClusterDisks disks = state.disks();
    private final MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
    private GroupId triple;
    private GroupId pair;
    private GroupId single;

    @BeforeEach
    void register() {
        for (int node = 1; node <= 5; node++) {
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
        voteOnMetadata(1, 2, 3);
    }

    private void voteOnMetadata(int... nodes) {
        List<Peer> voters = IntStream.of(nodes)
                .mapToObj(node -> metadata.image().nodes().get(node))
                .map(node -> new Peer(node.getNodeId(), node.getIncarnation(), node.getNodeAddress()))
                .toList();
        state.health().useMetadataVoters(() -> voters);
    }

    /** From node 2 on. A negative delay stands for a dead node. */
    private void othersTake(long... delaysMs) {
        for (int i = 0; i < delaysMs.length; i++) {
            boolean isDead = delaysMs[i] < 0;
            state.setDown(2 + i, isDead);
            disks.reported(
                    2 + i,
                    isDead
                            ? null
                            : DiskReport.newBuilder().setDelayMs(delaysMs[i]).build());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2000, 1, 1, -1, -1, true",
        "2000, 1, 1, 60000, 60000, true",
        "10000, 1000, 1000, 1000, 1000, true",
        "499, 1, 1, 1, 1, false",
        "2000, 1000, 3000, 2000, 2000, false",
        "2000, 1, 2000, 1, 1, false",
        "60000, 1, -1, 1, 1, false",
        "60000, -1, -1, -1, -1, false"
    })
    void shouldCompareADiskOnlyWithThoseThatCouldTakeOver(
            long own, long second, long third, long fourth, long fifth, boolean isOutpaced) {
        othersTake(second, third, fourth, fifth);

        assertThat(disks.isOutpaced(own)).isEqualTo(isOutpaced);
    }

    @Test
    void shouldLeaveAPartitionWhileTheMetadataNeedTheDisk() {
        voteOnMetadata(1, 2, 3, 4, 5);
        othersTake(1, 1, -1, -1);
        assertThat(disks.isOutpaced(SLOW.getDelayMs())).isTrue();

        disks.reported(1, SLOW);

        assertThat(disks.standsAsideHere(triple)).isTrue();
        assertThat(disks.standsAsideHere(GroupId.METADATA)).isFalse();
    }

    @Test
    void shouldLeaveTheMetadataWhileThePartitionsNeedTheDisk() {
        voteOnMetadata(1, 4, 5);
        othersTake(-1, -1, 1, 1);
        assertThat(disks.isOutpaced(SLOW.getDelayMs())).isTrue();

        disks.reported(1, SLOW);

        assertThat(disks.standsAsideHere(triple)).isFalse();
        assertThat(disks.standsAsideHere(GroupId.METADATA)).isTrue();
    }

    @Test
    void shouldKeepTheGroupsWhoseOtherMembersAreAsSlow() {
        GroupId fast = metadata.create("fast", 1, 1, 4, 5).get(0);
        state.publish(metadata.image());
        othersTake(1_000, 1_000, 1, 1);

        disks.reported(1, SLOW);

        assertThat(disks.standsAsideHere(fast)).isTrue();
        assertThat(disks.standsAsideHere(triple)).isFalse();
        assertThat(disks.standsAsideHere(GroupId.METADATA)).isFalse();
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
