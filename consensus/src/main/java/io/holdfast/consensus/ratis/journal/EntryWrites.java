package io.holdfast.consensus.ratis.journal;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.PayloadStore.Command;
import io.holdfast.consensus.ratis.ProposedMessage;
import io.holdfast.consensus.ratis.RaftBytes;
import io.holdfast.storage.journal.GroupLog;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Brings the changes of a log into the journal, in order. A payload in the command goes there too, and reaches the segments when it is applied.
 * A payload beside the command is written once: another thread flushes it in the {@link PayloadStore}, while all later changes wait. The store
 * needs payloads in the order of the log, so it first gets those of the earlier entries that are not applied.
 *
 * <p>One thread at a time adds changes. Each future completes on the journal's thread, when the change is on disk.
 */
final class EntryWrites {
    private static final int PIECE_BYTES = 1 << 20;

    private final GroupMachine machine;
    private final JournalWriter writer;
    private final JournalEntries stored;
    private final Executor storeThreads;
    private final BooleanSupplier isOpen;
    /** Held while the store changes. */
    private final Object storing = new Object();

    private boolean isStopped;
    /** Completes when the writer has all changes. After a failure it gets no more. */
    private CompletableFuture<Void> passed = CompletableFuture.completedFuture(null);
    /** The store has the payloads up to this index, and no later ones except of applied entries. Only steps use it. */
    private long storedTo;

    private interface Step {
        void run() throws IOException;
    }

    /**
     * @param storedTo the last entry that lacks its payload
     * @param isOpen a log that is closed writes nothing more
     */
    EntryWrites(
            GroupMachine machine,
            JournalWriter writer,
            JournalEntries stored,
            long storedTo,
            Executor storeThreads,
            BooleanSupplier isOpen) {
        this.machine = machine;
        this.writer = writer;
        this.stored = stored;
        this.storedTo = storedTo;
        this.storeThreads = storeThreads;
        this.isOpen = isOpen;
    }

    CompletableFuture<Void> append(LogEntryProto whole) {
        if (ProposedMessage.payloadBeside(whole).isEmpty()) {
            return pass(null, journal -> stored.append(whole));
        }
        LogEntryProto rest = LogProtoUtils.removeStateMachineData(whole);
        return pass(() -> storeUpTo(whole), journal -> stored.append(rest));
    }

    CompletableFuture<Void> truncate(long from) {
        return pass(() -> forget(from), journal -> stored.truncate(from));
    }

    /** Removes all entries. The next one follows this one, which a checkpoint on disk has. */
    CompletableFuture<Void> reset(EntryId checkpoint) {
        return pass(() -> forget(checkpoint.index() + 1), journal -> stored.reset(checkpoint));
    }

    /** @param first may block */
    private CompletableFuture<Void> pass(@Nullable Step first, JournalWriter.Change change) {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        Runnable submit = () -> writer.submit(
                journal -> {
                    if (isOpen.getAsBoolean()) {
                        change.make(journal);
                    }
                },
                flushed);
        if (first == null && passed.isDone() && !passed.isCompletedExceptionally()) {
            submit.run();
            return flushed;
        }
        passed = passed.thenRunAsync(
                () -> {
                    run(first);
                    submit.run();
                },
                storeThreads);
        passed.whenComplete((ok, failure) -> {
            if (failure != null) {
                flushed.completeExceptionally(failure);
            }
        });
        return flushed;
    }

    private static void run(@Nullable Step step) {
        try {
            if (step != null) {
                step.run();
            }
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void storeUpTo(LogEntryProto last) throws IOException {
        while (lastStored() + 1 < last.getIndex()) {
            List<LogEntryProto> earlier =
                    writer.call(journal -> stored.readAfter(lastStored(), GroupLog.ANY_TERM, PIECE_BYTES));
            if (earlier.isEmpty()) { // they were applied meanwhile, or the log is closed
                break;
            }
            store(earlier);
        }
        store(List.of(last));
    }

    private long lastStored() {
        return Math.max(storedTo, machine.lastApplied().index());
    }

    private void store(List<LogEntryProto> entries) throws IOException {
        List<Command> commands = entries.stream()
                .filter(LogEntryProto::hasStateMachineLogEntry)
                .map(entry -> new Command(
                        new EntryId(entry.getTerm(), entry.getIndex()),
                        RaftBytes.buffer(entry.getStateMachineLogEntry().getLogData()),
                        RaftBytes.buffer(ProposedMessage.payloadBeside(entry))))
                .toList();
        unlessStopped(() -> Objects.requireNonNull(machine.payloadStore()).store(commands));
        storedTo = entries.get(entries.size() - 1).getIndex();
    }

    private void forget(long from) throws IOException {
        unlessStopped(() -> machine.truncate(from));
        storedTo = Math.min(storedTo, from - 1);
    }

    private void unlessStopped(Step step) throws IOException {
        synchronized (storing) {
            if (isStopped) {
                throw new ClosedChannelException();
            }
            step.run();
        }
    }

    /** When this returns, the store changes no more. Any thread. */
    void stopStoring() {
        synchronized (storing) {
            isStopped = true;
        }
    }
}
