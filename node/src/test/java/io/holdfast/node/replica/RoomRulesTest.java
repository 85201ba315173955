package io.holdfast.node.replica;

import static io.holdfast.consensus.raft.DiskRoom.Entries.WITHOUT_RECORDS;
import static io.holdfast.consensus.raft.DiskRoom.Entries.WITH_COMMITTED_RECORDS;
import static io.holdfast.consensus.raft.DiskRoom.Entries.WITH_UNCOMMITTED_RECORDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeDisk;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 has a partition with the nodes 2 and 3. A disk is nearly full below 320 bytes, so the floors are 80 and 10. */
class RoomRulesTest {
    private final ClusterState state = new ClusterState("c", 1);
    private long nanos;
    private final RoomRules rules = new RoomRules(state, () -> nanos);
    private GroupId group;

    @BeforeEach
    void createTopic() {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
        for (int node = 1; node <= 3; node++) {
            metadata.register(
                    NodeRow.newBuilder().setNodeId(node).setIncarnation("first").build());
        }
        group = metadata.create("t", 1, 1, 2, 3).get(0);
        state.publish(metadata.image());
    }

    @Test
    void shouldAcceptRecordsWhileAMajorityHasRoom() {
        free(2, 319);
        assertThatCode(() -> rules.checkRecords(group)).doesNotThrowAnyException();

        free(3, 319);
        assertThatThrownBy(() -> rules.checkRecords(group)).hasMessageContaining("free space on node 2");

        free(3, 320);
        state.setDown(3, true);
        assertThatThrownBy(() -> rules.checkRecords(group)).hasMessageContaining("free space on node 2");
    }

    @Test
    void shouldLetAFullFollowerTakeRecordsOnlyIfTheGroupNeedsIt() {
        free(1, 319);
        assertThat(rules.takesEntries(group, () -> WITH_COMMITTED_RECORDS)).isFalse();
        assertThat(rules.takesEntries(group, () -> WITHOUT_RECORDS)).isTrue();

        free(2, 319);
        assertThat(rules.takesEntries(group, () -> WITH_COMMITTED_RECORDS)).isTrue();
    }

    @Test
    void shouldNotCountOnAReplicaThatDamageHasStopped() {
        free(1, 319);
        state.damaged().reported(2, Set.of(group), Set.of(group));

        assertThat(rules.takesEntries(group, () -> WITH_COMMITTED_RECORDS)).isTrue();
        assertThatThrownBy(() -> rules.checkRecords(group)).hasMessageContaining("free space on node 1");
    }

    @Test
    void shouldTakeTheRecordsThatATrimWouldWaitForWhileItHasRoomForTheTrim() {
        free(1, 20);
        assertThat(rules.takesEntries(group, () -> WITH_UNCOMMITTED_RECORDS)).isFalse();

        free(2, 20);
        assertThat(rules.takesEntries(group, () -> WITH_UNCOMMITTED_RECORDS)).isTrue();

        free(1, 19);
        assertThat(rules.takesEntries(group, () -> WITH_UNCOMMITTED_RECORDS)).isFalse();
    }

    @Test
    void shouldKeepTheLastBytes() {
        free(2, 319);
        free(1, 79);
        assertThat(rules.takesEntries(group, () -> WITH_COMMITTED_RECORDS)).isFalse();
        assertThat(rules.takesEntries(group, () -> WITHOUT_RECORDS)).isTrue();
        assertThatCode(rules::checkCommands).doesNotThrowAnyException();

        free(1, 9);
        assertThat(rules.takesEntries(group, () -> WITHOUT_RECORDS)).isFalse();
        assertThatThrownBy(rules::checkCommands).hasMessageContaining("free space on node 1");
    }

    @Test
    void shouldReportARefusedCopyUntilOneFitsOrNoneIsTried() {
        free(1, 420);
        assertThat(rules.takesCopy(group, 101)).isFalse();
        assertThat(rules.refusedCopies()).containsExactly(group);

        assertThat(rules.takesCopy(group, 100)).isTrue();
        assertThat(rules.refusedCopies()).isEmpty();

        assertThat(rules.takesCopy(group, 101)).isFalse();
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(rules.refusedCopies()).isEmpty();
    }

    private void free(int node, long bytes) {
        state.space().reported(node, new NodeDisk(10_000, bytes, 320, Map.of(), Set.of()));
    }
}
