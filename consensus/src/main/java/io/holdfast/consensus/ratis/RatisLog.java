package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/** The log of a Ratis group. Ratis opens it only after the state machine, so the machine reads the stored entries before that. */
record RatisLog(LogStore store, RaftServer server, RaftGroupId group) implements EntryLog {
    @Override
    public void forEachAfter(long index, Visitor visitor) throws IOException {
        new ClosedRatisLog(store::forEachStoredAfter).forEachAfter(index, visitor);
    }

    @Override
    public boolean contains(EntryId entry) throws IOException {
        return RatisIds.of(entry).equals(server.getDivision(group).getRaftLog().getTermIndex(entry.index()));
    }

    @Override
    public long[] followerEnds() {
        try {
            long[] ends = server.getDivision(group).getInfo().getFollowerMatchIndices();
            return ends == null ? new long[0] : ends;
        } catch (IOException e) { // the group is being closed
            return new long[0];
        }
    }
}
