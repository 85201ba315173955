package io.holdfast.consensus.partition;

import static io.holdfast.consensus.partition.SinglePartition.STAYS_CLOSED;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A node in this process with one replica of a partition on Ratis. Its journal is short. */
final class PartitionNode {
    /** Ratis' buffer for an entry is a little larger. */
    static final int ENTRY_BYTES_MAX = 256 << 10;

    private static final GroupId GROUP = GroupId.ofPartition(7, 0);
    private static final JournalSettings JOURNAL = JournalSettings.ofSize(256 << 10, Duration.ofDays(1));
    private static final RaftSettings SETTINGS =
            new RaftSettings(Duration.ofMillis(400), Duration.ofMillis(800), ENTRY_BYTES_MAX, 1_000_000, 4096, 10);

    final Peer self;
    volatile PartitionReplica replica;

    private final Path folder;
    private final List<Peer> peers;
    private final CheckpointSource source;
    private ScheduledExecutorService timer;
    private PayloadReaders readers;
    private StateTables tables;
    private RatisHost raft;
    private PartitionHost partitions;

    PartitionNode(Path folder, Peer self, List<Peer> peers, CheckpointSource source) {
        this.folder = folder;
        this.self = self;
        this.peers = peers;
        this.source = source;
    }

    void start() throws IOException {
        timer = Executors.newScheduledThreadPool(2);
        readers = new PayloadReaders(1);
        tables = StateTables.open(folder.resolve("state"), folder.resolveSibling("native"));
        raft = new RatisHost(
                self,
                "",
                "127.0.0.1",
                Integer.parseInt(self.address().split(":", 2)[1]),
                folder.resolve("raft"),
                SETTINGS,
                false,
                null,
                MemoryBudget.ofThisHeap(),
                new RatisJournal.Setup(JOURNAL, failure -> {}));
        partitions = SinglePartition.host(folder, tables, readers, timer, node -> "", source);
        replica = partitions.interrupted(raft, GROUP, ClosedState.neverOpened(peers), STAYS_CLOSED);
        raft.start();
        partitions.open(replica, peers);
    }

    /** Whether the journal has dropped the files that are too many. */
    boolean isJournalShort() {
        String[] files = folder.resolve("raft/journal").toFile().list((parent, name) -> name.endsWith(".journal"));
        return files == null || files.length <= JOURNAL.filesMax() + 1;
    }

    /** Takes no checkpoint, so the next start needs the Raft log. */
    void stop() throws IOException {
        if (raft == null) {
            return;
        }
        try {
            if (replica.isOpen()) {
                partitions.close(replica);
            }
        } finally {
            raft.close();
            raft = null;
            timer.shutdownNow();
            readers.close();
            tables.close();
        }
    }
}
