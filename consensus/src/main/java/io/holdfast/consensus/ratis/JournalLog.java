package io.holdfast.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** A log in the node's journal. No thread that appends to it waits for the disk, and it has new entries in memory. Any thread. */
public interface JournalLog extends RaftLog {
    /** Null if the entry would have to be read from disk. */
    @Nullable
    LogEntryProto inMemory(long index);

    /** Frees the memory of the entries up to this one. */
    void applied(long index);

    /** @param listener runs on the thread that has raised the commit index, before Ratis signals its own thread */
    void whenCommitted(Runnable listener);

    /** When this returns, no thread stores payloads in the state machine any more. */
    void stopStoring();
}
