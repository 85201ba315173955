package io.holdfast.consensus.proposal;

import com.google.common.collect.Iterables;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.CommandSource;
import io.holdfast.consensus.component.EntryProposer;
import io.holdfast.consensus.component.Proposal;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.proposal.AppendQueue.Pending;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what goes into a partition's next Raft entry: first batches, in the order of arrival, then commands of components. An entry costs
 * about the same whatever its size, so the batcher writes as few entries as latency allows:
 *
 * <ul>
 *   <li>If no entry is in flight, an append is written at once. Otherwise appends wait until that entry is done, or until there are enough
 *   for a large entry.
 *   <li>Appends of a producer with a small window may wait briefly for the rest of it ({@link WindowRefill}).
 *   <li>A command is written at once. Small waiting appends share its entry.
 *   <li>An entry of small appends includes the commands that are ready, and those that lease the appended records.
 * </ul>
 *
 * <p>Any thread. Only one thread at a time proposes appends, which keeps their order. Nothing here is stored: callers repeat appends that
 * were not answered.
 */
public final class EntryBatcher implements EntryProposer {
    private static final int ENTRIES_IN_FLIGHT_MAX = 3;
    /** Waiting bytes that justify an entry of their own while another is in flight. */
    private static final int LARGE_ENTRY_BYTES = 256 << 10;

    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftProposer raft;
    private final LongSupplier nanos;
    private final int entryBytesMax;
    private final AppendQueue appends;
    private final EntryEncoder encoder;
    private final List<CommandSource> sources = new CopyOnWriteArrayList<>();
    private final AppendRhythm rhythm = new AppendRhythm();
    private final WindowRefill refill;
    private int entriesInFlight;
    private int batchesInFlight;
    /** When the last entry with appends was made. */
    private long takenNanos;

    private boolean proposing;
    /** The first waiting append was too large to share the entry of a command. */
    private boolean passedOver;

    /** Whether appends must wait, because the replica is hibernated or does not know a leader yet. */
    private boolean held = true;

    /** Writes entries to the Raft log. */
    public interface RaftProposer {
        /** Completes when the entry is applied, or exceptionally with a {@link Refusal}. */
        CompletableFuture<PartitionReply> propose(NewEntry entry);
    }

    public EntryBatcher(
            RaftProposer raft,
            LongSupplier nanos,
            Timer timer,
            int entryBytesMax,
            MemoryShare partitionBudget,
            MemoryShare nodeBudget,
            EntryEncoder encoder) {
        this.raft = raft;
        this.nanos = nanos;
        this.refill = new WindowRefill(nanos, timer);
        this.entryBytesMax = entryBytesMax;
        this.appends = new AppendQueue(partitionBudget, nodeBudget);
        this.encoder = encoder;
    }

    @Override
    public void register(CommandSource source) {
        sources.add(source);
    }

    // ---- appends

    /** Appends a batch; completes when the entry that holds it has been applied. */
    public CompletableFuture<AppendResult> append(BatchAppend batch) {
        return append(List.of(batch));
    }

    /** Appends the parts of a batch with one entry, so that all of them are stored or none, and nothing comes between them. */
    public CompletableFuture<AppendResult> append(List<BatchAppend> parts) {
        if (parts.get(0).terms().hasSmallWindow()) {
            refill.arrived();
        }
        CompletableFuture<AppendResult> result = appends.offer(parts);
        try {
            if (!result.isCompletedExceptionally()) {
                proposeAppends();
            }
        } catch (RuntimeException | Error e) { // the caller must not take its bytes back while they wait
            failWaiting(explained(e));
        }
        return result;
    }

    private static Throwable explained(Throwable failure) {
        return failure instanceof RejectedExecutionException
                ? Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try another node: this one stops")
                : failure;
    }

    /**
     * Whether an append only queues its entry for another thread. Otherwise the caller may have to decide a command for it.
     * A decision waits for the entry that is being applied.
     */
    public boolean onlyQueues() {
        for (CommandSource source : sources) {
            if (source.hasRequests() || source.awaitsAppends()) {
                return false;
            }
        }
        return true;
    }

    /** Makes appends wait from now on. */
    public synchronized void hold() {
        held = true;
    }

    /** Ends {@link #hold}. The waiting appends are proposed with the next one, or by {@link #proposeAppends}. */
    public synchronized void release() {
        held = false;
    }

    @Override
    public long appendBytes() {
        return appends.bytes();
    }

    @Override
    public boolean isAppendingOften() {
        return rhythm.isFast(System.nanoTime());
    }

    /** Whether no append waits and no entry is in flight. */
    public synchronized boolean isIdle() {
        return appends.isEmpty() && entriesInFlight == 0;
    }

    /** Whether appends wait because the entry before them is slow. */
    public synchronized boolean isBehind() {
        return batchesInFlight > 0 && !appends.isEmpty() && nanos.getAsLong() - takenNanos > SLOW_NANOS;
    }

    /** Refuses the waiting appends. None of them was proposed. */
    public void refuseWaiting(Refusal refusal) {
        failWaiting(refusal);
    }

    private void failWaiting(Throwable failure) {
        List<Pending> all;
        synchronized (this) {
            all = appends.take(Integer.MAX_VALUE);
            passedOver = false;
        }
        appends.complete(all, null, failure);
    }

    /** Proposes as many entries as the limits allow. A {@link LoopThread} decides no command. */
    @Override
    public void proposeAppends() {
        Executor workers = LoopThread.workers();
        if (workers != null && !appends.isEmpty() && !onlyQueues()) {
            workers.execute(this::proposeAppends);
            return;
        }
        while (true) {
            List<Pending> batches;
            synchronized (this) {
                if (held
                        || proposing
                        || appends.isEmpty()
                        || !mayProposeAppends()
                        || refill.waits(appends.batchesWaiting(), this::proposeAppends)) {
                    return;
                }
                proposing = true;
                entriesInFlight++;
                batches = takeAppends(entryBytesMax);
            }
            List<Proposal> commands = new ArrayList<>();
            CompletableFuture<PartitionReply> reply = propose(batches, commands, workers == null && areSmall(batches));
            if (reply.isDone()) {
                // Refused at once. The loop continues with the next entry, because recursion could overflow the stack.
                reply.whenComplete((answer, failure) -> finish(batches, commands, answer, failure));
            } else {
                reply.whenComplete((answer, failure) -> {
                    finish(batches, commands, answer, failure);
                    if (commands.isEmpty()) {
                        proposeAppends();
                    } // otherwise the sources propose their next commands, or call proposeAppends
                });
            }
        }
    }

    private boolean mayProposeAppends() {
        return (entriesInFlight == 0 && !Iterables.any(sources, CommandSource::delaysAppends))
                || (entriesInFlight < ENTRIES_IN_FLIGHT_MAX
                        && (passedOver || appends.bytesWaiting() >= LARGE_ENTRY_BYTES));
    }

    private static boolean areSmall(List<Pending> batches) {
        int bytes = 0;
        for (Pending batch : batches) {
            bytes += batch.entryBytes();
        }
        return bytes <= LARGE_ENTRY_BYTES;
    }

    private List<Pending> takeAppends(int bytesMax) {
        passedOver = false;
        refill.proposed();
        List<Pending> batches = appends.take(bytesMax);
        batchesInFlight += batches.size();
        takenNanos = nanos.getAsLong();
        if (areSmall(batches)) { // commands share only small entries
            rhythm.beat(System.nanoTime());
        }
        return batches;
    }

    // ---- commands

    @Override
    public void proposeCommands() {
        List<Proposal> commands = new ArrayList<>();
        addNextCommands(commands, true);
        if (!commands.isEmpty()) {
            propose(commands);
        }
    }

    /** Writes a command that is already decided. Completes with the reply of its table. */
    public <A extends MessageLite> CompletableFuture<A> propose(
            TableType<?> table, MessageLite command, Parser<A> replies) {
        CompletableFuture<A> result = new CompletableFuture<>();
        propose(List.of(Proposal.of(table, command, replies, (reply, failure) -> {
            if (reply == null) {
                result.completeExceptionally(
                        failure == null ? new IllegalStateException("the reply is missing") : failure);
            } else {
                result.complete(reply);
            }
            proposeAppends();
        })));
        return result;
    }

    private void addNextCommands(List<Proposal> commands, boolean mayBlock) {
        for (CommandSource source : sources) {
            Proposal next = source.next(mayBlock);
            if (next != null) {
                commands.add(next);
            }
        }
    }

    /**
     * Proposes commands at once. Small waiting appends share the entry, which costs about the same with them. Appends that arrive while it
     * is in flight wait for the next command.
     */
    private void propose(List<Proposal> commands) {
        int room = Math.min(LARGE_ENTRY_BYTES, entryBytesMax)
                - commands.stream().mapToInt(Proposal::bytes).sum();
        List<Pending> batches;
        synchronized (this) {
            entriesInFlight++;
            boolean mayShare = !held && !proposing && !appends.isEmpty();
            boolean shares = mayShare && appends.fits(room);
            passedOver |= mayShare && !shares;
            proposing |= shares;
            batches = shares ? takeAppends(room) : List.of();
        }
        propose(batches, commands, false).whenComplete((reply, failure) -> finish(batches, commands, reply, failure));
        if (batches.isEmpty()) {
            proposeAppends();
        }
    }

    // ---- entries

    /** @param addsCommands whether to add the commands that are ready to the list */
    private CompletableFuture<PartitionReply> propose(
            List<Pending> batches, List<Proposal> commands, boolean addsCommands) {
        try {
            if (addsCommands) {
                addNextCommands(commands, false);
            }
            List<BatchAppend> appends = new ArrayList<>(batches.size());
            for (Pending batch : batches) {
                appends.add(batch.append());
            }
            return raft.propose(encoder.encode(appends, commands));
        } catch (RuntimeException | Error e) {
            // The callers must receive the failure, also if threads or memory are short.
            return CompletableFuture.failedFuture(explained(e));
        } finally {
            if (!batches.isEmpty()) {
                synchronized (this) {
                    proposing = false;
                }
            }
        }
    }

    private void finish(
            List<Pending> batches,
            List<Proposal> commands,
            @Nullable PartitionReply reply,
            @Nullable Throwable failure) {
        synchronized (this) {
            entriesInFlight--;
            if (!batches.isEmpty() && batches.get(0).append().terms().hasSmallWindow()) {
                refill.answered(batches.size(), batchesInFlight + appends.batchesWaiting(), appends.bytes());
            }
            batchesInFlight -= batches.size();
        }
        appends.complete(batches, reply, failure);
        if (reply != null && reply.getComponentsCount() == commands.size()) {
            for (int i = 0; i < commands.size(); i++) {
                commands.get(i).outcome().accept(reply.getComponents(i), null);
            }
        } else {
            Throwable why = failure != null ? failure : Refusal.replacedMeanwhile();
            commands.forEach(command -> command.outcome().accept(null, why));
        }
    }
}
