package io.holdfast.node.log;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TransactionRef;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the batches of clients to {@link BatchPublisher}: those of a transaction through the gate, and others directly. Any thread. */
final class TransactionalBatches {
    private final AppendValidator appends;
    private final BatchPublisher publisher;
    private final TransactionGate gate;

    TransactionalBatches(ClusterState state, AppendValidator appends, TransactionGate gate) {
        this.appends = appends;
        this.publisher = new BatchPublisher(state, appends);
        this.gate = gate;
    }

    /**
     * See {@link BatchPublisher#take}.
     *
     * @param transaction null for a batch outside a transaction
     */
    CompletableFuture<BatchPublisher.Taken> take(
            RequestContext context,
            @Nullable TransactionRef transaction,
            GroupId group,
            ByteBuffer bytes,
            @Nullable Sequence sequence,
            Terms terms,
            boolean scheduled) {
        if (transaction == null) {
            checkOutside(sequence);
            return publisher.take(context.principal(), group, bytes, sequence, terms, scheduled);
        }
        appends.leader(group);
        checkInside(transaction, sequence);
        if (scheduled) {
            checkMaySchedule(context);
        }
        // The permission for the transactional id protects the producer, and several users may have it.
        return gate.write(
                context,
                "Publish",
                transaction,
                group,
                stamp -> publisher.take(
                        context.principal(),
                        group,
                        bytes,
                        sequence,
                        terms.withUser(0).withTransaction(stamp),
                        scheduled));
    }

    /** Such a batch could take the sequences of a transaction, or fence its producer. */
    private void checkOutside(@Nullable Sequence sequence) {
        if (sequence != null && ProducerIdSpace.isTransactional(sequence.getProducerId())) {
            throw Refusal.invalid("send the batch in a transaction: its producer has a transactional id");
        }
    }

    private void checkInside(TransactionRef transaction, @Nullable Sequence sequence) {
        if (sequence != null
                && (sequence.getProducerId() != transaction.getProducerId()
                        || sequence.getEpoch() != transaction.getEpoch())) {
            throw Refusal.invalid("give the sequence the producer id and the epoch of its transaction");
        }
    }

    /** Only nodes may schedule records in a transaction: replicas keep their positions in memory, and a node limits their number. */
    void checkMaySchedule(RequestContext context) {
        if (!context.principal().isNode()) {
            throw Refusal.invalid(
                    "remove deliver_at or prepared_by, or send the record outside the transaction: a transaction cannot schedule records");
        }
    }
}
