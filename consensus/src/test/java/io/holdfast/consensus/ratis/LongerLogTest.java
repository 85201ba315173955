package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.EntryId;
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

/** A follower must copy a checkpoint although its Raft log is longer. It has applied only a little of that log. */
@ParameterizedClass
@EnumSource(RaftTrio.Logs.class)
class LongerLogTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_500);
    private static final int ENTRIES = 40;
    private static final int ENTRIES_AFTER_THE_CHECKPOINT = 10;

    @Parameter
    private RaftTrio.Logs logs;

    @TempDir
    private Path folder;

    /** A former member was restarted and is added again. It does not know yet what is committed. */
    @Test
    void itGoesOnWithItsLog() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT, logs)) {
            for (int i = 0; i < ENTRIES; i++) {
                RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
            }
            RaftTrio.await(() -> trio.replica(1).logEnd().equals(trio.leader().logEnd()));
            EntryId checkpoint =
                    new EntryId(trio.leader().term(), trio.leader().logEnd().index() - ENTRIES_AFTER_THE_CHECKPOINT);
            trio.hibernate(2);
            trio.hibernateLeader();
            trio.hibernate(1);
            trio.open(1, checkpoint);

            InstallSnapshotReplyProto answer = trio.tellToInstall(1, checkpoint.index() + 1);
            while (answer.getResult() == InstallSnapshotResult.IN_PROGRESS) {
                answer = trio.tellToInstall(1, checkpoint.index() + 1); // how did it go?
            }
            trio.open(0);
            trio.open(2);

            trio.awaitLeader();
            long end = checkpoint.index() + ENTRIES_AFTER_THE_CHECKPOINT;
            RaftTrio.await(() -> trio.replica(1).appliedIndex() > end);
            assertThat(trio.replica(1).isAlive()).isTrue();
        }
    }
}
