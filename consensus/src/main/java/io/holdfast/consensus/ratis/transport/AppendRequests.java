package io.holdfast.consensus.ratis.transport;

import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests of an appender. If Ratis cannot read an entry, for example because its file was just purged, it keeps the earlier ones
 * in a buffer, and makes no request with entries any more (Ratis 3.3). So the buffer belongs to an object that is replaced then. One thread
 * at a time.
 */
final class AppendRequests {
    private final PipelinedAppender appender;
    private @Nullable Maker maker;

    AppendRequests(PipelinedAppender appender) {
        this.appender = appender;
    }

    /** Null if there is nothing to send. */
    @Nullable
    AppendEntriesRequestProto next(long call, boolean isHeartbeat) throws RaftLogIOException {
        Maker used = maker == null ? new Maker(appender) : maker;
        maker = null;
        AppendEntriesRequestProto request = used.newAppendEntriesRequest(call, isHeartbeat);
        maker = used;
        return request;
    }

    /** Never started. */
    private static final class Maker extends LogAppenderBase {
        private final PipelinedAppender appender;

        Maker(PipelinedAppender appender) {
            super(appender.getServer(), appender.getLeaderState(), appender.getFollower());
            this.appender = appender;
        }

        @Override
        public long getHeartbeatWaitTimeMs() {
            return appender.getHeartbeatWaitTimeMs();
        }

        @Override
        public boolean hasPendingDataRequests() {
            return appender.hasPendingDataRequests();
        }

        @Override
        public long getCallId() {
            return appender.getCallId();
        }

        @Override
        public Comparator<Long> getCallIdComparator() {
            return appender.getCallIdComparator();
        }

        @Override
        public void run() {
            throw new UnsupportedOperationException("this appender only makes requests");
        }
    }
}
