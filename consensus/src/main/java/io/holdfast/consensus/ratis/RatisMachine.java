package io.holdfast.consensus.ratis;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.files.KnownMembers;
import io.holdfast.consensus.ratis.files.KnownVote;
import io.holdfast.consensus.ratis.files.LogMark;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.PayloadGoneException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link GroupMachine} on Ratis, which calls this class from its own threads. Checkpoints of the machine are Ratis' snapshots.
 *
 * <p>A partition has a {@link JournalLog}, which reads payloads through the DataApi. The metadata group has Ratis' files, and no payloads.
 */
public final class RatisMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMachine.class);

    private final GroupMachine machine;
    private final UnappliedEntries unapplied;
    private final LogStore store;
    private final AtomicLong durableTerm = new AtomicLong(-1);
    /** The leader's request to copy a checkpoint. Set until the copy has failed or a leader has asked for its result. */
    private volatile @Nullable TermIndex toldToInstall;

    private volatile boolean closed;
    /** Null if the log is in the journal. */
    private volatile @Nullable LogMark flushed;

    private volatile @Nullable RaftStorage files;
    private volatile @Nullable PastTerms pastTerms;

    /** Null if the log is in Ratis' files. */
    private volatile @Nullable JournalLog journalLog;

    /** The result of the entry that {@link #tryApply} has applied, until Ratis asks for it. For the thread that applies. */
    private @Nullable ByteBuffer earlyResult;

    private volatile @Nullable Throwable earlyFailure;

    public RatisMachine(GroupMachine machine, UnappliedEntries unapplied, LogStore store) {
        this.machine = machine;
        this.unapplied = unapplied;
        this.store = store;
    }

    public static RatisMachine of(RaftServer.Division division) {
        return (RatisMachine) division.getStateMachine();
    }

    public GroupMachine machine() {
        return machine;
    }

    public UnappliedEntries unapplied() {
        return unapplied;
    }

    /** The highest term that is known to survive a power failure; -1 after a start, because the last process may not have flushed it. */
    public AtomicLong durableTerm() {
        return durableTerm;
    }

    /** The first entry in the log of the leader that requested a checkpoint copy; null after a leader has asked for the result. */
    public @Nullable TermIndex toldToInstall() {
        return toldToInstall;
    }

    // ---- opening and closing

    @Override
    public void initialize(RaftServer raftServer, RaftGroupId raftGroupId, RaftStorage storage) throws IOException {
        super.initialize(raftServer, raftGroupId, storage);
        files = storage;
        DeleteOnExitList.removeLockOf(storage.getStorageDir().getRoot());
        pastTerms = new PastTerms(raftServer.getDivision(raftGroupId));
        open(raftServer, storage);
    }

    /** If a group fails to start, Ratis closes neither this machine nor its storage, whose lock would refuse the next attempt. */
    public void closeAfter(IOException failedStart, Path folder) {
        try (RaftStorage storage = files) {
            if (storage == null) {
                RaftFolder.unlock(folder);
            } else {
                close();
            }
        } catch (IOException closing) {
            failedStart.addSuppressed(closing);
        }
    }

    private void open(RaftServer server, RaftStorage storage) throws IOException {
        Path folder = storage.getStorageDir().getRoot().toPath();
        KnownVote.check(folder);
        KnownVote.copy(storage);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            machine.open(new RatisLog(store, server, getGroupId()));
                            prepareLog(server, storage, folder);
                        },
                        IOException.class);
    }

    /** Checks the stored members, and prepares the Raft log. Ratis opens the log only after this machine. */
    private void prepareLog(RaftServer server, RaftStorage storage, Path folder) throws IOException {
        EntryId checkpoint = machine.checkpointed();
        long checkpointIndex = checkpoint == null ? -1 : checkpoint.index();
        KnownMembers.check(folder, checkpointIndex);
        KnownMembers.copy(storage);
        journalLog = store.open(server.getDivision(getGroupId()), machine);
        flushed = journalLog == null ? new LogMark(folder) : null;
    }

    @Override
    public void pause() {
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public void reinitialize() {
        machine.logContinues();
        unapplied.removeUpTo(machine.lastApplied().index());
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        unapplied.close();
        JournalLog inJournal = journalLog;
        if (inJournal != null) {
            inJournal.stopStoring();
        }
        LogMark mark = flushed;
        if (mark != null) {
            mark.close();
        }
        machine.close();
    }

    // ---- entries

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ProposedMessage message = (ProposedMessage) request.getMessage();
        TransactionContext.Builder builder = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(message)
                .setLogData(message.getContent());
        if (message.hasPayload()) {
            builder.setStateMachineData(message.shownPayload());
        }
        return builder.build();
    }

    /** Called for an entry that this replica has not proposed. */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        unapplied.add(entry);
        return super.startTransaction(entry, role);
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext trx) {
        if (trx.getStateMachineContext() instanceof ProposedMessage message) {
            message.markAppended();
        }
        return trx;
    }

    @Override
    public CompletableFuture<ByteString> read(LogEntryProto entry, @Nullable TransactionContext context) {
        return machine.read(id(entry), command(entry))
                .thenApply(payload -> payload.hasRemaining() ? RaftBytes.of(payload) : ProposedMessage.IN_COMMAND);
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        unapplied.removeFrom(index);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext trx) {
        LogEntryProto entry = trx.getLogEntry();
        if (entry == null) {
            throw new IllegalStateException("a committed transaction has no entry");
        }
        markFlushed(entry.getIndex());
        unapplied.removeUpTo(entry.getIndex());
        JournalLog inJournal = journalLog;
        if (inJournal != null) {
            inJournal.applied(entry.getIndex());
        }
        Throwable failure = earlyFailure;
        if (failure != null) {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        ByteBuffer result = earlyResult != null ? earlyResult : machine.apply(id(entry), command(entry));
        earlyResult = null;
        return CompletableFuture.completedFuture(Message.valueOf(RaftBytes.of(result)));
    }

    /** Ratis applies only flushed entries. The mark comes first, so that it covers each entry that this replica answers. */
    private void markFlushed(long index) {
        LogMark mark = flushed;
        try {
            if (mark != null) {
                mark.set(index);
            }
        } catch (IOException e) {
            if (!closed) {
                machine.diskFailed(e);
            }
        }
    }

    /** Applies the next entry unless it could block. If so, the same thread must then pass the entry through Ratis. */
    boolean tryApply(LogEntryProto entry) {
        boolean mayApply = entry.hasStateMachineLogEntry() && earlyFailure == null;
        earlyResult = mayApply ? machine.tryApply(id(entry), command(entry)) : null;
        return earlyResult != null;
    }

    /** An entry may be applied in part. So Ratis' thread must not repeat it, but close the group. */
    void failNextApply(Throwable cause) {
        earlyFailure = cause;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        markFlushed(index);
        machine.skip(new EntryId(term, index), null);
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return RatisIds.of(machine.lastApplied());
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private static EntryId id(LogEntryProto entry) {
        return new EntryId(entry.getTerm(), entry.getIndex());
    }

    private static ByteBuffer command(LogEntryProto entry) {
        return RaftBytes.buffer(entry.getStateMachineLogEntry().getLogData());
    }

    // ---- checkpoints

    @Override
    public long takeSnapshot() throws IOException {
        EntryId stored = machine.checkpoint();
        return stored == null ? RaftLog.INVALID_LOG_INDEX : stored.index();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        EntryId last = machine.checkpointed();
        return last == null ? null : new FileListSnapshotInfo(List.of(), RatisIds.of(last));
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return new StateMachineStorage() {
            @Override
            public void init(RaftStorage raftStorage) {}

            @Override
            public @Nullable SnapshotInfo getLatestSnapshot() {
                return RatisMachine.this.getLatestSnapshot();
            }

            @Override
            public void format() {}

            @Override
            public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}
        };
    }

    /** Ratis cannot install a checkpoint that ends before its log does; {@link GroupMachine#install} copies none in this case. */
    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto roleInfo, TermIndex firstInLog) {
        int leader = RatisIds.nodeId(RaftPeerId.valueOf(
                roleInfo.getFollowerInfo().getLeaderInfo().getId().getId()));
        toldToInstall = firstInLog;
        return machine.install(leader, RatisIds.of(firstInLog))
                .thenApply(end -> end == null ? null : RatisIds.of(end))
                .whenComplete((ok, failure) -> {
                    if (failure != null) {
                        toldToInstall = null; // no leader will ask for the result, but one may request a copy again
                    }
                });
    }

    @Override
    public void notifySnapshotInstalled(InstallSnapshotResult result, long snapshotIndex, RaftPeer peer) {
        toldToInstall = null;
    }

    // ---- events

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        machine.leaderKnown(RatisIds.nodeId(newLeader));
    }

    @Override
    public void notifyLeaderReady() {
        machine.leads();
    }

    /** Called after Ratis has stored a change of members. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        PastTerms past = pastTerms;
        if (past != null) {
            // A configuration that comes with a checkpoint need not be committed, nor those before it.
            past.trim(machine.lastApplied().index());
        }
        RaftStorage storage = files;
        try {
            if (storage != null) {
                KnownMembers.copy(storage);
            }
        } catch (IOException e) {
            if (!closed) {
                machine.withdraw(e);
            }
        }
    }

    @Override
    public void notifyLogFailed(Throwable failure, LogEntryProto entry) {
        Throwable cause = FutureFailures.of(failure);
        if (cause instanceof PayloadGoneException) {
            // A segment was deleted shortly before it was read for a follower. The follower will copy a checkpoint.
            LOG.info("{}: a follower needs a checkpoint: {}", machine.groupId(), cause.getMessage());
            return;
        }
        if (closed && isOfClosedFile(cause)) {
            // Ratis closes its log, including pending writes, only after this machine.
            LOG.info("{}: the last writes were cancelled because the replica was closed", machine.groupId());
            return;
        }
        if (cause instanceof DamagedLogException) {
            machine.withdraw(cause);
        } else { // the Raft log or a segment could not be written or flushed
            machine.diskFailed(cause);
        }
    }

    /** Also true for a write that failed because an earlier one had. */
    private static boolean isOfClosedFile(Throwable cause) {
        return cause instanceof ClosedChannelException || cause.getCause() instanceof ClosedChannelException;
    }
}
