package io.holdfast.consensus.ratis;

import com.google.common.collect.ForwardingMap;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis' cache for one file of a Raft log. It reads a missing entry from the file, and does not keep it. Ratis itself would load the
 * whole file, and cannot read a file that it still writes. Any thread.
 */
final class FileEntries extends ForwardingMap<TermIndex, LogEntryProto> {
    private static final Logger LOG = LoggerFactory.getLogger(FileEntries.class);

    private final LogSegment segment;
    /** A hash table would keep its largest size. */
    private final Map<TermIndex, LogEntryProto> inMemory;

    private FileEntries(LogSegment segment) {
        this.segment = segment;
        this.inMemory = new ConcurrentSkipListMap<>(LogInternals.entries(segment));
    }

    /** Removes the entries of a log from memory that are on disk. Call it before any leader can truncate the log. */
    static void forgetFlushed(RaftLogBase log) {
        long flushed = log.getFlushIndex();
        for (long index = log.getStartIndex(); index <= flushed; index++) {
            LogSegment segment = LogInternals.segment(log, index);
            if (segment == null) {
                return;
            }
            of(log, segment).keySet().removeIf(entry -> entry.getIndex() <= flushed);
            index = Math.max(index, LogInternals.lastIndex(segment));
        }
    }

    /** Removes an applied entry from memory. */
    static void forget(RaftLogBase log, TermIndex entry) {
        LogSegment segment = LogInternals.segment(log, entry.getIndex());
        if (segment != null) {
            of(log, segment).remove(entry);
        }
    }

    private static Map<TermIndex, LogEntryProto> of(RaftLogBase log, LogSegment segment) {
        if (!(LogInternals.entries(segment) instanceof FileEntries)) {
            AutoCloseableLock lock = log.writeLock();
            try (lock) {
                LogInternals.setEntries(segment, new FileEntries(segment));
            }
        }
        return LogInternals.entries(segment);
    }

    @Override
    protected Map<TermIndex, LogEntryProto> delegate() {
        return inMemory;
    }

    /** Null if the entry cannot be read. Ratis then reads the whole file, and reports what is wrong with it. */
    @Override
    public @Nullable LogEntryProto get(@Nullable Object key) {
        LogEntryProto entry = inMemory.get(key);
        return entry == null && key instanceof TermIndex id ? read(id) : entry;
    }

    private @Nullable LogEntryProto read(TermIndex id) {
        try {
            LogEntryProto entry = RaftLogFiles.readEntry(
                    LogInternals.file(segment),
                    LogInternals.firstIndex(segment),
                    LogInternals.position(segment, id.getIndex()),
                    LogInternals.position(segment, id.getIndex() + 1));
            return entry.getIndex() == id.getIndex() && entry.getTerm() == id.getTerm() ? entry : null;
        } catch (IOException e) {
            LOG.debug("cannot read entry {}: {}", id, e.toString());
            return null;
        }
    }
}
