package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.raft.EntryId;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * A log as Ratis sees it: with the changes that still wait for the journal. It has the terms of all entries, and new entries until they are
 * applied. Any thread; no method waits for the disk.
 */
final class LogView {
    /** By the index of their first entry. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    private final NavigableSet<Long> changesOfMembers = new TreeSet<>();
    private final NavigableMap<Long, LogEntryProto> unapplied = new TreeMap<>();
    /** The entry before the first one. */
    private long start;

    private volatile long last;
    private volatile long flushed;

    LogView(JournalEntries stored) {
        reset(new EntryId(stored.termAt(stored.start()), stored.start()));
        while (last < stored.last()) {
            add(stored.termAt(last + 1), stored.changesMembers(last + 1));
        }
        flushed = last;
    }

    synchronized long firstIndex() {
        return start == last ? RaftLog.INVALID_LOG_INDEX : start + 1;
    }

    /** That of the checkpoint if there are no entries. */
    long lastIndex() {
        return last;
    }

    long flushedIndex() {
        return flushed;
    }

    synchronized @Nullable TermIndex lastId() {
        return id(last);
    }

    synchronized @Nullable TermIndex id(long index) {
        return index == start ? null : knownId(index);
    }

    /** Also of the entry before the first one, which an append of the first one must name. */
    synchronized @Nullable TermIndex knownId(long index) {
        return index < Math.max(0, start) || index > last
                ? null
                : TermIndex.valueOf(terms.floorEntry(index).getValue(), index);
    }

    synchronized @Nullable LogEntryProto inMemory(long index) {
        return unapplied.get(index);
    }

    synchronized List<Long> changesOfMembers() {
        return List.copyOf(changesOfMembers);
    }

    synchronized LogEntryHeader[] headers(long from, long until) {
        long first = Math.max(from, start + 1);
        LogEntryHeader[] headers = new LogEntryHeader[(int) Math.max(0, Math.min(until, last + 1) - first)];
        Arrays.setAll(
                headers,
                i -> LogEntryHeader.valueOf(
                        id(first + i),
                        changesOfMembers.contains(first + i)
                                ? LogEntryBodyCase.CONFIGURATIONENTRY
                                : LogEntryBodyCase.STATEMACHINELOGENTRY));
        return headers;
    }

    synchronized void append(LogEntryProto entry) {
        unapplied.put(entry.getIndex(), entry);
        add(entry.getTerm(), entry.hasConfigurationEntry());
    }

    private void add(long term, boolean changesMembers) {
        long index = last + 1;
        if (terms.lastEntry().getValue() != term) {
            terms.put(index, term);
        }
        if (changesMembers) {
            changesOfMembers.add(index);
        }
        last = index;
    }

    /** Has no effect if the entry was removed meanwhile, even if an equal one has taken its place. */
    synchronized void flushed(LogEntryProto entry) {
        if (unapplied.get(entry.getIndex()) == entry) {
            flushed = Math.max(flushed, entry.getIndex());
        }
    }

    synchronized void applied(long index) {
        while (!unapplied.isEmpty() && unapplied.firstKey() <= Math.min(index, flushed)) {
            unapplied.pollFirstEntry();
        }
    }

    synchronized void truncate(long from) {
        flushed = Math.min(flushed, from - 1);
        last = from - 1;
        terms.tailMap(from).clear();
        changesOfMembers.tailSet(from).clear();
        unapplied.tailMap(from).clear();
    }

    /** Removes the entries up to this one, which a checkpoint on disk has. */
    synchronized void dropTo(long index) {
        if (Math.min(index, flushed) > start) {
            start = Math.min(index, flushed);
            terms.headMap(terms.floorKey(start)).clear();
            changesOfMembers.headSet(start, true).clear();
            applied(start);
        }
    }

    /** Removes all entries. The next one follows this one, which a checkpoint on disk has. */
    synchronized void reset(EntryId checkpoint) {
        long index = checkpoint.index();
        terms.clear();
        terms.put(index, checkpoint.term());
        changesOfMembers.clear();
        unapplied.clear();
        start = index;
        last = index;
        flushed = index;
    }
}
