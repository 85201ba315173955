package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.internal.v1.ListedSurvivor;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorRole;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LosslessRecoveriesTest {
    private static ListedSurvivor.Builder intact(int node, long term, long index) {
        ListedSurvivor.Builder replica = ListedSurvivor.newBuilder();
        replica.getSurvivorBuilder()
                .setNodeId(node)
                .setIncarnation("a")
                .setLastTerm(term)
                .setLastIndex(index);
        return replica;
    }

    private static ListedSurvivor.Builder withLostEnd(int node) {
        return intact(node, 1, 1).setStoppedBy("damage");
    }

    private static ListedSurvivor.Builder stopped(int node, long term, long index) {
        ListedSurvivor.Builder replica = withLostEnd(node);
        replica.getStoredEndBuilder().setTerm(term).setIndex(index);
        return replica;
    }

    /** The voters are the nodes from 1 to this one. */
    private static boolean isDue(int voters, ListedSurvivor.Builder... replicas) {
        List<String> names =
                IntStream.rangeClosed(1, voters).mapToObj(node -> node + "-a").toList();
        Stream.of(replicas).forEach(one -> one.addVoterSetsBuilder().addAllNames(names));
        return LosslessRecoveries.isDue(
                Stream.of(replicas).map(ListedSurvivor.Builder::build).toList());
    }

    @Test
    void shouldRecoverIfTheIntactReplicaCouldWinAnElection() {
        assertThat(isDue(3, intact(1, 2, 10), stopped(2, 2, 10), stopped(3, 2, 11)))
                .isTrue();
        assertThat(isDue(3, intact(1, 2, 10), stopped(2, 1, 12), withLostEnd(3)))
                .isTrue();
    }

    @Test
    void shouldNotRecoverIfAMajorityMayHaveHadMore() {
        assertThat(isDue(3, intact(1, 2, 10), stopped(2, 2, 11), stopped(3, 3, 5)))
                .isFalse();
        assertThat(isDue(3, intact(1, 2, 10), stopped(2, 2, 11), withLostEnd(3)))
                .isFalse();
        assertThat(isDue(3, intact(1, 2, 10), withLostEnd(2), withLostEnd(3))).isFalse();
    }

    @Test
    void shouldRecoverOneOfTwoReplicasBecauseEachHasAllThatWasAcknowledged() {
        assertThat(isDue(2, intact(1, 2, 10), withLostEnd(2))).isTrue();
    }

    @Test
    void shouldLeaveAWorkingMajorityAlone() {
        assertThat(isDue(3, intact(1, 2, 10), intact(2, 2, 10), stopped(3, 2, 10)))
                .isFalse();
        assertThat(isDue(3, intact(1, 2, 10).setKnowsLeader(true), stopped(2, 2, 10), stopped(3, 2, 10)))
                .isFalse();
    }

    @Test
    void shouldNeedAReplicaWhoseRecordsAreIntact() {
        ListedSurvivor.Builder withDamagedRecords = intact(1, 2, 10);
        withDamagedRecords.getSurvivorBuilder().setIsDamaged(true);

        assertThat(isDue(3, withDamagedRecords, stopped(2, 2, 10), stopped(3, 2, 10)))
                .isFalse();
        assertThat(isDue(1, stopped(1, 2, 10))).isFalse();
    }

    /** The recovery would choose it if the other one failed meanwhile. */
    @Test
    void shouldNotRecoverWhileAnIntactReplicaLags() {
        assertThat(isDue(5, intact(1, 2, 10), intact(2, 2, 9), stopped(3, 2, 10), stopped(4, 2, 10), stopped(5, 2, 10)))
                .isFalse();
    }

    @Test
    void shouldStayLosslessInAMirrorWhichSkipsNothing() {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
        metadata.apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.KNOWN))));
        metadata.apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.KNOWN)));
        TopicRow mirror = TopicRow.newBuilder()
                .setMirror(Mirror.newBuilder()
                        .setRole(MirrorRole.MIRROR_ROLE_FOLLOWING)
                        .setSource("other/1"))
                .build();

        assertThat(Recoveries.skip(metadata.image(), mirror, Recoveries.SKIP_MIN))
                .isZero();
        assertThat(Recoveries.skip(metadata.image(), mirror, Recoveries.LOSSLESS))
                .isEqualTo(Recoveries.LOSSLESS);
    }
}
