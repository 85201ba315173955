package io.holdfast.consensus.ratis;

import io.holdfast.consensus.memory.MeasuredMemory;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.raft.GroupId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.util.AutoCloseableLock;

/**
 * Keeps the Raft logs of a node so short that their indexes fit their share. Ratis has objects in the heap for each entry on disk. While
 * these take too much, the longest logs get smaller files and earlier checkpoints, and keep fewer entries for followers. Any thread.
 */
public final class LogLengths {
    static final int BYTES_PER_ENTRY = 160;

    /** With fewer entries, a log would take checkpoints all the time. */
    private static final int LENGTH_MIN = 128;

    private static final int CHECKPOINTS_AT_ONCE = 16;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final MeasuredMemory memory;
    private final long fileBytesMax;
    private final long entriesKept;
    private final Map<GroupId, Log> logs = new ConcurrentHashMap<>();

    /** @param fileBytesMax applies while there is enough memory, as does {@code entriesKept} */
    public LogLengths(MemoryShare share, long fileBytesMax, long entriesKept) {
        this.memory = new MeasuredMemory(share);
        this.fileBytesMax = fileBytesMax;
        this.entriesKept = entriesKept;
    }

    /** @param checkpoint begins a checkpoint, after which Ratis deletes old files */
    public void add(GroupId group, RaftLogBase log, Runnable checkpoint) {
        logs.put(group, new Log(log, checkpoint));
    }

    public void remove(GroupId group) {
        logs.remove(group);
    }

    /** Counts the logs, and shortens those that are too long. */
    public synchronized void check() {
        long[] lengths = logs.values().stream().mapToLong(Log::length).sorted().toArray();
        memory.set(LongStream.of(lengths).sum() * BYTES_PER_ENTRY);
        // A log grows by a quarter of the limit before its first file can go.
        long lengthMax = lengthMax(lengths, memory.bytesMax() / BYTES_PER_ENTRY * 3 / 4);
        int checkpoints = 0;
        for (Log log : logs.values()) {
            if (log.length() <= lengthMax) {
                log.restoreLimits();
            } else if (log.shorten(lengthMax / 4) && checkpoints++ < CHECKPOINTS_AT_ONCE) {
                log.checkpoint.run();
            }
        }
    }

    /** The length to which the longest logs must be cut, so that all together have at most so many entries. */
    private static long lengthMax(long[] ascending, long entriesMax) {
        long left = entriesMax;
        for (int i = 0; i < ascending.length; i++) {
            long equalPart = left / (ascending.length - i);
            if (ascending[i] > equalPart) {
                return Math.max(LENGTH_MIN, equalPart);
            }
            left -= ascending[i];
        }
        return UNLIMITED;
    }

    private final class Log {
        private final RaftLogBase log;
        private final Runnable checkpoint;
        private boolean isShortened;
        private long checkpointAskedAt = -1;

        Log(RaftLogBase log, Runnable checkpoint) {
            this.log = log;
            this.checkpoint = () -> {
                checkpointAskedAt = log.getLastCommittedIndex();
                checkpoint.run();
            };
        }

        long length() {
            long start = log.getStartIndex();
            return start < 0 ? 0 : Math.max(0, log.getFlushIndex() + 1 - start);
        }

        void restoreLimits() {
            if (isShortened) {
                isShortened = false;
                AutoCloseableLock lock = log.writeLock();
                try (lock) {
                    LogInternals.setLimits(log, fileBytesMax, entriesKept);
                }
            }
        }

        /** Limits a file, and what is kept for followers, to so many entries. Returns whether a checkpoint would free a file. */
        boolean shorten(long entries) {
            AutoCloseableLock lock = log.writeLock();
            try (lock) {
                long end = log.getFlushIndex();
                LogSegment first = LogInternals.segment(log, log.getStartIndex());
                LogSegment last = LogInternals.segment(log, end);
                if (!log.isOpened() || first == null || last == null) {
                    return false;
                }
                long entryBytes = LogInternals.position(last, end + 1) / (end + 1 - LogInternals.firstIndex(last));
                LogInternals.setLimits(
                        log, Math.min(fileBytesMax, entries * entryBytes), Math.min(entriesKept, entries));
                isShortened = true;
                long firstEnd = LogInternals.lastIndex(first);
                if (firstEnd <= Math.min(log.getSnapshotIndex(), end - entries)) {
                    log.purge(log.getSnapshotIndex());
                    return false;
                }
                return firstEnd <= end - entries && log.getLastCommittedIndex() > checkpointAskedAt;
            }
        }
    }
}
