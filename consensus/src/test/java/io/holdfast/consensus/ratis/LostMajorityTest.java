package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Forgetful;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that its followers do not answer any more. */
class LostMajorityTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_500);

    @TempDir
    private Path folder;

    @Test
    void itStepsDownWhileIdle() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, Duration.ofMillis(500))) {
            trio.closeFollowers();

            RaftTrio.await(() -> !trio.leader().isLeader());
        }
    }

    /** Its clients shall try another node. Left to Ratis it leads as long as writes come, and they come here all the time. */
    @Test
    void itStepsDownHoweverMuchItIsAskedToDo() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT)) {
            List<CompletableFuture<ByteBuffer>> writes = new ArrayList<>();
            trio.closeFollowers();
            RaftTrio.await(() -> {
                writes.add(trio.leader().propose(Forgetful.entry("x")));
                return !trio.leader().isLeader();
            });
            for (CompletableFuture<ByteBuffer> write : writes) {
                RaftTrio.await(write::isDone);
                assertThat(write.handle((reply, failure) -> failure == null)).isCompletedWithValue(false);
            }
        }
    }
}
