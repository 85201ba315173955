package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Linearizable reads. */
@ParameterizedClass
@EnumSource(RaftTrio.Logs.class)
class ReadBarrierTest {
    /** Time for which a leader without answers continues to lead. Longer than each test. */
    private static final Duration LONG = Duration.ofSeconds(20);

    private static final long NOTHING_COMES_MS = 400;

    @Parameter
    private RaftTrio.Logs logs;

    @TempDir
    private Path folder;

    private RaftTrio trio;

    @BeforeEach
    void start() throws Exception {
        trio = new RaftTrio(folder, LONG, logs);
    }

    @AfterEach
    void stop() throws IOException {
        trio.close();
    }

    @Test
    void everyReplicaSeesWhatWasAcknowledgedBefore() throws Exception {
        for (int i = 1; i <= 50; i++) {
            long written =
                    RaftTrio.get(trio.leader().propose(Forgetful.entry("x"))).getLong();
            ReplicatedGroup reader = trio.replica(i % 3);
            RaftTrio.get(reader.readBarrier());
            assertThat(reader.appliedIndex()).isGreaterThanOrEqualTo(written);
        }
    }

    /** An earlier confirmation of the same index is not enough, because there may be a newer leader now. */
    @Test
    void aLeaderThatHearsNothingConfirmsNothing() throws Exception {
        RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
        RaftTrio.get(trio.leader().readBarrier());
        RaftTrio.get(trio.leader().readBarrier());
        trio.closeFollowers();
        CompletableFuture<Void> read = trio.leader().readBarrier();
        CompletableFuture<Void> confirmed = trio.leader().confirmLeadership();
        TimeUnit.MILLISECONDS.sleep(NOTHING_COMES_MS);
        assertThat(trio.leader().isLeader()).isTrue();
        assertThat(read).isNotDone();
        assertThat(confirmed).isNotDone();
    }

    @Test
    void oneFollowerOfTwoIsEnough() throws Exception {
        trio.closeFollower(2);
        for (int i = 0; i < 50; i++) {
            RaftTrio.get(trio.leader().readBarrier());
            RaftTrio.get(trio.replica(1).readBarrier());
        }
    }

    /** A replica leads before it has an appender for each follower. A read in that moment must not wait for the dead node alone. */
    @Test
    void readersOfANewLeaderDoNotWaitForTheOldOne() throws Exception {
        trio.close();
        trio = new RaftTrio(folder.resolve("impatient"), Duration.ofSeconds(2), logs);
        trio.closeLeader();

        List<CompletableFuture<Void>> reads = new ArrayList<>();
        RaftTrio.await(() -> {
            Stream.of(trio.replica(1), trio.replica(2))
                    .filter(ReplicatedGroup::isLeader)
                    .forEach(leader -> reads.add(leader.readBarrier()));
            return trio.replica(1).isReadyLeader() || trio.replica(2).isReadyLeader();
        });

        RaftTrio.await(() -> reads.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void readersOfALeaderThatStopsAreTold() throws Exception {
        trio.closeFollowers();
        CompletableFuture<Void> read = trio.leader().readBarrier();
        trio.hibernateLeader();
        RaftTrio.await(read::isDone);
        assertThat(read.handle((reply, failure) -> failure == null)).isCompletedWithValue(false);
    }
}
