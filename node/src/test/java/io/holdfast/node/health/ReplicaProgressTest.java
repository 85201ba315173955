package io.holdfast.node.health;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_LEADERLESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.node.health.ReplicaProgress.Target;
import io.holdfast.v1.ReplicaState;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplicaProgressTest {
    private final ReplicaProgress progress = new ReplicaProgress(true);

    private ReplicaState at(int second, long own, long others) {
        long now = TimeUnit.SECONDS.toNanos(second);
        progress.compare(new EntryId(1, own), false, new Target(new EntryId(1, others), true, now), now);
        return progress.state();
    }

    @Test
    void shouldStayInSyncUnderLoadAlthoughItNeverHasTheLastEntry() {
        assertThat(at(0, 0, 5_000)).isEqualTo(REPLICA_STATE_BEHIND);
        for (int second = 1; second < 100; second++) {
            assertThat(at(second, second * 10_000L, second * 10_000L + 5_000)).isEqualTo(REPLICA_STATE_IN_SYNC);
        }
        assertThat(progress.isAwaited()).isFalse();
    }

    @Test
    void shouldStayBehindWhileItFollowsAtADistance() {
        for (int second = 0; second < 100; second++) {
            assertThat(at(second, second, second + 8)).isEqualTo(REPLICA_STATE_BEHIND);
        }
        assertThat(progress.isAwaited()).isTrue();
    }

    @Test
    void shouldFallBehindByOneEntryWithoutTakingItsNodeOutOfService() {
        at(0, 7, 7);

        assertThat(at(1, 7, 8)).isEqualTo(REPLICA_STATE_IN_SYNC);
        assertThat(at(12, 7, 8)).isEqualTo(REPLICA_STATE_BEHIND);
        assertThat(progress.isAwaited()).isFalse();
        assertThat(at(13, 8, 8)).isEqualTo(REPLICA_STATE_IN_SYNC);
    }

    @Test
    void shouldBeAwaitedUntilItHasAppliedWhatItHasCaughtUpWith() {
        progress.noteApplied(0, 500);
        at(0, 500, 900);
        progress.noteApplied(100, 900);
        assertThat(at(1, 900, 900)).isEqualTo(REPLICA_STATE_IN_SYNC);

        progress.noteApplied(899, 1_000);
        assertThat(progress.isAwaited()).isTrue();
        assertThat(progress.isSettled()).isFalse();

        progress.noteApplied(900, 1_100);
        assertThat(progress.isAwaited()).isFalse();

        progress.noteApplied(901, 50_000);
        assertThat(progress.isAwaited()).as("under load, later").isFalse();
    }

    @Test
    void shouldNotWaitForEntriesThatARecoveryHasRemoved() {
        progress.noteApplied(100, 900);
        at(0, 900, 900);

        progress.noteApplied(400, 400);

        assertThat(progress.isAwaited()).isFalse();
    }

    @Test
    void shouldBeAwaitedUntilItHasAMajorityAndALeader() {
        EntryId end = new EntryId(1, 7);
        progress.compare(end, false, null, 0);
        progress.compare(end, false, new Target(end, false, 0), 0);
        progress.compare(end, true, new Target(end, true, 0), 0);
        progress.compare(end, true, new Target(end, true, 0), ReplicaProgress.LAG_NANOS_MAX + 1);

        assertThat(progress.state()).isEqualTo(REPLICA_STATE_LEADERLESS);
        assertThat(progress.isAwaited()).isTrue();
    }
}
