package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.proposal.BatchAppend.Redriven;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.proposal.RestoredBatches.Placed;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.relay.RelayRules;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AnyReplica;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Validates batches and passes them to the local replica. Invalid requests are refused here, before they reach Raft. Any thread. */
public final class AppendValidator {
    private static final int EPOCH_MAX = 0xFFFF_FFFF;

    private final ClusterState state;
    private final Limits limits;
    private final BatchCheck check;
    private final NodeMetrics metrics;
    private final BooleanSupplier diskFull;
    private final ClosingPartitions closing;
    private volatile boolean draining;

    public AppendValidator(ClusterState state, Limits limits, NodeMetrics metrics, BooleanSupplier diskFull) {
        this.state = state;
        this.limits = limits;
        this.check = new BatchCheck(limits);
        this.metrics = metrics;
        this.diskFull = diskFull;
        this.closing = new ClosingPartitions(state);
    }

    /** Refuses new writes from now on, so that clients send them to other nodes. */
    public void drain() {
        draining = true;
    }

    public ClosingPartitions closing() {
        return closing;
    }

    /** Whether the disk of this node is nearly full. */
    public boolean isDiskFull() {
        return diskFull.getAsBoolean();
    }

    /** The largest batch that a partition stores, whatever its topic accepts from clients. */
    public int storedBytesMax() {
        return check.storedBytesMax();
    }

    public Limits limits() {
        return limits;
    }

    /** Like {@link #append}, for batches whose producer is a node. */
    public CompletableFuture<AppendResult> appendOwn(GroupId group, ByteBuffer bytes, Sequence sequence) {
        try {
            MetadataImage image = state.image();
            Terms terms = Terms.NONE.withRelay(RelayRules.ofUnchecked(image, group.topicId()));
            return append(group, List.of(check.acceptStored(bytes)), sequence, terms);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Appends a copy of a dead-lettered record. If the dead letter was already redriven, the result is a duplicate. */
    public CompletableFuture<AppendResult> appendCopy(GroupId group, ByteBuffer bytes, Redriven letter) {
        try {
            return append(group, List.of(check.acceptStored(bytes)), null, Terms.NONE.withRedriven(letter));
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Appends a batch to a partition that this node leads. Completes with a {@link Refusal} if it does not lead.
     *
     * @param parts returned by {@link #accept}, or a batch that was created on this node
     */
    CompletableFuture<AppendResult> append(
            GroupId group, List<RecordBatch> parts, @Nullable Sequence sequence, Terms terms) {
        long started = System.nanoTime();
        int records = sum(parts, RecordBatch::recordCount);
        int size = sum(parts, RecordBatch::sizeInBytes);
        CompletableFuture<AppendResult> result;
        try {
            // A batch of the registry has an expected offset. What a node sends for clients has none.
            PartitionReplica replica =
                    leader(group, terms.expectedOffset() == null ? TopicUse.APPEND : TopicUse.APPEND_OWN);
            List<BatchAppend> appends = appends(parts, sequence, terms);
            if (terms.dueMs() != null
                    && replica.schedule().bytes() >= limits.scheduledBytesMax()
                    && !replica.writes().isStored(appends)) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_TOPIC_FULL,
                        "wait until some scheduled records are due, or cancel or decide some: the partition has reached its"
                                + " limit for them",
                        Duration.ofSeconds(1));
            }
            result = terms.dueMs() != null
                    ? replica.writes().append(appends)
                    : BacklogLimits.append(state.image(), replica, parts, appends);
        } catch (Refusal e) {
            result = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        result.whenComplete((stored, failure) -> {
            if (failure == null) {
                metrics.appended(group.topicId(), records, size);
                metrics.appendLatency.update(System.nanoTime() - started, TimeUnit.NANOSECONDS);
                closing.confirm(group, stored, answer);
            } else {
                metrics.refused(Errors.refusal(failure).reason());
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    private static int sum(List<RecordBatch> parts, ToIntFunction<RecordBatch> amount) {
        int sum = 0;
        for (RecordBatch part : parts) {
            sum += amount.applyAsInt(part);
        }
        return sum;
    }

    private List<BatchAppend> appends(List<RecordBatch> parts, @Nullable Sequence sequence, Terms terms) {
        List<BatchAppend> appends = new ArrayList<>(parts.size());
        int records = 0;
        for (RecordBatch part : parts) {
            Sequence place = Sequences.part(sequence, records, part.recordCount());
            appends.add(new BatchAppend(
                    stored(part, terms.transaction()).bytes(),
                    checkSequence(part, place),
                    terms.withTimestampOf(part)));
            records += part.recordCount();
        }
        return appends;
    }

    /** A restore to a time must tell transactions apart, also those of a producer that keeps its epoch. */
    private RecordBatch stored(RecordBatch batch, @Nullable TransactionStamp transaction) {
        return transaction != null && state.image().supports(FeatureLevel.SIXTH)
                ? batch.withTransaction(transaction.getProducerId(), transaction.getNumber())
                : batch;
    }

    /** Validates a batch from a backup. */
    RecordBatch acceptStored(ByteBuffer bytes) {
        return check.acceptStored(bytes);
    }

    /** Restores batches that {@link #acceptStored} has validated to a partition that this node leads. Completes with the new end offset. */
    CompletableFuture<Long> restore(
            GroupId group, @Nullable Long skipFrom, long firstOffset, long appendMs, List<Placed> batches) {
        return leader(group, TopicUse.APPEND).commands().restore(skipFrom, firstOffset, appendMs, batches);
    }

    /** @throws Refusal if clients may not delete ranges of the topic's records */
    public static void checkMayPurge(@Nullable TopicRow topic) {
        TopicRole.check(topic, TopicUse.TRIM);
        if (topic != null && topic.getConfig().getStream().getDenyPurge()) {
            throw Refusal.invalid("keep the records: stream '" + topic.getName() + "' denies purges");
        }
    }

    /** The local replica. Fails if it does not lead, the disks have no room, or the topic is read-only. */
    PartitionReplica leader(GroupId group) {
        return leader(group, TopicUse.APPEND_OWN);
    }

    private PartitionReplica leader(GroupId group, TopicUse use) {
        PartitionReplica replica = leaderWithSpace(group);
        TopicRole.check(state.image().topicIncludingDeleted(group.topicId()), use);
        return replica;
    }

    PartitionReplica leaderWithSpace(GroupId group) {
        PartitionReplica replica = leaderReplica(group);
        replica.writes().checkDisks();
        return replica;
    }

    /** The local replica. Fails if it does not lead and would not become the leader when the partition is activated. */
    public PartitionReplica leaderReplica(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (!draining && replica != null && replica.group().isLeader()) {
            return replica;
        }
        int leader = state.leader(group);
        if (draining
                || replica == null
                || !(replica.group().isLeader() || willLead(replica, leader))) { // it may have just won
            state.checkNotDeleted(group);
            if (replica != null && replica.damage() != null && !replica.isSettled()) {
                replica.activate(); // the replica cannot be opened, but the attempt informs the other nodes
            }
            boolean here = leader == state.nodeId();
            throw Refusal.notLeader(
                    WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, here ? 0 : leader, here ? "" : state.apiAddress(leader));
        }
        return replica;
    }

    /** Completes with the replica that may answer a question: the leader after a read barrier, unless the request accepts any. */
    public CompletableFuture<PartitionReplica> readableReplica(RequestContext context, GroupId group) {
        if (context.acceptsAnyReplica()) {
            return CompletableFuture.completedFuture(AnyReplica.local(state, group));
        }
        PartitionReplica replica = leaderReplica(group);
        return replica.barrier().thenApply(ok -> replica);
    }

    /**
     * Whether the replica is hibernated or was just activated, and is the preferred leader. If so, it accepts the write and activates the
     * partition.
     */
    private boolean willLead(PartitionReplica replica, int leader) {
        return leader == state.nodeId() && !replica.isSettled() && replica.damage() == null;
    }

    /** Validates a batch from a client for a partition that this node leads. Returns the batch itself, or its parts. */
    List<RecordBatch> accept(
            MetadataImage image,
            GroupId group,
            Principal sender,
            RecordBatch batch,
            @Nullable Sequence sequence,
            boolean scheduled) {
        try {
            // Checked first, because it costs less.
            PartitionReplica replica = leader(group, sender.isNode() ? TopicUse.APPEND_OWN : TopicUse.APPEND);
            List<RecordBatch> parts = check.accept(image, group, sender, batch, scheduled);
            SubjectRules.check(image, group, parts, check.storedBytesMax());
            Sequences.checkNumbers(sequence, batch.recordCount());
            checkSessionRoom(replica, parts, sequence);
            return parts;
        } catch (Refusal e) {
            metrics.refused(e.reason());
            throw e;
        }
    }

    private void checkSessionRoom(PartitionReplica replica, List<RecordBatch> parts, @Nullable Sequence sequence) {
        try {
            parts.forEach(replica.writes().limits()::checkSubjects);
        } catch (Refusal full) {
            if (!replica.writes().isStored(appends(parts, sequence, Terms.NONE))) {
                throw full;
            }
        }
    }

    /** Checks the size, the subject and the timestamp of a record before it joins a batch. The leader checks the batch again. */
    public void checkRecord(TopicRow topic, Principal sender, LogRecord record, long nowMs) {
        checkRecordSize(MetadataImage.group(topic, 0), sender, record.sizeInBytes());
        SubjectRules.check(state.image(), topic, record, storedBytesMax());
        TimestampRules.check(topic.getConfig(), record, nowMs);
    }

    /** @param bytes as computed by {@link io.holdfast.record.LogRecord#sizeInBytes} */
    void checkRecordSize(GroupId group, Principal sender, long bytes) {
        check.checkRecord(state.image(), group, sender, bytes);
    }

    private BatchAppend.@Nullable Sequence checkSequence(RecordBatch batch, @Nullable Sequence sequence) {
        if (sequence == null || sequence.getProducerId() == 0) {
            return null;
        }
        boolean agrees = batch.producerId() == RecordBatch.NO_PRODUCER
                || (batch.producerId() == sequence.getProducerId()
                        && batch.producerEpoch() == RecordBatchBuilder.headerEpoch(sequence.getEpoch())
                        && batch.baseSequence() == RecordBatchBuilder.headerSequence(sequence.getFirstSequence()));
        if (!agrees
                || sequence.getFirstSequence() < 0
                || sequence.getProducerId() < 0
                || sequence.getEpoch() == EPOCH_MAX) {
            throw Refusal.invalid("make the producer fields of batch and request agree: producer " + batch.producerId()
                    + ", sequence "
                    + batch.baseSequence() + " in the batch, " + sequence.getProducerId() + ", "
                    + sequence.getFirstSequence() + " in the request");
        }
        return new BatchAppend.Sequence(
                sequence.getProducerId(),
                sequence.getEpoch(),
                sequence.getFirstSequence(),
                sequence.getMayResume(),
                Sequences.lastNumber(sequence));
    }
}
