package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MeasuredMemory;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.raft.CheckpointQueue;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.LogInstallation;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.JournalSettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The journal in which a node keeps the Raft logs of its partitions on Ratis. It is created for the first one. It takes the checkpoints that
 * let old files go. Any thread.
 */
public final class RatisJournal implements Closeable {
    private static final int PAYLOAD_THREADS =
            Math.max(8, 2 * Runtime.getRuntime().availableProcessors());

    private final Path storage;
    private final Path folder;
    private final Setup setup;
    private final MeasuredMemory indexMemory;
    private final Map<UUID, JournalRaftLog> open = new ConcurrentHashMap<>();
    private final Executor payloadThreads =
            ThreadPools.upTo(PAYLOAD_THREADS, new DefaultThreadFactory("raft-payloads", true));
    private final CheckpointQueue checkpoints = new CheckpointQueue(
            ThreadPools.upTo(CheckpointQueue.RUNNING_MAX, new DefaultThreadFactory("raft-checkpoint", true)),
            System::nanoTime,
            LockSupport::parkNanos);
    private final Executor workers;
    private volatile @Nullable JournalWriter writer;

    /** @param onFailure must stop the process, because it is unknown what has reached the disk */
    public record Setup(JournalSettings settings, Consumer<Throwable> onFailure) {}

    /**
     * @param storage has the folders of the groups
     * @param workers run what could block the journal's thread
     */
    public RatisJournal(Path storage, Setup setup, MemoryShare indexMemory, Executor workers) throws IOException {
        this.workers = workers;
        this.storage = storage;
        this.folder = storage.resolve("journal");
        this.setup = setup;
        this.indexMemory = new MeasuredMemory(indexMemory);
        if (Files.isDirectory(folder)) {
            start();
        }
    }

    public GroupLogStore storeOf(GroupId group) {
        return new GroupLogStore(this, group, RaftFolder.of(storage, group));
    }

    public JournalHealth health() {
        return new JournalHealth(Stream.ofNullable(writer).toList());
    }

    Path folder() {
        return folder;
    }

    /** Null if there is no journal yet. */
    @Nullable
    JournalWriter writer() {
        return writer;
    }

    synchronized JournalWriter start() throws IOException {
        JournalWriter running = writer;
        if (running == null) {
            Journal journal = Journal.openWithoutVotes(folder, setup.settings);
            journal.holdAtMost(0); // each open log has its new entries in memory
            journal.limitIndex(indexMemory.bytesMax());
            releaseClosed(journal);
            running = new JournalWriter(journal, this::shrink, setup.onFailure, workers);
            writer = running;
        }
        return running;
    }

    /** The checkpoint of a replica that does not need the journal has all its entries, whatever the journal has lost. */
    private void releaseClosed(Journal journal) throws IOException {
        for (UUID id : List.copyOf(journal.groups())) {
            GroupLog log = journal.group(id);
            if (storeOf(new GroupId(id)).needsJournal()) {
                continue;
            }
            if (log.hasLostEnd()) {
                journal.delete(id);
            } else {
                log.checkpointed(log.last());
            }
        }
        journal.flush();
        journal.seal();
    }

    /** Makes Ratis use these entries as the log of a group. */
    JournalRaftLog install(RaftServer.Division division, GroupMachine machine, JournalEntries entries)
            throws IOException {
        JournalRaftLog log = new JournalRaftLog(division, machine, start(), entries, payloadThreads);
        new LogInstallation(division).install(log);
        open.put(division.getMemberId().getGroupId().getUuid(), log);
        return log;
    }

    /** Null if the group has no open log here. */
    @Nullable
    JournalRaftLog remove(GroupId group) {
        return open.remove(group.uuid());
    }

    private void shrink(Journal journal) throws IOException {
        journal.shrink();
        open.values().forEach(JournalRaftLog::followJournal);
        indexMemory.set(journal.indexBytes());
        for (UUID id : journal.groupsThatNeedOldFiles()) {
            JournalRaftLog log = open.get(id);
            if (log != null) {
                checkpoints.addForJournal(
                        log.machine(), journal.group(id).isNearlyFull(), () -> checkpoint(log.machine()));
            }
        }
    }

    private static void checkpoint(GroupMachine machine) {
        try {
            machine.checkpoint();
        } catch (IOException | RuntimeException e) {
            machine.withdraw(e);
        }
    }

    /** Call it after Ratis has closed all groups. */
    @Override
    public void close() throws IOException {
        JournalWriter running = writer;
        try (running) {
            for (UUID id : open.keySet()) {
                storeOf(new GroupId(id)).closed();
            }
        } finally {
            indexMemory.set(0);
        }
    }
}
