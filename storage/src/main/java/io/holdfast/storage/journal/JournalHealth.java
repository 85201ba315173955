package io.holdfast.storage.journal;

import java.io.IOException;
import java.util.List;

/** The journals of a node, for the scrub and for metrics. Any thread but their writers; methods that can fail wait for the writers. */
public interface JournalHealth {
    /** The checks of all files. The caller runs them, so the writers read nothing. */
    List<FileCheck> checks() throws IOException;

    /** Has the file of a failed check replaced. Returns false if it is not damaged, but has left the journal. */
    boolean replace(FileCheck failed) throws IOException;

    /** Whether a start would not read the file any more. */
    boolean isReplaced(FileCheck failed) throws IOException;

    /** Number of files in which a scrub or a read has found damage since the start. */
    long damagedFiles();
}
