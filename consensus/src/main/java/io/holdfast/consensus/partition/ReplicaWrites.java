package io.holdfast.consensus.partition;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.proposal.BatchReplies;
import io.holdfast.consensus.proposal.EntryBatcher;
import io.holdfast.consensus.proposal.EntryEncoder;
import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.transaction.ReplicaTransactions;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionEnd;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a partition through its replica: appends of records, and commands. Appends wait while the partition is hibernated or has no
 * leader. Any thread; every failure is a {@link Refusal}.
 */
public final class ReplicaWrites {
    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final PartitionReplica replica;
    private final PartitionReplica.Activator activator;
    private final LongFunction<@Nullable TopicRow> topics;
    private final EntryEncoder encoder;
    private final DiskRoom room;
    private final EntryBatcher entries;
    private final AppendLimits limits = new AppendLimits();
    private final UseRhythm rhythm = new UseRhythm(System.nanoTime());

    /**
     * What the writes of a partition need.
     *
     * @param entryBytesMax most batch bytes in one Raft entry
     * @param partitionBudget for the batches of this partition that are accepted but not yet answered
     * @param nodeBudget the same for all partitions of the node together
     */
    record Resources(
            Timer timer,
            EntryEncoder encoder,
            int entryBytesMax,
            MemoryShare partitionBudget,
            MemoryShare nodeBudget,
            DiskRoom room) {}

    /** @param topics finds a topic in the metadata of the node, by its id */
    ReplicaWrites(
            PartitionReplica replica,
            PartitionReplica.Activator activator,
            Resources resources,
            LongFunction<@Nullable TopicRow> topics) {
        this.topics = topics;
        this.replica = replica;
        this.activator = activator;
        this.encoder = resources.encoder;
        this.room = resources.room;
        this.entries = new EntryBatcher(
                this::proposeBatched,
                System::nanoTime,
                resources.timer,
                resources.entryBytesMax,
                resources.partitionBudget,
                resources.nodeBudget,
                resources.encoder);
    }

    private CompletableFuture<PartitionReply> proposeBatched(NewEntry entry) {
        try {
            room.checkCommands();
            checkHasSecondCopy();
        } catch (Refusal refusal) {
            // A component may answer a failure with its next command.
            CompletableFuture<PartitionReply> refused = new CompletableFuture<>();
            AFTER_PAUSE.execute(() -> refused.completeExceptionally(refusal));
            return refused;
        }
        replica.use();
        rhythm.used(System.nanoTime());
        return propose(entry);
    }

    /** After a recovery that the cluster has begun. Only an operator may accept that acknowledged writes are on one disk. */
    private void checkHasSecondCopy() {
        GroupId id = replica.group().group();
        TopicRow topic = topics.apply(id.topicId());
        if (topic != null
                && (topic.getReplicas() > 1 || TopicRole.SHARD.isOf(topic)) // a shard grows with its cluster
                && id.partition() < topic.getAssignmentsCount()
                && Recoveries.isLossless(topic.getAssignments(id.partition()))
                && replica.group().members().size() == 1) {
            throw replica.refusal(new GroupFailure(
                    GroupFailure.Reason.UNAVAILABLE, false, "its only intact replica is being copied to another node"));
        }
    }

    // ---- appends

    /** @throws Refusal if the disks have no room for new records */
    public void checkDisks() {
        room.checkRecords(replica.group().group());
    }

    /** Limits the appends. */
    public AppendLimits limits() {
        return limits;
    }

    /**
     * Appends a batch. Completes when a majority has the batch on disk and this replica has applied it. If the partition is hibernated, the
     * call activates it first; the caller should choose the replica that will lead.
     */
    public CompletableFuture<AppendResult> append(BatchAppend batch) {
        return append(List.of(batch));
    }

    /** Appends the parts of a batch as if they were one. Together they must not be larger than a batch may be. */
    public CompletableFuture<AppendResult> append(List<BatchAppend> parts) {
        replica.use();
        boolean isLeader = replica.group().isLeader();
        int bytes = parts.get(0).terms().isPaid() ? 0 : BatchAppend.bytes(parts);
        try {
            if (!isLeader && replica.isSettled()) {
                throw replica.notLeader();
            }
            checkRoom(parts);
            if (bytes > 0) {
                limits.pay(bytes);
            }
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<AppendResult> result = entries.append(parts);
        if (bytes > 0) {
            limits.giveBackIfRefused(bytes, List.of(result));
        }
        if (isLeader && replica.group().isLeader()) {
            return result;
        } // otherwise the replica is closed, or has closed meanwhile
        activate().whenComplete((ok, failure) -> {
            if (failure instanceof Refusal refusal) {
                entries.refuseWaiting(refusal);
            } else if (failure != null || !replica.group().isLeader()) {
                refuseWaiting();
            }
        });
        return result;
    }

    private void checkRoom(List<BatchAppend> parts) {
        try {
            checkDisks();
            limits.checkRoom();
            if (parts.get(0).terms().isRelayedNow()) {
                replica.relay().checkRoom();
            }
            if (!parts.get(0).terms().isPaid()) {
                replica.stream().checkRoom(parts.get(0).bytes());
            }
        } catch (Refusal full) {
            if (!isStored(parts)) {
                throw full;
            }
        }
    }

    /** Whether the partition has all records of a batch already. Such a batch needs no room: its producer only learns the result. */
    public boolean isStored(List<BatchAppend> parts) {
        int records = parts.stream().mapToInt(BatchAppend::recordCount).sum();
        BatchAppend.Sequence sequence = parts.get(0).sequence();
        if (sequence != null
                && replica.component(ReplicaProducers.class)
                        .hasStored(sequence.producerId(), sequence.epoch(), sequence.first(), records)) {
            return true;
        }
        BatchAppend.Ids ids = parts.get(0).terms().ids();
        return ids != null && records == 1 && replica.messageIds().knowsAny(ids.ids(), ids.windowMs());
    }

    /** Never throws: the caller of an append that waits must keep its bytes until it has the result. */
    private CompletableFuture<Void> activate() {
        try {
            return activator.activate(replica);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether an append that begins now waits for no disk and no other node before the call returns. */
    public boolean appendsWithoutBlocking() {
        return entries.onlyQueues() && replica.isSettled() && replica.group().isLeader();
    }

    /** Makes new appends wait. Returns false, and changes nothing, if appends are in flight. */
    public boolean pause() {
        entries.hold();
        if (!entries.isIdle()) {
            resume();
            return false;
        }
        return true;
    }

    /** Reverses {@link #pause}. Has no effect if the replica has been closed meanwhile. */
    public void resume() {
        replica.use();
        release();
    }

    /** Ends {@link #hold} if the replica is open, and proposes the appends that waited. */
    void release() {
        if (replica.lifecycle().ifOpen(entries::release)) {
            entries.proposeAppends();
        }
    }

    /** Makes new appends wait. */
    void hold() {
        entries.hold();
    }

    /** Whether appends wait or are in flight. */
    public boolean hasWaiting() {
        return !entries.isIdle();
    }

    /** Refuses the waiting appends, with a hint to the leader. */
    void refuseWaiting() {
        entries.refuseWaiting(replica.notLeader());
    }

    /**
     * Whether the partition is written to regularly, so that the next write will probably follow soon. On the leader only.
     *
     * @param gapNanosMax longest time between two regular writes
     */
    public boolean isNextExpected(long gapNanosMax) {
        return rhythm.isUseExpected(System.nanoTime(), gapNanosMax);
    }

    // ---- commands

    /**
     * Commits or aborts a transaction in this partition. Completes, possibly on the apply thread, when this replica has applied the end. It
     * is safe to repeat the call.
     */
    public CompletableFuture<Void> endTransaction(TransactionEnd end) {
        return replica.component(ReplicaTransactions.class)
                .end(end)
                // The end can release records and keys of queue groups without moving the stable offset.
                .thenRun(replica.queues().coordinator()::wake);
    }

    /** Batches appends and component commands into Raft entries. */
    EntryBatcher entries() {
        return entries;
    }

    EntryEncoder encoder() {
        return encoder;
    }

    /** Proposes an entry and counts as use of the replica. */
    CompletableFuture<PartitionReply> propose(UnaryOperator<PartitionCommand.Builder> entry) {
        replica.use();
        return proposeQuietly(entry);
    }

    /** Proposes an entry without counting as use, so that it does not postpone hibernation. */
    CompletableFuture<PartitionReply> proposeQuietly(UnaryOperator<PartitionCommand.Builder> entry) {
        PartitionCommand command = entry.apply(PartitionCommand.newBuilder().setNowMs(replica.nowMs()))
                .build();
        return propose(new NewEntry(ByteBuffer.wrap(command.toByteArray()), null));
    }

    CompletableFuture<PartitionReply> propose(NewEntry entry) {
        CompletableFuture<PartitionReply> result = new CompletableFuture<>();
        replica.group().propose(entry).whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(BatchReplies.parse(reply));
            } else {
                result.completeExceptionally(replica.refusal(failure));
            }
        });
        return result;
    }
}
