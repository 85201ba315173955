package io.holdfast.consensus.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.MemoizedSupplier;
import org.jspecify.annotations.Nullable;

/** The private parts of a group that its log needs. Ratis has no factory for logs, but creates the log only after the state machine. */
public record LogInstallation(RaftServer.Division division) {
    /** Opens the log, and makes the group use it. Call it while Ratis initializes the state machine. */
    public void install(RaftLog log) throws IOException {
        Object state = RatisMember.DIVISION_STATE.get(division);
        if (((MemoizedSupplier<?>) RatisMember.STATE_LOG.get(state)).isInitialized()) {
            throw new IllegalStateException("this version of Ratis opens its log before the state machine");
        }
        log.open(log.getSnapshotIndex(), members -> RatisMember.STATE_SET_MEMBERS.call(state, members));
        MemoizedSupplier<RaftLog> supplier = MemoizedSupplier.valueOf(() -> log);
        supplier.get(); // Ratis takes a log that nobody has asked for as missing
        RatisMember.STATE_LOG.set(state, supplier);
    }

    /** Lets a leader count its own copies. */
    public void flushed() {
        if (!InlineCommit.tryCommit(division)) {
            RatisMember.DIVISION_FLUSHED.call(division);
        }
    }

    public void truncated(LogEntryProto entry) {
        RatisMember.DIVISION_TRUNCATED.call(division, entry);
    }

    /** Announces an entry of another node to the state machine. */
    public @Nullable TransactionContext received(LogEntryProto entry) {
        return (TransactionContext) RatisMember.DIVISION_TRANSACTION.call(division, entry, true);
    }
}
