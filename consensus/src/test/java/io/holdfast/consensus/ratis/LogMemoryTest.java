package io.holdfast.consensus.ratis;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory of the Raft logs of a partition. */
class LogMemoryTest {
    private final MemoryBudget budget = MemoryBudget.ofThisHeap();

    @TempDir
    private Path folder;

    /** Nobody starts an election by itself. */
    private RaftTrio start() throws Exception {
        return new RaftTrio(
                folder,
                RaftTrio.settings(Duration.ofMinutes(1), 1 << 20, 1_000_000),
                3,
                GroupId.ofPartition(7, 0),
                budget);
    }

    @Test
    void shouldKeepNoAppliedEntryAndSendItFromTheJournal() throws Exception {
        try (RaftTrio trio = start()) {
            propose(trio, 1, 10);
            awaitApplied(trio, 1);
            trio.hibernate(1);
            budget.share(MemoryUse.RAFT_CACHE).limitTo(1);

            propose(trio, 80, 30_000);
            WeakReference<byte[]> inOpenFile = proposeWatched(trio);
            propose(trio, 2, 10);
            RaftTrio.await(() -> {
                System.gc();
                return inOpenFile.get() == null;
            });

            trio.openAgain(1);
            awaitApplied(trio, 1);
            RaftTrio.await(() -> budget.share(MemoryUse.RAFT_CACHE).used() == 0);
        }
    }

    private static WeakReference<byte[]> proposeWatched(RaftTrio trio) throws Exception {
        byte[] command = new byte[30_000];
        RaftTrio.get(trio.leader().propose(new NewEntry(ByteBuffer.wrap(command), null)));
        return new WeakReference<>(command);
    }

    private static void propose(RaftTrio trio, int entries, int bytes) throws Exception {
        RaftTrio.get(CompletableFuture.allOf(Stream.generate(
                        () -> trio.leader().propose(Forgetful.entry("x".repeat(bytes))))
                .limit(entries)
                .toArray(CompletableFuture<?>[]::new)));
    }

    private static void awaitApplied(RaftTrio trio, int follower) throws InterruptedException {
        RaftTrio.await(
                () -> trio.replica(follower).appliedIndex() >= trio.leader().appliedIndex());
    }
}
