package io.holdfast.consensus.ratis.host;

import io.holdfast.consensus.ratis.RatisMember;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * The thread with which Ratis removes entries of a log from memory. When Ratis (3.3) closes a log, it takes the log's lock and then waits for
 * the end of this thread. If the thread waits for the same lock at that moment, the log never closes. So the thread must end before.
 */
final class LogEviction {
    private LogEviction() {}

    /** Ends the thread of a group. Has no effect if the group is not open. */
    static void end(RaftServer server, RaftGroupId group) {
        try {
            if (server.getDivision(group).getRaftLog() instanceof SegmentedRaftLog log) {
                ((AwaitToRun) RatisMember.LOG_EVICTION.get(log)).close();
            }
        } catch (IOException e) {
            // the group is not open
        }
    }
}
