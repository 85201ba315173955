package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.ReplicatedGroup;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In Ratis, a closed replica keeps its role. Whatever works for a leader would then go on for good, and keep the replica in memory. */
class DeletedLeaderTest {
    @TempDir
    private Path folder;

    @Test
    void shouldNotLeadAfterItsDeletion() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, Duration.ofMillis(1_500))) {
            ReplicatedGroup deleted = trio.leader();

            deleted.delete();

            assertThat(deleted.isLeader()).isFalse();
            assertThat(deleted.isReadyLeader()).isFalse();
        }
    }
}
