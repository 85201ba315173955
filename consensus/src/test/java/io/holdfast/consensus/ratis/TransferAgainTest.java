package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis answers a transfer of the leadership while it holds the lock of the group, and a further request waits for that lock. */
class TransferAgainTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path folder;

    /** A node that stops tries one member after the other in this way. */
    @Test
    void shouldAnswerARequestThatFollowsTheAnswerToATransfer() throws Exception {
        RaftTrio trio = new RaftTrio(folder, ELECTION_TIMEOUT);
        ReplicatedGroup leader = trio.leader();
        Peer first = trio.founders().get(1);
        Peer second = trio.founders().get(2);

        CompletableFuture<Boolean> answered = leader.transferLeadership(first, TRANSFER_TIMEOUT)
                .handle((ok, failure) -> second)
                .thenCompose(next -> leader.transferLeadership(next, TRANSFER_TIMEOUT))
                .handle((ok, failure) -> true);

        assertThat(RaftTrio.get(answered)).isTrue();
        trio.close(); // not after a failure: a group in a deadlock never closes
    }
}
