package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.JournalLog;
import io.holdfast.consensus.ratis.LogInstallation;
import io.holdfast.consensus.ratis.ProposedMessage;
import io.holdfast.consensus.ratis.RatisMachine;
import io.holdfast.storage.log.DiskCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.metrics.RaftLogMetricsBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog.EntryWithData;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;

/**
 * The log of an open Ratis group in the node's journal. A change is visible at once, and counts when the journal has flushed it. Votes stay in
 * Ratis' own file.
 *
 * <p>Any thread. Locks are taken in this order: Ratis' write lock, which orders the changes, the journal, the view.
 */
final class JournalRaftLog extends RaftLogBase implements JournalLog {
    private final LogInstallation ratis;
    private final RatisMachine stateMachine;
    private final GroupMachine machine;
    private final JournalWriter writer;
    private final JournalEntries stored;
    private final LogView view;
    private final EntryWrites writes;
    private final RaftLogMetrics metrics;
    private volatile Runnable onCommit = () -> {};
    /** An appender asks for an entry twice: for its size, and to send it. */
    private volatile Reference<LogEntryProto> lastRead = new WeakReference<>(null);

    JournalRaftLog(
            RaftServer.Division division,
            GroupMachine machine,
            JournalWriter writer,
            JournalEntries stored,
            Executor storeThreads)
            throws IOException {
        super(
                division.getMemberId(),
                () -> checkpointOf(machine).index(),
                division.getRaftServer().getProperties());
        this.ratis = new LogInstallation(division);
        this.stateMachine = RatisMachine.of(division);
        this.machine = machine;
        this.writer = writer;
        this.stored = stored;
        this.view = writer.read(journal -> new LogView(stored));
        long storedTo = writer.read(journal -> stored.lastWithoutPayload(getSnapshotIndex()));
        this.writes = new EntryWrites(machine, writer, stored, storedTo, storeThreads, this::isOpened);
        this.metrics = new RaftLogMetricsBase(division.getMemberId());
    }

    static EntryId checkpointOf(GroupMachine machine) {
        return Objects.requireNonNullElse(machine.checkpointed(), new EntryId(0, JournalLog.INVALID_LOG_INDEX));
    }

    /** Of the stored entries, Ratis needs only the changes of members. */
    @Override
    protected void openImpl(long checkpointIndex, Consumer<LogEntryProto> members) throws IOException {
        for (long index : view.changesOfMembers()) {
            Optional.ofNullable(get(index)).ifPresent(members);
        }
    }

    // ---- reading

    @Override
    public long getStartIndex() {
        return view.firstIndex();
    }

    @Override
    public long getNextIndex() {
        return view.lastIndex() + 1;
    }

    @Override
    public long getFlushIndex() {
        return view.flushedIndex();
    }

    @Override
    public @Nullable TermIndex getLastEntryTermIndex() {
        checkLogState();
        return view.lastId();
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        checkLogState();
        return view.knownId(index);
    }

    @Override
    public LogEntryHeader[] getEntries(long from, long until) {
        return view.headers(from, until);
    }

    @Override
    public @Nullable LogEntryProto inMemory(long index) {
        return view.inMemory(index);
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        LogEntryProto entry = view.inMemory(index);
        if (entry != null) {
            return entry;
        }
        TermIndex id = view.id(index);
        entry = lastRead.get();
        if (id == null || (entry != null && id.equals(TermIndex.valueOf(entry)))) {
            return id == null ? null : entry;
        }
        try {
            entry = writer.read(journal -> Optional.ofNullable(
                            index <= view.flushedIndex() ? stored.read(index) : view.inMemory(index)))
                    .orElse(null);
            lastRead = new WeakReference<>(entry);
            return entry;
        } catch (IOException e) {
            if (isOpened()) {
                machine.withdraw(e);
            }
            throw new RaftLogIOException(e.getMessage(), e);
        }
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        LogEntryProto entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException(getName() + " has no entry " + index);
        }
        if (!LogProtoUtils.isStateMachineDataEmpty(entry)) {
            return newEntryWithData(entry, null);
        }
        return newEntryWithData(entry, stateMachine.data().read(entry, null).whenComplete((payload, failure) -> {
            if (failure != null) {
                stateMachine.event().notifyLogFailed(failure, entry);
            }
        }));
    }

    // ---- changing

    /** Skips the entries that the log has, and replaces those of other terms. */
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        List<CompletableFuture<Long>> flushed = new ArrayList<>(entries.size());
        AutoCloseableLock lock = writeLock();
        try (lock) {
            for (LogEntryProto entry : entries) {
                TermIndex present = getTermIndex(entry.getIndex());
                if (present != null && present.getTerm() != entry.getTerm()) {
                    flushed.add(truncateImpl(entry.getIndex()));
                }
                if (entry.getIndex() > view.lastIndex()) {
                    flushed.add(appendEntryImpl(entry, ratis.received(entry)));
                }
            }
        }
        return flushed;
    }

    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto shown, @Nullable TransactionContext context) {
        AutoCloseableLock lock = writeLock();
        try (lock) {
            LogEntryProto whole = ProposedMessage.whole(shown, context);
            TermIndex last = getLastEntryTermIndex();
            if (whole.getIndex() != getNextIndex() || (last != null && whole.getTerm() < last.getTerm())) {
                throw new IllegalStateException(this + " cannot continue with " + TermIndex.valueOf(whole));
            }
            view.append(whole);
            return confirm(writes.append(whole), () -> {
                view.flushed(whole);
                ratis.flushed();
                return whole.getIndex();
            });
        }
    }

    @Override
    protected CompletableFuture<Long> truncateImpl(long from) {
        AutoCloseableLock lock = writeLock();
        try (lock) {
            if (from <= Math.max(getLastCommittedIndex(), checkpointOf(machine).index())) {
                throw new IllegalStateException(this + " cannot remove the committed entry " + from);
            }
            for (long index = from; index <= view.lastIndex(); index++) {
                ratis.truncated(Objects.requireNonNull(get(index)));
            }
            view.truncate(from);
            stateMachine.unapplied().removeFrom(from);
            return confirm(writes.truncate(from), () -> from - 1);
        } catch (RaftLogIOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        AutoCloseableLock lock = writeLock();
        try (lock) {
            EntryId checkpoint = checkpointOf(machine);
            updateSnapshotIndex(index);
            if (contains(TermIndex.valueOf(checkpoint.term(), checkpoint.index()))) {
                return purgeImpl(index);
            }
            view.reset(checkpoint);
            stateMachine.unapplied().removeFrom(checkpoint.index() + 1);
            return confirm(writes.reset(checkpoint), () -> index);
        }
    }

    /** A log that is closed meanwhile confirms nothing more. */
    private CompletableFuture<Long> confirm(CompletableFuture<Void> flushed, LongSupplier onFlushed) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        flushed.whenComplete((ok, failure) -> {
            if (isOpened() && failure == null) {
                result.complete(onFlushed.getAsLong());
            } else if (isOpened()) {
                stateMachine.event().notifyLogFailed(failure, null);
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    @Override
    public boolean updateCommitIndex(long majorityIndex, long currentTerm, boolean isLeader) {
        boolean hasRisen = majorityIndex > getLastCommittedIndex()
                && super.updateCommitIndex(majorityIndex, currentTerm, isLeader);
        if (hasRisen) {
            onCommit.run();
        }
        return hasRisen;
    }

    @Override
    public void whenCommitted(Runnable listener) {
        onCommit = listener;
    }

    @Override
    public void applied(long index) {
        view.applied(index);
    }

    @Override
    public void stopStoring() {
        writes.stopStoring();
    }

    /** The entries stay for followers that lag, until the journal drops them. */
    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        updateSnapshotIndexFromStateMachine();
        return CompletableFuture.completedFuture(index);
    }

    /**
     * Tells the journal what it may drop, and forgets what it has dropped. Thread of the writer.
     *
     * @return whether it may drop all entries
     */
    boolean followJournal() {
        long checkpoint = checkpointOf(machine).index();
        stored.checkpointed(checkpoint);
        view.dropTo(stored.start());
        return checkpoint >= stored.last();
    }

    GroupMachine machine() {
        return machine;
    }

    @Override
    public void persistMetadata(RaftStorageMetadata vote) throws IOException {
        RaftStorage storage = ratis.division().getRaftStorage();
        DiskCalls.run(
                storage.getStorageDir().getRoot().toPath(),
                () -> storage.getMetadataFile().persist(vote));
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return ratis.division().getRaftStorage().getMetadataFile().getMetadata();
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return metrics;
    }
}
