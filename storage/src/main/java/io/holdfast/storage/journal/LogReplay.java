package io.holdfast.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Restores the logs of a journal from its records, and finds the owners of damage. A damaged entry names its log. A lost batch may have had
 * records of any log, so each log is in doubt until a later record says where it ends. An entry says so too: it names the index and the term
 * of the one before it, and two Raft logs with the same entry are equal up to it. One thread.
 */
final class LogReplay {
    private final Journal journal;
    private final boolean hasVotes;
    private final Set<UUID> doubtfulEnds = new HashSet<>();
    private final Set<UUID> doubtfulVotes = new HashSet<>();
    /** Whether a lost batch may have begun a log that no record has named yet. */
    private boolean mayLackLogs;
    /** Describes the last lost batches; null if none is lost. */
    private @Nullable String loss;

    /** @param hasVotes whether the votes in the journal count */
    LogReplay(Journal journal, boolean hasVotes) {
        this.journal = journal;
        this.hasVotes = hasVotes;
    }

    void replay(JournalBatches.Found batch, JournalFile file, long position) throws IOException {
        ByteBuffer bytes = batch.bytes();
        for (BatchRecords.Parsed parsed : records(bytes, file)) {
            if (!(parsed instanceof BatchRecords.Entry entry)) {
                replay(parsed);
                continue;
            }
            GroupLog log = endsWith(entry.group(), entry.index() - 1, entry.previousTerm());
            if (batch.isIntact() || entry.checksumError(bytes) == 0) {
                log.replayEntry(
                        entry, new EntryIndex.Place(file.number(), position + entry.position(), entry.length()));
            } else {
                log.replayEnd(entry.index(), entry.term(), file.damageAt(position + entry.position()));
            }
        }
        if (position == 0) {
            listedAll();
        }
    }

    /** @param ends of an {@link EndsFile} */
    void replayEnds(ByteBuffer ends) {
        BatchRecords.of(ends).forEach(this::replay);
        listedAll();
    }

    private static List<BatchRecords.Parsed> records(ByteBuffer batch, JournalFile file) throws IOException {
        try {
            return BatchRecords.of(batch);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " has " + e.getMessage() + ": a newer version has written it", e);
        }
    }

    private void replay(BatchRecords.Parsed parsed) {
        UUID group = parsed.group();
        if (parsed instanceof BatchRecords.End end) {
            endsWith(group, end.index(), end.term());
        } else if (parsed instanceof BatchRecords.Truncate truncate) {
            log(group).replayTruncate(truncate.from());
        } else if (parsed instanceof BatchRecords.Reset reset) {
            log(group).replayReset(reset.index(), reset.term());
            doubtfulEnds.remove(group);
        } else if (parsed instanceof BatchRecords.Vote vote) {
            log(group).replayVote(vote.term(), vote.candidate());
            doubtfulVotes.remove(group);
        } else if (parsed instanceof BatchRecords.Delete) {
            delete(group);
        }
    }

    private GroupLog endsWith(UUID group, long index, long term) {
        GroupLog log = log(group);
        log.replayEnd(index, term, loss);
        doubtfulEnds.remove(group);
        return log;
    }

    private GroupLog log(UUID group) {
        if (mayLackLogs && !journal.groups().contains(group)) {
            doubtfulEnds.add(group);
            doubtfulVotes.add(group);
        }
        return journal.group(group);
    }

    private void delete(UUID group) {
        journal.replayDelete(group);
        doubtfulEnds.remove(group);
        doubtfulVotes.remove(group);
    }

    /** The last records had the votes of all groups. A lost batch has deleted any other. */
    private void listedAll() {
        List.copyOf(doubtfulVotes).forEach(this::delete);
        mayLackLogs = false;
    }

    /** Batches are missing at this point. */
    void lost(String description) {
        loss = description;
        doubtfulEnds.addAll(journal.groups());
        doubtfulVotes.addAll(journal.groups());
        mayLackLogs = true;
    }

    /** Call it after the last batch. */
    void finish() {
        for (UUID group : journal.groups()) {
            GroupLog log = journal.group(group);
            boolean isDoubtful = doubtfulEnds.contains(group) || (hasVotes && doubtfulVotes.contains(group));
            // A later file could not show a gap before a log without a start.
            if (isDoubtful || (log.hasGap() && log.start() < 0)) {
                log.replayEnd(GroupLog.LOST_END, 0, loss);
            }
        }
    }
}
