package io.holdfast.consensus.partition;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.consumer.ReplicaConsumerGroups;
import io.holdfast.consensus.dedup.ReplicaMessageIds;
import io.holdfast.consensus.proposal.EntryBatcher;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.MovableGroup;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.relay.ReplicaRelay;
import io.holdfast.consensus.schedule.ReplicaSchedule;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.subject.ReplicaSubjects;
import io.holdfast.consensus.tier.ReplicaTier;
import io.holdfast.consensus.transaction.OpenTransaction;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replica that this node has of a partition. Any replica answers reads; the leader also appends. Any thread may call. Only
 * {@link #sendCheckpoint} and reads block, until the local disk answers. Every failure is a {@link Refusal}.
 *
 * <p>A replica is open or closed ({@link ReplicaLifecycle}). The Raft group of a hibernated partition is closed on all nodes. A
 * call that needs an open replica activates the partition through the {@link Activator}; appends wait until a leader is known.
 */
public final class PartitionReplica implements Replica {
    private final MovableGroup group;
    private final IntFunction<String> addressOf;
    private final LongSupplier clockMs;
    private final Activator activator;
    private final LogEnds ends = new LogEnds();
    private final ReplicaLog log;
    private final LogCommands commands;
    private final NewRecords newRecords = new NewRecords(this);
    private final ReplicaWrites writes;
    private final ReadBarriers barriers;
    private final List<ReplicaComponent> components;
    // Timers ask all replicas for these many times a second.
    private final ReplicaQueues queues;
    private final ReplicaConsumerGroups consumerGroups;
    private final ReplicaSchedule schedule;
    private final ReplicaRelay relay;
    private final ReplicaStream stream;

    private final ReplicaLifecycle lifecycle;
    private final LedTerms ledTerms = new LedTerms();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile long usedNanos = System.nanoTime();

    /** Activates hibernated partitions. */
    public interface Activator {
        /** Opens the Raft group on all its nodes. Completes, on any thread, when a leader is known. */
        CompletableFuture<Void> activate(PartitionReplica replica);

        /** Completes with whether a majority of the members confirms that the group is hibernated with the same log end as this replica. */
        CompletableFuture<Boolean> confirmHibernation(PartitionReplica replica);
    }

    PartitionReplica(
            MovableGroup group,
            HibernatedLog hibernatedLog,
            boolean isHibernated,
            IntFunction<String> addressOf,
            LongSupplier clockMs,
            Activator activator,
            ReplicaWrites.Resources resources,
            PartitionComponents components,
            Consumer<String> onDamage) {
        this.log = new ReplicaLog(this, onDamage);
        this.commands = new LogCommands(this);
        this.group = group;
        this.lifecycle = new ReplicaLifecycle(group, hibernatedLog, isHibernated);
        this.addressOf = addressOf;
        this.clockMs = clockMs;
        this.activator = activator;
        this.writes = new ReplicaWrites(this, activator, resources, components.topics());
        this.barriers = new ReadBarriers(group, addressOf);
        this.components = components.of(this);
        this.queues = find(this.components, ReplicaQueues.class);
        this.consumerGroups = find(this.components, ReplicaConsumerGroups.class);
        this.schedule = find(this.components, ReplicaSchedule.class);
        this.relay = find(this.components, ReplicaRelay.class);
        this.stream = find(this.components, ReplicaStream.class);
        writes.encoder().setStreamRules(stream::rules);
        ends.set(hibernatedLog.nextOffset(), hibernatedLog.stableOffset());
    }

    @Override
    public ReplicatedGroup group() {
        return group;
    }

    /** Whether the shared engine runs this replica. */
    public boolean hasSharedLog() {
        return group.hasSharedLog();
    }

    @Override
    public boolean isOpen() {
        return lifecycle.isOpen();
    }

    @Override
    public boolean isHibernated() {
        return lifecycle.isHibernated();
    }

    /** Whether, at some moment during this call, the replica is hibernated and its log ends at {@code end}. */
    public boolean hibernatesAt(EntryId end) {
        return lifecycle.hibernatesAt(end);
    }

    @Override
    public boolean isSettled() {
        return lifecycle.isSettled();
    }

    /** Why the replica cannot be used; null if it can be used. */
    public @Nullable String damage() {
        return lifecycle.damage();
    }

    /** Whether the replica copies the partition from another one, or waits for its turn to do so. */
    public boolean isCopying() {
        return lifecycle.isCopying();
    }

    /** Whether this replica follows a leader, but takes no records for lack of room. Readers should use the leader. */
    public boolean lacksRoom() {
        PartitionMachine machine = openMachine();
        return machine != null
                && !machine.takesEntries(() -> DiskRoom.Entries.WITH_COMMITTED_RECORDS)
                && !group().isLeader()
                && group().leaderNode() != 0;
    }

    /** The last entry that the replica has applied; null if it is closed, or if its checkpoint includes that entry. */
    public @Nullable EntryId appliedAfterCheckpoint() {
        PartitionMachine open = lifecycle.machine();
        return open == null ? null : open.appliedAfterCheckpoint();
    }

    /** Whether the open replica has stopped by itself. It does so when it is no longer a member of its group. */
    public boolean hasStopped() {
        return lifecycle.hasStopped();
    }

    // ---- opening and closing; the host calls these, one thread at a time

    MovableGroup movable() {
        return group;
    }

    /** Lets no new entry into the log: appends wait, and commands are refused. Entries in flight continue. */
    public void pauseWrites() {
        writes.hold();
        group.setPaused(true);
    }

    /** Ends {@link #pauseWrites}. If the replica is closed by now, appends wait until it is open and knows a leader. */
    public void resumeWrites() {
        group.setPaused(false);
        writes.resume();
    }

    LogEnds ends() {
        return ends;
    }

    /** Called before Raft opens. After that, the replica may vote and receive entries. */
    void opening() {
        use();
        barriers.forget();
        lifecycle.opening();
    }

    void opened(PartitionMachine open) throws IOException {
        lifecycle.opened(open);
        // Leader changes before this point had no effect, because the replica had no state machine yet.
        if (group.isReadyLeader()) {
            leads();
        } else if (group.leaderNode() != 0 && !group.isLeader()) {
            follows();
        }
    }

    /** Called when the replica could not be opened. */
    void failed(String reason) {
        lifecycle.failed(reason);
        writes.refuseWaiting();
    }

    /** Called before Raft closes. From now on appends wait, and reads use the last checkpoint. */
    void closing(HibernatedLog frozen) {
        log.closing();
        lifecycle.closing(frozen, writes::hold);
        components.forEach(component -> component.leadershipLost(notLeader()));
    }

    /** Called after Raft has closed. From now on reads use this log. */
    void closed(HibernatedLog closed) throws IOException {
        lifecycle.closed(closed);
    }

    /** Called when the replica has been deleted. Ends the calls that wait for records or for a leader. */
    void gone() {
        lifecycle.deleted("this node no longer has a replica of the partition");
        writes.refuseWaiting();
        ends.wakeAll();
    }

    /** Called when this node leads the partition and accepts writes. */
    public void leads() {
        if (lifecycle.settle()) {
            ledSinceTerm(group.term()); // the partition may hibernate before anybody asks
            try {
                components.forEach(ReplicaComponent::leadershipGained);
            } catch (Refusal closedMeanwhile) {
                return;
            }
            writes.release();
        }
    }

    /** Called when another node leads the partition. */
    public void follows() {
        if (lifecycle.settle()) {
            ledTerms.follows();
            writes.refuseWaiting();
            components.forEach(component -> component.leadershipLost(notLeader()));
        }
    }

    /** The term after which no other replica has led. Empty unless this replica leads, or is hibernated, in the given term. */
    public OptionalLong ledSinceTerm(long term) {
        boolean leads = isOpen() && group.isReadyLeader();
        if (!(leads || isHibernated()) || group.term() != term) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(leads ? ledTerms.leads(term) : ledTerms.hibernates(term));
    }

    /** Called when the other nodes must serve the partition for now. Ends the calls that wait here, so that they can go there. */
    public void standsAside() {
        writes.refuseWaiting();
        ends.wakeAll();
        components.forEach(component -> component.leadershipLost(notLeader()));
    }

    @Override
    public Refusal notLeader() {
        return GroupFailure.notLeader(group, addressOf);
    }

    /** Translates a failure of the group. */
    Refusal refusal(Throwable failure) {
        return GroupFailure.refusal(group, addressOf, failure);
    }

    /**
     * Time since the last use: an append, a read at the leader, or a read barrier. Zero while a component is active, for example because a
     * lease or transaction is open, a consumer group has members, a record is due soon, or files still hold bytes of removed records.
     */
    public long idleNanos() {
        return components.stream().anyMatch(ReplicaComponent::isActive) ? 0 : System.nanoTime() - usedNanos;
    }

    /** Closes the files of a hibernated replica if no read has used them for this long. */
    public void closeIfUnused(long idleNanos) throws IOException {
        lifecycle.closeIfUnused(idleNanos);
    }

    @Override
    public CompletableFuture<Void> activate() {
        use();
        return isSettled() ? CompletableFuture.completedFuture(null) : activator.activate(this);
    }

    // ---- parts of the replica

    /** Appends records, and writes commands. */
    public ReplicaWrites writes() {
        return writes;
    }

    @Override
    public ReplicaLog log() {
        return log;
    }

    /** Changes the log, other than by appends. */
    public LogCommands commands() {
        return commands;
    }

    /** Reports appended records for live subscribers. */
    public NewRecords newRecords() {
        return newRecords;
    }

    /** The part of a component that works in this replica. */
    public <C extends ReplicaComponent> C component(Class<C> type) {
        return find(components, type);
    }

    private static <C extends ReplicaComponent> C find(List<ReplicaComponent> components, Class<C> type) {
        for (ReplicaComponent component : components) {
            if (type.isInstance(component)) {
                return type.cast(component);
            }
        }
        throw new IllegalArgumentException("partitions have no component " + type.getSimpleName());
    }

    public ReplicaQueues queues() {
        return queues;
    }

    public ReplicaConsumerGroups consumerGroups() {
        return consumerGroups;
    }

    public ReplicaSchedule schedule() {
        return schedule;
    }

    public ReplicaRelay relay() {
        return relay;
    }

    public ReplicaStream stream() {
        return stream;
    }

    public ReplicaTier tier() {
        return component(ReplicaTier.class);
    }

    public ReplicaMessageIds messageIds() {
        return component(ReplicaMessageIds.class);
    }

    public ReplicaSubjects subjects() {
        return component(ReplicaSubjects.class);
    }

    public ReplicaCompaction compaction() {
        return component(ReplicaCompaction.class);
    }

    @Override
    public <T extends ReplicatedTable, A> A ask(
            TableType<T> type, TableQuestion<T, A> whenOpen, RowsQuestion<A> whenClosed) {
        return ask(
                open -> open.ask(state -> whenOpen.of(state.table(type))), closed -> whenClosed.of(closed.rows(type)));
    }

    @Override
    public <T extends ReplicatedTable> long number(TableType<T> type, ToLongFunction<T> question) {
        return ask(open -> question.applyAsLong(open.table(type)), closed -> closed.number(type, question));
    }

    /** The heap of the rows that wait for a checkpoint. */
    public long changedBytes() {
        return ask(PartitionMachine::changedBytes, closed -> 0L);
    }

    ReplicaLifecycle lifecycle() {
        return lifecycle;
    }

    /** Counts as use, which postpones hibernation. */
    public void use() {
        usedNanos = System.nanoTime();
    }

    /** Counts a read for which a client needs the Raft group, or the confirmation of its hibernation. */
    public void countRead() {
        reads.incrementAndGet();
    }

    /** The reads that were counted since the last call. */
    public int takeReads() {
        return reads.getAndSet(0);
    }

    /** Asks the state machine of an open replica, or the stored state of a closed one. */
    <T> T ask(
            ReplicaLifecycle.Question<PartitionMachine, T, RuntimeException> whenOpen,
            ReplicaLifecycle.Question<HibernatedLog, T, RuntimeException> whenClosed) {
        try {
            return lifecycle.ask(whenOpen, whenClosed);
        } catch (IOException e) {
            throw log.damaged(e);
        }
    }

    @Override
    public <A extends MessageLite> CompletableFuture<A> propose(
            TableType<?> type, MessageLite command, Parser<A> reply) {
        return writes.entries().propose(type, command, reply);
    }

    @Override
    public void proposeQuietly(TableType<?> type, MessageLite command) {
        writes.proposeQuietly(entry -> entry.addComponents(
                ComponentCommand.newBuilder().setComponent(type.id()).setCommand(command.toByteString())));
    }

    @Override
    public EntryBatcher entries() {
        return writes.entries();
    }

    @Override
    public long nowMs() {
        return clockMs.getAsLong();
    }

    // ---- read position and freshness

    @Override
    public long highWatermark() {
        return ends.applied().value();
    }

    @Override
    public long stableOffset() {
        return ends.stable().value();
    }

    /** The transactions that are open in this replica, by first offset. Those without records come last. */
    public List<OpenTransaction> openTransactions() {
        return ask(OpenTransactions.TYPE, OpenTransactions::list);
    }

    @Override
    public Runnable whenReadable(long offset, Runnable wake) {
        return ends.stable().whenPassed(offset, wake);
    }

    /** Like {@link #whenReadable}, but waits for the high watermark: the record may belong to an open transaction. */
    public Runnable whenAppended(long offset, Runnable wake) {
        return ends.applied().whenPassed(offset, wake);
    }

    /** Number of reads that wait for records of this replica. */
    public int waiters() {
        return ends.waiters();
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return LoopThread.offLoop(inlineBarrier(true));
    }

    /** Like {@link #barrier()}, but does not count as use, so that callers that repeat it do not prevent hibernation. */
    public CompletableFuture<Void> quietBarrier() {
        return LoopThread.offLoop(inlineBarrier(false));
    }

    /** A barrier that can complete on a {@link LoopThread}. It saves a task if the caller changes the thread anyway. */
    public CompletableFuture<Void> inlineBarrier(boolean isUse) {
        if (isUse || !isSettled()) {
            return fresh(barriers::fresh);
        }
        ends.demand().renew();
        return barriers.fresh();
    }

    /** The same, but a read from this replica may then be this much older than the acknowledged writes. */
    public CompletableFuture<Void> barrier(long stalenessNanosMax) {
        return fresh(() -> barriers.within(stalenessNanosMax));
    }

    private CompletableFuture<Void> fresh(Supplier<CompletableFuture<Void>> whenOpen) {
        ends.demand().renew();
        if (isHibernated() && group.isMember()) {
            return activator
                    .confirmHibernation(this)
                    .thenCompose(confirmed -> confirmed
                            ? CompletableFuture.completedFuture(null)
                            : activate().thenCompose(ok -> whenOpen.get()));
        }
        return activate().thenCompose(ok -> whenOpen.get());
    }

    /** Streams the last checkpoint to a replica that is far behind. Blocks until it is sent. Reports damage like a read. */
    public void sendCheckpoint(FetchCheckpointRequest request, Consumer<FetchCheckpointResponse> part)
            throws IOException {
        PartitionMachine open = lifecycle.machine();
        if (open == null) {
            throw new IOException(group.group() + " is hibernated here");
        }
        try {
            open.sendCheckpoint(request, part);
        } catch (DamagedLogException e) {
            throw log.reported(e);
        }
    }

    /** Null if the replica is closed. */
    @Nullable
    PartitionMachine openMachine() {
        return lifecycle.machine();
    }
}
