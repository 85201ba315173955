package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.ClosedLog;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Reads the files of a Ratis group that is not open. */
public record ClosedRatisLog(Path folder) implements ClosedLog {
    @Override
    public EntryId forEachAfter(long index, EntryLog.Visitor visitor) throws IOException {
        EntryId[] last = {EntryId.NONE};
        try {
            RaftLogFiles.forEachAfter(folder, index, entry -> {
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
