package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * The entries of Ratis in the log of a journal. Ratis counts entries from 0, and a journal from 1; all indexes here are those of Ratis. Use
 * it through the {@link JournalWriter}.
 */
record JournalEntries(GroupLog log) {
    /** The entry before the first one that is here. */
    long start() {
        return log.start() - 1;
    }

    long last() {
        return log.last() - 1;
    }

    long termAt(long index) {
        return log.termAt(index + 1);
    }

    boolean changesMembers(long index) {
        return log.changesOfMembers().contains(index + 1);
    }

    /** The last entry that lacks its payload; {@code after} if no later one does. */
    long lastWithoutPayload(long after) {
        return log.lastWithoutPayload(after + 1) - 1;
    }

    /** Null if the entry is not here. */
    @Nullable
    LogEntryProto read(long index) throws IOException {
        try {
            return index <= start() || index > last()
                    ? null
                    : LogEntryProto.parseFrom(log.read(index + 1).data());
        } catch (IllegalStateException e) {
            throw new DamagedLogException(String.valueOf(e.getMessage()));
        }
    }

    /** See {@link GroupLog#readAfter}. */
    List<LogEntryProto> readAfter(long index, long term, int bytes) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (GroupLog.LogEntry entry : log.readAfter(index + 1, term, bytes)) {
            entries.add(LogEntryProto.parseFrom(entry.data()));
        }
        return entries;
    }

    /** As {@link #lastWithoutPayload}, for a log that must continue after this checkpoint. */
    long lastStoredAfter(long checkpointIndex) throws DamagedLogException {
        log.checkContinues(checkpointIndex + 1);
        return lastWithoutPayload(checkpointIndex);
    }

    /** See {@link GroupLog#checkEnd}. */
    EntryId end(long checkpointIndex) throws DamagedLogException {
        log.checkEnd(checkpointIndex + 1);
        return new EntryId(termAt(last()), last());
    }

    /** Returns false if the log does not lead to the checkpoint, because that was copied from another replica. */
    boolean open(EntryId checkpoint) throws DamagedLogException {
        log.open(checkpoint.index() + 1, checkpoint.term());
        return checkpoint.index() <= last() && termAt(checkpoint.index()) == checkpoint.term();
    }

    void append(LogEntryProto entry) throws IOException {
        if (entry.getIndex() != last() + 1) {
            throw new IllegalStateException("entry " + entry.getIndex() + " cannot follow entry " + last());
        }
        ByteBuffer data = ByteBuffer.wrap(entry.toByteArray());
        if (LogProtoUtils.isStateMachineDataEmpty(entry)) {
            log.appendWithoutPayload(entry.getTerm(), data);
        } else {
            log.append(entry.getTerm(), entry.hasConfigurationEntry(), data);
        }
    }

    void truncate(long from) throws IOException {
        log.truncate(from + 1);
    }

    void reset(EntryId checkpoint) throws IOException {
        log.reset(checkpoint.index() + 1, checkpoint.term());
    }

    void checkpointed(long index) {
        log.checkpointed(index + 1);
    }
}
