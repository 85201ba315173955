package io.holdfast.consensus.engine;

import io.holdfast.storage.journal.FileCheck;
import io.holdfast.storage.journal.Journal;
import java.io.IOException;
import java.util.List;

/** The journal of a {@link SharedHost}, for the scrub and for metrics. Any thread but the loop; methods that can fail wait for the loop. */
public final class JournalHealth {
    private final Journal journal;
    private final GroupLoop loop;

    JournalHealth(Journal journal, GroupLoop loop) {
        this.journal = journal;
        this.loop = loop;
    }

    /** The checks of all files. The caller runs them, so the loop reads nothing. */
    public List<FileCheck> checks() throws IOException {
        return loop.call(journal::checks);
    }

    /** Has the file of a failed check replaced. Returns false if it is not damaged, but has left the journal. */
    public boolean replace(FileCheck failed) throws IOException {
        return loop.call(() -> journal.damaged(failed));
    }

    /** Whether a start would not read the file any more. */
    public boolean isReplaced(FileCheck failed) throws IOException {
        return loop.call(() -> !journal.has(failed)) && failed.isFileGone();
    }

    /** Number of files in which a scrub or a read has found damage since the start. */
    public long damagedFiles() {
        return journal.damagedFiles();
    }
}
