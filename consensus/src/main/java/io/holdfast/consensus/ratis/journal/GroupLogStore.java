package io.holdfast.consensus.ratis.journal;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.ClosedRatisLog;
import io.holdfast.consensus.ratis.JournalLog;
import io.holdfast.consensus.ratis.LogStore;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Raft log of a group. It moves the log of a partition from Ratis' files into the journal when it opens (docs/formats/raft-log.md).
 * Methods block. One thread at a time opens, closes or deletes a group.
 */
public final class GroupLogStore implements LogStore {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLogStore.class);
    private static final int PIECE_BYTES = 1 << 20;

    private final RatisJournal shared;
    private final GroupId group;
    private final Path folder;
    private final Path current;
    private final Path marker;

    GroupLogStore(RatisJournal shared, GroupId group, Path folder) {
        this.shared = shared;
        this.group = group;
        this.folder = folder;
        this.current = folder.resolve("current");
        this.marker = current.resolve("needs-journal");
    }

    /** Whether the journal may have entries that neither the checkpoint nor Ratis' files have. */
    boolean needsJournal() {
        return !Files.notExists(marker);
    }

    /** Null if the log is in Ratis' files. */
    private @Nullable JournalEntries inJournal() throws IOException {
        JournalWriter writer = shared.writer();
        boolean isInFiles = !needsJournal() && RaftLogFiles.exist(folder);
        JournalEntries entries =
                writer == null || isInFiles ? null : writer.read(this::find).orElse(null);
        if (entries == null && needsJournal()) {
            throw new DamagedLogException(shared.folder() + " has lost the Raft log of " + group);
        }
        return entries;
    }

    private Optional<JournalEntries> find(Journal journal) {
        return journal.groups().contains(group.uuid()) ? Optional.of(entriesIn(journal)) : Optional.empty();
    }

    private JournalEntries entriesIn(Journal journal) {
        return new JournalEntries(journal.group(group.uuid()));
    }

    /** See {@link RaftLogFiles#forEachAfter}. */
    public void forEachAfter(long index, Consumer<LogEntryProto> consumer) throws IOException {
        forEach(index, entries -> Long.MAX_VALUE, consumer);
    }

    @Override
    public void forEachStoredAfter(long index, Consumer<LogEntryProto> consumer) throws IOException {
        forEach(index, entries -> entries.lastStoredAfter(index), consumer);
    }

    /** See {@link io.holdfast.consensus.raft.ReplicatedGroup#storedEnd}. */
    public EntryId end(EntryId checkpoint) throws IOException {
        if (!RaftFolder.hasVote(folder)) {
            throw new DamagedLogException("its Raft log and votes are missing in " + folder);
        }
        JournalEntries entries = inJournal();
        EntryId end = entries == null
                ? new ClosedRatisLog(this::forEachAfter).forEachAfter(checkpoint.index(), (id, command) -> {})
                : shared.start().read(journal -> entries.end(checkpoint.index()));
        return Comparators.max(checkpoint, end);
    }

    private interface Limit {
        long of(JournalEntries entries) throws IOException;
    }

    /** @param last the last entry to pass on if the log is in the journal */
    private void forEach(long index, Limit last, Consumer<LogEntryProto> consumer) throws IOException {
        JournalEntries entries = inJournal();
        if (entries == null) {
            RaftLogFiles.forEachAfter(folder, index, consumer);
            return;
        }
        long end = shared.start().read(journal -> last.of(entries));
        for (long read = index, term = GroupLog.ANY_TERM; read < end; ) {
            long after = read;
            long itsTerm = term;
            List<LogEntryProto> piece = shared.start().call(journal -> entries.readAfter(after, itsTerm, PIECE_BYTES));
            if (piece.isEmpty()) {
                return;
            }
            piece.stream().filter(entry -> entry.getIndex() <= end).forEach(consumer);
            read += piece.size();
            term = piece.get(piece.size() - 1).getTerm();
        }
    }

    @Override
    public @Nullable JournalLog open(RaftServer.Division division, GroupMachine machine) throws IOException {
        EntryId checkpoint = JournalRaftLog.checkpointOf(machine);
        if (!group.isPartition()) {
            if (RaftLogFiles.prepare(folder, checkpoint.index())) {
                warnOfRestart(checkpoint);
            }
            return null;
        }
        JournalEntries found = inJournal();
        JournalWriter writer = shared.start();
        JournalEntries entries = found == null ? copyFiles(writer, checkpoint) : found;
        Files.write(marker, new byte[0]);
        DurableDirectory.force(current);
        RaftLogFiles.deleteAll(folder);
        if (!writer.call(journal -> entries.open(checkpoint))) {
            warnOfRestart(checkpoint);
            writer.write(journal -> entries.reset(checkpoint));
            machine.truncate(checkpoint.index() + 1);
        }
        return shared.install(division, machine, entries);
    }

    private void warnOfRestart(EntryId checkpoint) {
        LOG.warn("{}: the Raft log ended before the checkpoint at {}, and starts again after it", group, checkpoint);
    }

    /** Copies the entries after the checkpoint. After a crash before the marker exists, the files still count. */
    private JournalEntries copyFiles(JournalWriter writer, EntryId checkpoint) throws IOException {
        RaftLogFiles.forEachAfter(
                folder, checkpoint.index(), entry -> {}); // lost files must not leave an empty log in the journal
        writer.submit(journal -> entriesIn(journal).reset(checkpoint), new CompletableFuture<>());
        long[] waitingBytes = {0};
        RaftLogFiles.forEachAfter(folder, checkpoint.index(), entry -> {
            CompletableFuture<Void> flushed = new CompletableFuture<>();
            writer.submit(journal -> entriesIn(journal).append(entry), flushed);
            waitingBytes[0] += entry.getSerializedSize();
            if (waitingBytes[0] >= PIECE_BYTES) {
                flushed.join();
                waitingBytes[0] = 0;
            }
        });
        return writer.call(this::entriesIn);
    }

    /** Called after Ratis has closed the group. If its checkpoint has all entries, it needs nothing of the journal until it opens again. */
    public void closed() throws IOException {
        JournalRaftLog log = shared.remove(group);
        if (log != null && !log.isOpened() && shared.start().call(journal -> log.followJournal())) {
            Files.deleteIfExists(marker); // if it returns after a power failure, the journal only keeps more
        }
    }

    /** Deletes what the journal has of a closed group. */
    public void delete() throws IOException {
        JournalWriter writer = shared.writer();
        if (writer != null) {
            writer.write(journal -> journal.delete(group.uuid()));
        }
    }
}
