package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.ClosedLog;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the log of a Ratis group that is not open. */
public record ClosedRatisLog(Entries entries) implements ClosedLog {
    /** Passes the entries after an index to the consumer, in order. */
    public interface Entries {
        void forEachAfter(long index, Consumer<LogEntryProto> consumer) throws IOException;
    }

    @Override
    public EntryId forEachAfter(long index, EntryLog.Visitor visitor) throws IOException {
        EntryId[] last = {EntryId.NONE};
        try {
            entries.forEachAfter(index, entry -> {
                last[0] = new EntryId(entry.getTerm(), entry.getIndex());
                try {
                    if (entry.hasStateMachineLogEntry()) {
                        visitor.visit(
                                last[0],
                                RaftBytes.buffer(entry.getStateMachineLogEntry().getLogData()));
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return last[0];
    }
}
