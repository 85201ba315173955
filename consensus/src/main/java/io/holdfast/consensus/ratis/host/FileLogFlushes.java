package io.holdfast.consensus.ratis.host;

import io.holdfast.storage.log.DiskCalls;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Ratis flushes the files of a log itself. This class shows such a log as one of the {@link DiskCalls} while it has unflushed entries and
 * makes no progress. Any thread.
 */
final class FileLogFlushes {
    private final RaftLog log;
    private final Path folder;
    private DiskCalls.@Nullable Call waiting;
    private long flushedIndex;
    private boolean isClosed;

    FileLogFlushes(RaftLog log, Path folder) {
        this.log = log;
        this.folder = folder;
    }

    void check() {
        try {
            TermIndex last = log.getLastEntryTermIndex();
            long flushed = log.getFlushIndex();
            note(flushed, last != null && last.getIndex() > flushed);
        } catch (IllegalArgumentException | IllegalStateException closedByRatis) {
            close();
        }
    }

    private synchronized void note(long flushed, boolean hasUnflushed) {
        if (waiting != null && (flushed != flushedIndex || !hasUnflushed)) {
            waiting.end();
            waiting = null;
        }
        if (waiting == null && hasUnflushed && !isClosed) {
            waiting = DiskCalls.begin(folder);
        }
        flushedIndex = flushed;
    }

    synchronized void close() {
        isClosed = true;
        note(flushedIndex, false);
    }
}
