package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentWritesTest {
    private static final GroupId BUSY = GroupId.ofPartition(1, 0);
    private static final GroupId IDLE = GroupId.ofPartition(1, 1);

    @Test
    void shouldCountOnlyReplicasWithNewRecordsAndOnlyForAWhile() {
        RecentWrites writes = new RecentWrites();
        writes.sample(Map.of(BUSY, 7L, IDLE, 7L), 0);
        assertThat(writes.count(0)).isZero();

        writes.sample(Map.of(BUSY, 8L, IDLE, 7L), 1);
        writes.sample(Map.of(BUSY, 8L, IDLE, 7L), 2);

        assertThat(writes.count(RecentWrites.RECENT.toNanos())).isOne();
        assertThat(writes.count(RecentWrites.RECENT.toNanos() + 1)).isZero();
    }
}
