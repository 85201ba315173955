package io.holdfast.consensus.ratis;

import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.jspecify.annotations.Nullable;

/**
 * The private parts of a log of Ratis 3.3 that determine its memory. Ratis has only fixed limits for each group.
 * A segment is what Ratis knows about one file.
 */
final class LogInternals {
    private LogInternals() {}

    static @Nullable LogSegment segment(RaftLog log, long index) {
        return (LogSegment) RatisMember.SEGMENT_OF_INDEX.call(RatisMember.LOG_SEGMENTS.get(log), index);
    }

    static long firstIndex(LogSegment segment) {
        return (long) RatisMember.SEGMENT_FIRST_INDEX.call(segment);
    }

    static long lastIndex(LogSegment segment) {
        return (long) RatisMember.SEGMENT_LAST_INDEX.call(segment);
    }

    /** The name that the file has when Ratis has done all its queued work. */
    static Path file(LogSegment segment) {
        return ((File) RatisMember.SEGMENT_FILE.call(segment)).toPath();
    }

    /** Where an entry begins in its file; the end of the file for a later one. The caller holds the log's lock. */
    static long position(LogSegment segment, long index) {
        Object record = RatisMember.SEGMENT_RECORD.call(segment, index);
        return (long)
                (record == null
                        ? RatisMember.SEGMENT_FILE_BYTES.call(segment)
                        : RatisMember.RECORD_POSITION.call(record));
    }

    @SuppressWarnings("unchecked")
    static Map<TermIndex, LogEntryProto> entries(LogSegment segment) {
        return (Map<TermIndex, LogEntryProto>) RatisMember.SEGMENT_ENTRIES.get(segment);
    }

    /** The caller holds the log's write lock. */
    static void setEntries(LogSegment segment, Map<TermIndex, LogEntryProto> entries) {
        RatisMember.SEGMENT_ENTRIES.set(segment, entries);
    }

    /** The caller holds the log's write lock. */
    static void setLimits(RaftLog log, long fileBytesMax, long entriesKept) {
        RatisMember.LOG_FILE_BYTES_MAX.set(log, fileBytesMax);
        RatisMember.LOG_ENTRIES_KEPT.set(log, entriesKept);
    }
}
