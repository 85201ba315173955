package io.holdfast.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The Raft log of a replica, as seen by its {@link GroupMachine}. Any thread. */
public interface EntryLog {
    /** Receives an entry and its command. */
    interface Visitor {
        void visit(EntryId id, ByteBuffer command) throws IOException;
    }

    /**
     * Passes all commands after this index to the visitor, in order. Only for a machine that is being opened. The log may leave out
     * the last commands if they include their payloads, and the machine has not stored these.
     *
     * @throws IOException if the log is damaged, or the visitor failed
     */
    void forEachAfter(long index, Visitor visitor) throws IOException;

    /** Whether the log has this entry. If so, it also has all entries before it that the leader has. */
    boolean contains(EntryId entry) throws IOException;

    /** The last log index of each follower; empty if this replica does not lead. */
    long[] followerEnds();
}
