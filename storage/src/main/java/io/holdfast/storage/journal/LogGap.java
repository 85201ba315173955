package io.holdfast.storage.journal;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Entries that a log has lost to damage, and that another replica's journal can give back. An index and a term name one entry and all entries
 * before it, so the copies are the lost ones. The replica keeps its vote and the end of its log. Methods are for the writer of the journal.
 *
 * @param after the entry before the first lost one
 * @param last the last lost one
 */
public record LogGap(UUID group, long after, long last, long lastTerm) {
    /** The copies go into one message. */
    private static final int COPY_BYTES_MAX = 2 << 20;
    /** The log is written again in one batch, because a crash must not leave it shorter. */
    private static final int LOG_BYTES_MAX = 64 << 20;

    /** @param previousTerm of the entry before it */
    public record Copy(long previousTerm, long term, boolean isMembers, ByteBuffer data) {}

    private record Stored(GroupLog.LogEntry entry, boolean lacksPayload) {}

    /** The last gap of each log that has refused to open, and knows its end. */
    static List<LogGap> in(Journal journal) {
        List<LogGap> gaps = new ArrayList<>();
        for (UUID group : journal.groups()) {
            of(journal.group(group)).ifPresent(gaps::add);
        }
        return gaps;
    }

    private static Optional<LogGap> of(GroupLog log) {
        if (log.refusedCheckpoint() < 0 || log.start() <= log.refusedCheckpoint() || log.hasLostEnd()) {
            return Optional.empty();
        }
        long after = partBefore(log).map(GroupLog::last).orElse(log.refusedCheckpoint());
        return Optional.of(new LogGap(log.group(), after, log.start(), log.termAt(log.start())));
    }

    private static Optional<GroupLog> partBefore(GroupLog log) {
        return log.parts()
                .filter(part -> part.last() > log.refusedCheckpoint() && part.last() < log.start())
                .max(Comparator.comparingLong(GroupLog::last));
    }

    /** The entries from the journal of another replica. Empty unless it has all of them intact, with their payloads. */
    List<Copy> copyFrom(Journal journal) throws IOException {
        if (!journal.groups().contains(group)) {
            return List.of();
        }
        GroupLog part = journal.group(group)
                .parts()
                .filter(one -> one.start() >= 0 && one.start() <= after && after < last && last <= one.last())
                .filter(one -> one.termAt(last) == lastTerm)
                .findAny()
                .orElse(null);
        if (part == null || bytes(part, after, last) > COPY_BYTES_MAX) {
            return List.of();
        }
        List<Copy> copies = new ArrayList<>();
        for (Stored stored : read(part, after, last)) {
            GroupLog.LogEntry entry = stored.entry;
            if (stored.lacksPayload) {
                return List.of();
            }
            copies.add(new Copy(part.termAt(entry.index() - 1), entry.term(), entry.isMembers(), entry.data()));
        }
        return copies;
    }

    /** Returns false, and changes nothing, if the log no longer has this gap, or if the copies do not fit. */
    boolean fill(Journal journal, List<Copy> copies) throws IOException {
        if (!journal.groups().contains(group) || copies.size() != last - after) {
            return false;
        }
        GroupLog log = journal.group(group);
        if (!of(log).equals(Optional.of(this)) || copies.get(copies.size() - 1).term != lastTerm) {
            return false;
        }
        GroupLog before = partBefore(log).orElse(null);
        long from = before == null ? after : Math.max(before.start(), log.refusedCheckpoint());
        long bytes = bytes(log, last, log.last()) + (before == null ? 0 : bytes(before, from, after));
        if (bytes > LOG_BYTES_MAX || (before != null && before.termAt(after) != copies.get(0).previousTerm)) {
            return false;
        }
        List<Stored> all = before == null ? new ArrayList<>() : read(before, from, after);
        for (Copy copy : copies) {
            all.add(new Stored(
                    new GroupLog.LogEntry(from + all.size() + 1, copy.term, copy.isMembers, copy.data), false));
            bytes += Batch.ENTRY_BYTES + copy.data.remaining();
        }
        all.addAll(read(log, last, log.last()));
        journal.batch().reserve((int) bytes);
        log.replayEnd(from, before == null ? copies.get(0).previousTerm : before.termAt(from), null);
        for (Stored stored : all) {
            log.append(stored.entry.term(), stored.entry.isMembers(), stored.lacksPayload, stored.entry.data());
        }
        return true;
    }

    private static long bytes(GroupLog part, long after, long last) {
        long bytes = 0;
        for (long index = after + 1; index <= last; index++) {
            bytes += Batch.ENTRY_BYTES + part.sizeOf(index);
        }
        return bytes;
    }

    private static List<Stored> read(GroupLog part, long after, long last) throws IOException {
        List<Stored> entries = new ArrayList<>();
        try {
            for (long index = after + 1; index <= last; index++) {
                entries.add(new Stored(part.read(index), part.lacksPayload(index)));
            }
        } catch (IllegalStateException e) {
            throw new DamagedLogException(String.valueOf(e.getMessage()));
        }
        return entries;
    }
}
