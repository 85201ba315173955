package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Forgetful;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower has copied a checkpoint, but no leader asks for the result. */
@ParameterizedClass
@EnumSource(RaftTrio.Logs.class)
class ForgottenInstallTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_500);

    @Parameter
    private RaftTrio.Logs logs;

    @TempDir
    private Path folder;

    /** The leader that requested the copy may no longer lead, or may have found that no copy was needed. */
    @Test
    void theLeaderAsksWhenItsEntriesAreRefused() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT, logs)) {
            trio.tellToInstall(1);
            RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
            RaftTrio.await(() -> trio.replica(1).appliedIndex() >= trio.leader().appliedIndex());
        }
    }

    /** The log of the new leader begins earlier than that of the leader that requested the copy. */
    @Test
    void howeverMuchOfTheLogItHas() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT, logs)) {
            for (int i = 0; i < 20; i++) {
                RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
            }
            trio.tellToInstall(1);
            RaftTrio.get(trio.leader().propose(Forgetful.entry("y")));
            RaftTrio.await(() -> trio.replica(1).appliedIndex() >= trio.leader().appliedIndex());
        }
    }

    @Test
    void wheneverTheLogOfWhoAsksBegins() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT, logs)) {
            for (int i = 0; i < 20; i++) {
                RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
            }
            trio.tellToInstall(1);
            InstallSnapshotReplyProto answer = trio.tellToInstall(1, 3);
            while (answer.getResult() == InstallSnapshotResult.IN_PROGRESS) {
                answer = trio.tellToInstall(1, 3);
            }
            assertThat(answer.getResult()).isEqualTo(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE); // it needed none
            RaftTrio.get(trio.leader().propose(Forgetful.entry("y")));
            RaftTrio.await(() -> trio.replica(1).appliedIndex() >= trio.leader().appliedIndex());
        }
    }
}
