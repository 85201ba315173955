package io.holdfast.consensus.ratis.journal;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.MemoizedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The private parts of a group of Ratis 3.3 that its log needs. Ratis has no factory for logs, but creates the log only after it has
 * initialized the state machine. With a version that lacks one of these parts, no partition opens.
 */
record LogInstallation(RaftServer.Division division) {
    private static final Class<?> DIVISION = Reflection.type("org.apache.ratis.server.impl.RaftServerImpl");
    private static final Field STATE = Reflection.field(DIVISION, "state");
    private static final Field LOG = Reflection.field(STATE.getType(), "log");
    private static final Method MEMBERS = Reflection.method(STATE.getType(), "setRaftConf", LogEntryProto.class);
    private static final Method FLUSHED = Reflection.method(DIVISION, "submitUpdateCommitEvent");
    private static final Method TRUNCATED = Reflection.method(DIVISION, "notifyTruncatedLogEntry", LogEntryProto.class);
    private static final Method CONTEXT =
            Reflection.method(DIVISION, "getTransactionContext", LogEntryProto.class, Boolean.class);

    /** Opens the log, and makes the group use it. Call it while Ratis initializes the state machine. */
    void install(RaftLog log) throws IOException {
        Object state = Reflection.get(STATE, division);
        if (((MemoizedSupplier<?>) Reflection.get(LOG, state)).isInitialized()) {
            throw new IllegalStateException("this version of Ratis opens its log before the state machine");
        }
        log.open(log.getSnapshotIndex(), members -> Reflection.call(MEMBERS, state, members));
        Reflection.set(LOG, state, MemoizedSupplier.valueOf(() -> log));
    }

    /** Lets a leader count its own copies. */
    void flushed() {
        Reflection.call(FLUSHED, division);
    }

    void truncated(LogEntryProto entry) {
        Reflection.call(TRUNCATED, division, entry);
    }

    /** Announces an entry of another node to the state machine. */
    @Nullable
    TransactionContext received(LogEntryProto entry) {
        return (TransactionContext) Reflection.call(CONTEXT, division, entry, true);
    }
}
