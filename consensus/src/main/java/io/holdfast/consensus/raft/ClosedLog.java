package io.holdfast.consensus.raft;

import java.io.IOException;

/** The files of a Raft log whose replica is not open. */
public interface ClosedLog {
    /**
     * Passes all commands after this index to the visitor, in order. The last ones may not be committed. Changes no file.
     *
     * @return the last entry, which may have no command; {@link EntryId#NONE} if there is none after the index
     * @throws IOException if the log is damaged, or the visitor failed
     */
    EntryId forEachAfter(long index, EntryLog.Visitor visitor) throws IOException;
}
