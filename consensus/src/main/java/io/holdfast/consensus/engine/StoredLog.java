package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.MemberLog;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.PayloadStore.Command;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.GroupLog.LogEntry;
import io.holdfast.storage.log.PayloadGoneException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The log and the vote of a member, in the node's journal. The state machine has the payloads of large entries. Loop thread. */
final class StoredLog implements MemberLog {
    private static final int READ_BYTES_MAX = 1 << 20;
    private static final int READ_ENTRIES_MAX = 1000;

    private final GroupLog log;
    private final GroupMachine machine;
    private final HeldEntries held;
    /** The last entry whose payload is known to be trimmed or compacted. */
    private long goneTo;

    /** The first entry with records that was refused for lack of room, until an append passes again. */
    private OptionalLong refusedRecords = OptionalLong.empty();

    StoredLog(GroupLog log, GroupMachine machine, LargeEntries large, HeldEntries.Loop loop) {
        this.log = log;
        this.machine = machine;
        this.held = new HeldEntries(log, machine, large, loop);
    }

    /**
     * Some of the commands whose payloads the state machine must have when it opens: those up to the last one that lacks its payload.
     *
     * @return the first of them after this index; empty if there are none
     */
    static List<Command> storedCommands(GroupLog log, long after) throws IOException {
        log.checkContinues(
                Math.max(0, after)); // before the state machine cuts off the payloads that it does not expect
        List<Command> commands = new ArrayList<>();
        long last = log.lastWithoutPayload(after);
        long bytes = 0;
        for (long index = Math.max(after, log.start()) + 1; index <= last && bytes < READ_BYTES_MAX; index++) {
            LogEntry entry = log.read(index);
            if (!entry.isMembers()) {
                commands.add(new Command(new EntryId(entry.term(), index), entry.data()));
                bytes += entry.data().remaining();
            }
        }
        return commands;
    }

    /** The first entries that follow this one. A log that a copied checkpoint has replaced has none. */
    static List<LogEntry> entriesAfter(GroupLog log, EntryId after) throws IOException {
        return log.readAfter(Math.max(0, after.index()), after.term(), READ_BYTES_MAX);
    }

    private interface Access<T> {
        T get() throws IOException;
    }

    private static <T> T unchecked(Access<T> access) {
        try {
            return access.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long start() {
        return Math.max(log.start(), goneTo);
    }

    @Override
    public long last() {
        return log.last() + held.count();
    }

    @Override
    public long lastWritten() {
        return log.last();
    }

    @Override
    public long termAt(long index) {
        return index > log.last() ? held.get(index).term() : log.termAt(index);
    }

    @Override
    public List<Entry> read(long from) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = from; index <= last() && entries.size() < READ_ENTRIES_MAX; index++) {
            if (!entries.isEmpty() && bytes + knownSizeOf(index) > READ_BYTES_MAX) {
                break;
            }
            Entry entry = index > log.last() ? held.get(index) : entry(index);
            if (entry == null) {
                goneTo = index;
                break;
            }
            entries.add(entry);
            bytes += entry.command().remaining();
        }
        return entries;
    }

    /** The size of a payload in the state machine is not known, so its entry is read first or not at all. */
    private int knownSizeOf(long index) {
        if (index > log.last()) {
            return held.get(index).command().remaining();
        }
        return log.lacksPayload(index) ? READ_BYTES_MAX : log.sizeOf(index);
    }

    /** Null if its payload is gone. */
    private @Nullable Entry entry(long index) {
        LogEntry entry = unchecked(() -> log.read(index));
        if (entry.isMembers()) {
            return Entry.ofMembers(index, entry.term(), MembersFormat.decode(entry.data()));
        }
        if (!log.lacksPayload(index)) {
            return new Entry(index, entry.term(), null, entry.data());
        }
        try {
            PayloadStore store = Objects.requireNonNull(machine.payloadStore());
            return new Entry(
                    index, entry.term(), null, store.withPayload(new EntryId(entry.term(), index), entry.data()));
        } catch (PayloadGoneException e) {
            return null;
        } catch (IOException e) { // stops this replica, and not the journal
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    public SortedMap<Long, Members> membersAfter(long index) {
        SortedMap<Long, Members> later = new TreeMap<>();
        for (long change : log.changesOfMembers().tailSet(index + 1)) {
            later.put(
                    change,
                    MembersFormat.decode(unchecked(() -> log.read(change)).data()));
        }
        for (long next = Math.max(index, log.last()) + 1; next <= last(); next++) {
            Members members = held.get(next).members();
            if (members != null) {
                later.put(next, members);
            }
        }
        return later;
    }

    /** After a refusal of records, no append passes until these would. An answer to a probe would make the leader send all missing entries again. */
    @Override
    public boolean hasRoomFor(List<Entry> entries, long leaderCommit) {
        boolean hasRoom = machine.takesEntries(() -> DiskRoom.Entries.of(firstWithRecords(entries), leaderCommit));
        refusedRecords = hasRoom ? OptionalLong.empty() : firstWithRecords(entries);
        return hasRoom;
    }

    private OptionalLong firstWithRecords(List<Entry> entries) {
        return refusedRecords.isPresent()
                ? refusedRecords
                : entries.stream()
                        .filter(entry -> machine.hasRecords(entry.command()))
                        .mapToLong(Entry::index)
                        .findFirst();
    }

    @Override
    public boolean isFull(long commit) {
        return log.isFull(commit);
    }

    @Override
    public void append(Entry entry) {
        unchecked(() -> {
            held.append(entry);
            return log;
        });
    }

    @Override
    public void truncate(long from) {
        unchecked(() -> {
            held.truncate(from);
            return log;
        });
    }

    @Override
    public void reset(long index, long term) {
        unchecked(() -> {
            held.reset(index, term);
            goneTo = 0;
            return log;
        });
    }

    @Override
    public void vote(long term, @Nullable String votedFor) {
        unchecked(() -> {
            log.vote(term, votedFor);
            return log;
        });
    }

    /** Forgets the entries that are not in the journal. Completes when no thread stores payloads any more. */
    CompletableFuture<?> stop() {
        return held.stop();
    }
}
