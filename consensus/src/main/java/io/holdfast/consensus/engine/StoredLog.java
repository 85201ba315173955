package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.MemberLog;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.GroupLog.LogEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log and the vote of a member, in the node's journal. */
record StoredLog(GroupLog log) implements MemberLog {
    private static final int READ_BYTES_MAX = 1 << 20;
    private static final int READ_ENTRIES_MAX = 1000;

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
        return log.start();
    }

    @Override
    public long last() {
        return log.last();
    }

    @Override
    public long termAt(long index) {
        return log.termAt(index);
    }

    @Override
    public List<Entry> read(long from) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = from; index <= log.last() && entries.size() < READ_ENTRIES_MAX; index++) {
            bytes += log.sizeOf(index);
            if (bytes > READ_BYTES_MAX && !entries.isEmpty()) {
                break;
            }
            entries.add(entry(index));
        }
        return entries;
    }

    private Entry entry(long index) {
        LogEntry entry = unchecked(() -> log.read(index));
        return entry.isMembers()
                ? Entry.ofMembers(index, entry.term(), MembersFormat.decode(entry.data()))
                : new Entry(index, entry.term(), null, entry.data());
    }

    @Override
    public SortedMap<Long, Members> membersAfter(long index) {
        SortedMap<Long, Members> later = new TreeMap<>();
        for (long change : log.changesOfMembers().tailSet(index + 1)) {
            later.put(
                    change,
                    MembersFormat.decode(unchecked(() -> log.read(change)).data()));
        }
        return later;
    }

    @Override
    public boolean isFull(long commit) {
        return log.isFull(commit);
    }

    @Override
    public void append(Entry entry) {
        Members members = entry.members();
        unchecked(() -> {
            log.append(
                    entry.term(), members != null, members == null ? entry.command() : MembersFormat.encode(members));
            return log;
        });
    }

    @Override
    public void truncate(long from) {
        unchecked(() -> {
            log.truncate(from);
            return log;
        });
    }

    @Override
    public void reset(long index, long term) {
        unchecked(() -> {
            log.reset(index, term);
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
}
