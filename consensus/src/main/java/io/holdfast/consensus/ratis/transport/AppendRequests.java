package io.holdfast.consensus.ratis.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLog.EntryWithData;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the requests of an appender. Ratis 3.3 cannot send an entry that is larger than a request, and sends no entries any more after it
 * has failed to read one. Here, such a large entry gets a request of its own, and a failure leaves nothing behind. One thread at a time.
 */
final class AppendRequests {
    private static final Logger LOG = LoggerFactory.getLogger(AppendRequests.class);

    private final PipelinedAppender appender;
    private final long bytesMax;

    AppendRequests(PipelinedAppender appender) {
        this.appender = appender;
        this.bytesMax = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                        appender.getServer().getRaftServer().getProperties())
                .getSize();
    }

    /**
     * Null if there is nothing to send.
     *
     * @param isRetry whether the last request has failed. The follower may lack memory, so it gets only one entry
     */
    @Nullable
    AppendEntriesRequestProto next(long call, boolean isHeartbeat, boolean isRetry) throws RaftLogIOException {
        AppendEntriesRequestProto request = ofRatis(call, isHeartbeat, isRetry);
        // Only a leader needs to know what each member has committed. That list is most of a small request.
        return request == null ? null : request.toBuilder().clearCommitInfos().build();
    }

    private @Nullable AppendEntriesRequestProto ofRatis(long call, boolean isHeartbeat, boolean isRetry)
            throws RaftLogIOException {
        long waitMs = appender.getHeartbeatWaitTimeMs();
        if (isHeartbeat || waitMs <= 0) {
            return appender.newAppendEntriesRequest(call, true);
        }
        FollowerInfo follower = appender.getFollower();
        long first = follower.getNextIndex();
        TermIndex previous = appender.getPrevious(first);
        boolean beginsLog = first <= RaftLog.LEAST_VALID_LOG_INDEX || first == follower.getSnapshotIndex() + 1;
        if (previous == null && !beginsLog) { // the log was just purged, and the next step asks for a checkpoint copy
            return null;
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        long end = appender.getRaftLog().getNextIndex();
        List<EntryWithData> reads = startReads(first, isRetry ? Math.min(first + 1, end) : end, waitMs / 2);
        return reads.isEmpty()
                ? null
                : appender.getLeaderState()
                        .newAppendEntriesRequestProto(follower, await(reads, deadlineNanos), previous, call);
    }

    /** @param reservedMs the time before the next heartbeat that remains for the reads */
    private List<EntryWithData> startReads(long first, long end, long reservedMs) throws RaftLogIOException {
        RaftLog log = appender.getRaftLog();
        List<EntryWithData> reads = new ArrayList<>();
        long bytes = 0;
        for (long index = first; index < end; index++) {
            if (index > first && (appender.getHeartbeatWaitTimeMs() <= reservedMs || !fits(log.get(index), bytes))) {
                break;
            }
            EntryWithData read = log.getEntryWithData(index);
            bytes += read.getSerializedSize();
            reads.add(read);
        }
        return reads;
    }

    private boolean fits(@Nullable LogEntryProto entry, long usedBytes) {
        return entry != null && usedBytes + LogProtoUtils.getSerializedSize(entry) <= bytesMax;
    }

    /** The entries whose payloads are read before the next heartbeat is due. */
    private List<LogEntryProto> await(List<EntryWithData> reads, long deadlineNanos) throws RaftLogIOException {
        List<LogEntryProto> entries = new ArrayList<>(reads.size());
        for (EntryWithData read : reads) {
            try {
                entries.add(
                        read.getEntry(TimeDuration.valueOf(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)));
            } catch (TimeoutException e) {
                LOG.warn("{}: the disk is slow, so a later request sends {}", appender, read);
                break;
            }
        }
        return entries;
    }
}
