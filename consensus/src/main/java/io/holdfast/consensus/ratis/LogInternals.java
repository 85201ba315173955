package io.holdfast.consensus.ratis;

import static io.holdfast.consensus.ratis.Reflection.call;
import static io.holdfast.consensus.ratis.Reflection.field;
import static io.holdfast.consensus.ratis.Reflection.get;
import static io.holdfast.consensus.ratis.Reflection.method;
import static io.holdfast.consensus.ratis.Reflection.set;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The private parts of a log of Ratis 3.3 that determine its memory. Ratis has only fixed limits for each group. With a version that lacks
 * one of these parts, no partition opens. A segment is what Ratis knows about one file.
 */
final class LogInternals {
    private static final Field SEGMENTS = field(SegmentedRaftLog.class, "cache");
    private static final Field FILE_BYTES_MAX = field(SegmentedRaftLog.class, "segmentMaxSize");
    private static final Field ENTRIES_KEPT = field(RaftLogBase.class, "purgePreservation");
    private static final Field ENTRIES = field(LogSegment.class, "entryCache");
    private static final Method SEGMENT = method(SEGMENTS.getType(), "getSegment", long.class);
    private static final Method FIRST_INDEX = method(LogSegment.class, "getStartIndex");
    private static final Method LAST_INDEX = method(LogSegment.class, "getEndIndex");
    private static final Method FILE = method(LogSegment.class, "getFile");
    private static final Method FILE_BYTES = method(LogSegment.class, "getTotalFileSize");
    private static final Method RECORD = method(LogSegment.class, "getLogRecord", long.class);
    private static final Method POSITION = method(RECORD.getReturnType(), "getOffset");

    private LogInternals() {}

    static @Nullable LogSegment segment(RaftLog log, long index) {
        return (LogSegment) call(SEGMENT, get(SEGMENTS, log), index);
    }

    static long firstIndex(LogSegment segment) {
        return (long) call(FIRST_INDEX, segment);
    }

    static long lastIndex(LogSegment segment) {
        return (long) call(LAST_INDEX, segment);
    }

    /** The name that the file has when Ratis has done all its queued work. */
    static Path file(LogSegment segment) {
        return ((File) call(FILE, segment)).toPath();
    }

    /** Where an entry begins in its file; the end of the file for a later one. The caller holds the log's lock. */
    static long position(LogSegment segment, long index) {
        Object record = call(RECORD, segment, index);
        return (long) (record == null ? call(FILE_BYTES, segment) : call(POSITION, record));
    }

    @SuppressWarnings("unchecked")
    static Map<TermIndex, LogEntryProto> entries(LogSegment segment) {
        return (Map<TermIndex, LogEntryProto>) get(ENTRIES, segment);
    }

    /** The caller holds the log's write lock. */
    static void setEntries(LogSegment segment, Map<TermIndex, LogEntryProto> entries) {
        set(ENTRIES, segment, entries);
    }

    /** The caller holds the log's write lock. */
    static void setLimits(RaftLog log, long fileBytesMax, long entriesKept) {
        set(FILE_BYTES_MAX, log, fileBytesMax);
        set(ENTRIES_KEPT, log, entriesKept);
    }
}
