package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.ratis.RatisMachine;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a follower needs entries or payloads that this leader no longer has. The follower must then copy a checkpoint. Stateless.
 */
final class MissingEntries {
    private final LogAppender appender;

    MissingEntries(LogAppender appender) {
        this.appender = appender;
    }

    /** Null if the leader has everything that the follower needs next. Otherwise the first entry that it can get after a checkpoint. */
    @Nullable
    TermIndex firstAvailable() {
        TermIndex inLog = firstInLog();
        return inLog != null ? inLog : firstWithPayload();
    }

    /**
     * Null if the log has the follower's next entry. Otherwise the first entry in the log. If the log begins exactly with the follower's
     * next entry, the leader does not know the term of the entry before it, which an append must name. The method then returns the second
     * entry, so that the follower copies a checkpoint. With the first entry, the follower would answer every time that it has everything
     * before it. Ratis 3.3 asks for no copy if it assumes that the follower has a checkpoint of the entry before. It assumes that of entry 0
     * without asking, and a follower without that checkpoint would refuse each append.
     */
    private @Nullable TermIndex firstInLog() {
        TermIndex first = appender.shouldNotifyToInstallSnapshot();
        long start = first == null ? appender.getRaftLog().getStartIndex() : first.getIndex();
        boolean isNextOfFollower = start > RaftLog.LEAST_VALID_LOG_INDEX
                && start == appender.getFollower().getNextIndex();
        return isNextOfFollower && appender.getPrevious(start) == null ? entry(start + 1) : first;
    }

    /** Null if the payloads of the follower's next entries exist. Otherwise the first entry whose payload exists. */
    private @Nullable TermIndex firstWithPayload() {
        long from = payloadsFrom();
        return appender.getFollower().getNextIndex() >= from ? null : entry(from);
    }

    /** The entry with this index: one in the log, or the next one to be written. */
    private TermIndex entry(long index) {
        TermIndex there = appender.getRaftLog().getTermIndex(index);
        return there != null
                ? there
                : TermIndex.valueOf(appender.getServer().getInfo().getCurrentTerm(), index);
    }

    /** Payloads of entries before this index may no longer exist. */
    long payloadsFrom() {
        return RatisMachine.of(appender.getServer()).machine().payloadsFrom();
    }
}
