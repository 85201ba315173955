package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Forgetful;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A member to which nothing has come yet. */
@ParameterizedClass
@EnumSource(RaftTrio.Logs.class)
class NewMemberTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @Parameter
    private RaftTrio.Logs logs;

    @TempDir
    private Path folder;

    /** The one with all and the one with nothing are two of three: the leader may be gone for good. */
    @Test
    void itCanMakeALeaderOfWhoHasAll() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT, 2, logs)) {
            RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
            long end = trio.leader().logEnd().index();
            trio.closeLeader();
            trio.open(2);

            RaftTrio.await(() -> trio.replica(1).isReadyLeader());

            RaftTrio.get(trio.replica(1).propose(Forgetful.entry("y")));
            assertThat(trio.replica(1).logEnd().index()).isGreaterThan(end);
        }
    }
}
