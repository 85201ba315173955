package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParticipationTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @TempDir
    private Path folder;

    @Test
    void shouldStepDownButVoteAndFollow() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT)) {
            trio.replica(0).setParticipation(Participation.FOLLOWER);
            trio.replica(1).setParticipation(Participation.FOLLOWER);

            long index = write(trio.replica(2));

            RaftTrio.await(() -> trio.replica(0).appliedIndex() >= index);
        }
    }

    @Test
    void shouldTakeNoEntriesWhileItsDiskHangs() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT)) {
            ReplicatedGroup hung = trio.replica(2);
            trio.replica(1).setParticipation(Participation.FOLLOWER);
            hung.setParticipation(Participation.NONE);

            long index = write(trio.replica(0));
            assertThat(hung.logEnd().index()).isLessThan(index);
            assertThat(hung.leaderNode()).isZero();

            hung.setParticipation(Participation.FULL);
            RaftTrio.await(() -> hung.appliedIndex() >= index);
        }
    }

    /** Waits until the replica leads, and has committed an entry. */
    private static long write(ReplicatedGroup replica) throws InterruptedException {
        RaftTrio.await(() -> replica.isReadyLeader()
                && replica.propose(Forgetful.entry("x"))
                        .handle((reply, failure) -> failure == null)
                        .join());
        return replica.logEnd().index();
    }
}
