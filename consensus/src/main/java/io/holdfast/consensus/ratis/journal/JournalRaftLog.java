package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;

/**
 * The log of an open Ratis group in the node's journal. A change is visible at once, and counts when the journal has flushed it. An entry
 * enters the journal only after its payload is on disk. Votes stay in Ratis' own file.
 *
 * <p>Any thread. Locks are taken in this order: Ratis' write lock, which orders the changes, the journal, the view.
 */
public final class JournalRaftLog extends RaftLogBase {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final LogInstallation ratis;
    private final StateMachine stateMachine;
    private final GroupMachine machine;
    private final JournalWriter writer;
    private final JournalEntries stored;
    private final LogView view;
    private final Executor payloadThreads;
    private final RaftLogMetrics metrics;
    /** Completes when the writer has all changes. Under the write lock. */
    private CompletableFuture<Void> submitted = DONE;

    JournalRaftLog(
            RaftServer.Division division,
            GroupMachine machine,
            JournalWriter writer,
            JournalEntries stored,
            Executor payloadThreads)
            throws IOException {
        super(
                division.getMemberId(),
                () -> checkpointOf(machine).index(),
                division.getRaftServer().getProperties());
        this.ratis = new LogInstallation(division);
        this.stateMachine = division.getStateMachine();
        this.machine = machine;
        this.writer = writer;
        this.stored = stored;
        this.view = writer.read(journal -> new LogView(stored));
        this.payloadThreads = payloadThreads;
        this.metrics = new RaftLogMetricsBase(division.getMemberId());
    }

    static EntryId checkpointOf(GroupMachine machine) {
        return Objects.requireNonNullElse(machine.checkpointed(), new EntryId(0, INVALID_LOG_INDEX));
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
        return view.id(index);
    }

    @Override
    public LogEntryHeader[] getEntries(long from, long until) {
        return view.headers(from, until);
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        LogEntryProto entry = view.inMemory(index);
        if (entry != null || view.id(index) == null) {
            return entry;
        }
        try {
            return writer.read(journal -> index <= view.flushedIndex() ? stored.read(index) : view.inMemory(index));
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
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto whole, @Nullable TransactionContext context) {
        AutoCloseableLock lock = writeLock();
        try (lock) {
            TermIndex last = getLastEntryTermIndex();
            if (whole.getIndex() != getNextIndex() || (last != null && whole.getTerm() < last.getTerm())) {
                throw new IllegalStateException(this + " cannot continue with " + TermIndex.valueOf(whole));
            }
            LogEntryProto entry = LogProtoUtils.removeStateMachineData(whole);
            CompletableFuture<?> payload =
                    entry == whole ? DONE : stateMachine.data().write(whole, context);
            view.append(entry);
            return submit(payload, journal -> stored.append(entry), () -> {
                view.flushed(entry);
                ratis.flushed();
                return entry.getIndex();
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
            return submit(stateMachine.data().truncate(from), journal -> stored.truncate(from), () -> from - 1);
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
            view.reset(checkpoint.index());
            return submit(
                    stateMachine.data().truncate(checkpoint.index() + 1),
                    journal -> stored.reset(checkpoint),
                    () -> index);
        }
    }

    /**
     * Passes a change to the writer, after all earlier ones and after its payload is flushed. A log that is closed meanwhile writes and
     * confirms nothing more.
     */
    private CompletableFuture<Long> submit(
            CompletableFuture<?> payload, JournalWriter.Change change, LongSupplier onFlushed) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushed.whenComplete((ok, failure) -> {
            if (isOpened() && failure == null) {
                result.complete(onFlushed.getAsLong());
            } else if (isOpened()) {
                stateMachine.event().notifyLogFailed(failure, null);
                result.completeExceptionally(failure);
            }
        });
        Runnable pass = () -> {
            payload.join(); // makes the flush
            writer.submit(
                    journal -> {
                        if (isOpened()) {
                            change.make(journal);
                        }
                    },
                    flushed);
        };
        submitted = payload.isDone() && submitted.isDone()
                ? submitted.thenRun(pass)
                : submitted.thenRunAsync(pass, payloadThreads);
        submitted.whenComplete((ok, failure) -> {
            if (failure != null) {
                flushed.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Frees the memory of the entries up to this one. */
    public void applied(long index) {
        view.applied(index);
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        updateSnapshotIndexFromStateMachine();
        view.dropTo(index);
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
        ratis.division().getRaftStorage().getMetadataFile().persist(vote);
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
