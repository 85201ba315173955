package io.holdfast.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointScheduleTest {
    private static final long INTERVAL_MS = 60_000;

    private final CheckpointSchedule schedule = new CheckpointSchedule(INTERVAL_MS);

    @ParameterizedTest
    @ValueSource(longs = {500, 3_000}) // on a busy node, rounds are slow
    void shouldSpreadTheCheckpointsOfReplicasThatWereOpenedTogether(long roundMs) {
        for (long ms = 0; ms <= INTERVAL_MS; ms += roundMs) {
            assertThat(round(1000, ms)).isEmpty();
        }
        for (int interval = 1; interval <= 3; interval++) {
            Set<Integer> done = new HashSet<>();
            for (long ms = roundMs; ms <= INTERVAL_MS; ms += roundMs) {
                List<Integer> now = round(1000, interval * INTERVAL_MS + ms);
                assertThat(now).hasSizeLessThanOrEqualTo(100);
                done.addAll(now);
            }
            assertThat(done).hasSize(1000);
        }
    }

    @Test
    void shouldNotDelayAFewReplicas() {
        round(CheckpointSchedule.PER_ROUND_MIN, 0);

        assertThat(round(CheckpointSchedule.PER_ROUND_MIN, INTERVAL_MS + 1)).hasSize(CheckpointSchedule.PER_ROUND_MIN);
    }

    @Test
    void shouldNotDelayAReplicaThatHasWrittenMuch() {
        round(1000, 0);
        round(1000, INTERVAL_MS);
        round(1000, INTERVAL_MS + 1);
        GroupId last = GroupId.ofPartition(1, 999);

        assertThat(schedule.takesTurn(last, CheckpointSchedule.BYTES_MAX, INTERVAL_MS + 1))
                .isFalse();
        assertThat(schedule.takesTurn(last, CheckpointSchedule.BYTES_MAX + 1, INTERVAL_MS + 1))
                .isTrue();
    }

    @Test
    void shouldTakeCheckpointsSoonerOnAFullDisk() {
        round(1, 0);
        long nowMs = CheckpointSchedule.FULL_INTERVAL_MS + 1;
        assertThat(round(1, nowMs)).isEmpty();

        schedule.beginRound(nowMs, true);

        assertThat(schedule.takesTurn(GroupId.ofPartition(1, 0), 0, nowMs)).isTrue();
    }

    /** Returns the partitions that take a checkpoint. */
    private List<Integer> round(int partitions, long nowMs) {
        schedule.beginRound(nowMs, false);
        List<Integer> due = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            if (schedule.takesTurn(GroupId.ofPartition(1, partition), 0, nowMs)) {
                due.add(partition);
            }
        }
        return due;
    }
}
