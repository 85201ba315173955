package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.GroupMachine;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The place of a group's Raft log: Ratis' files, or the journal. Methods block. */
public interface LogStore {
    /**
     * Passes on the entries after this index whose payloads the state machine has stored, in order. It gets the other payloads when it applies
     * their entries.
     */
    void forEachStoredAfter(long index, Consumer<LogEntryProto> consumer) throws IOException;

    /**
     * Prepares the log while Ratis initializes the state machine, which has loaded its checkpoint.
     *
     * @return null for the metadata group, for which Ratis opens its own files
     */
    @Nullable
    JournalLog open(RaftServer.Division division, GroupMachine machine) throws IOException;
}
