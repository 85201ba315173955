package io.holdfast.consensus.ratis;

import java.util.Optional;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Runs Ratis' rule for commits in a {@link LoopTurn}, instead of waking the leader's own thread. */
public final class InlineCommit {
    private InlineCommit() {}

    /** Lets a leader count the copies of its entries. Returns false if Ratis' own thread must do it. */
    public static boolean tryCommit(RaftServer.Division division) {
        Object leader =
                ((Optional<?>) RatisMember.ROLE_LEADER.call(RatisMember.DIVISION_ROLE.get(division))).orElse(null);
        if (leader == null) {
            return true;
        }
        if (!LoopTurn.isWorking() || !(division.getRaftLog() instanceof JournalLog) || !isSteadyMember(division)) {
            return false;
        }
        if (Thread.holdsLock(division)) { // it appends an entry, and Ratis has not noted who waits for that
            return false;
        }
        synchronized (division) { // as Ratis' thread does
            if (!isSteadyMember(division)) {
                return false;
            }
            if ((Boolean) RatisMember.LEADER_IS_RUNNING.call(leader)) {
                RatisMember.LEADER_UPDATE_COMMIT.call(leader);
            }
            return true;
        }
    }

    /** Otherwise a commit can change the members. A leader that removes itself then sleeps and closes, all under the group's lock. */
    static boolean isSteadyMember(RaftServer.Division division) {
        RaftConfiguration members = division.getRaftConf();
        return members.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex()
                && members.getPreviousPeers().isEmpty()
                && members.getPeer(division.getId()) != null;
    }
}
