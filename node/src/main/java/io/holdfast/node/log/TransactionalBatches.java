package io.holdfast.node.log;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TransactionRef;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the batches of clients to {@link BatchPublisher}: those of a transaction through the gate, and others directly. Any thread. */
final class TransactionalBatches {
    private final ClusterState state;
    private final AppendValidator appends;
    private final BatchPublisher publisher;
    private final TransactionGate gate;

    TransactionalBatches(ClusterState state, AppendValidator appends, TransactionGate gate) {
        this.state = state;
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
        boolean defersEffects = defersEffects(group);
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
                        terms.withUser(0).withTransaction(stamp, defersEffects),
                        scheduled));
    }

    /** Such a batch could take the sequences of a transaction, or fence its producer. */
    private void checkOutside(@Nullable Sequence sequence) {
        if (sequence != null
                && ProducerIdSpace.isTransactional(sequence.getProducerId())
                && state.image().supports(FeatureLevel.TRANSACTIONS)) {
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

    /** Whether replicas can let message ids and the rules of a stream wait for the commit. Refuses a topic that needs this otherwise. */
    private boolean defersEffects(GroupId group) {
        MetadataImage image = state.image();
        TopicRow topic = image.topic(group.topicId());
        if (topic != null && (topic.getConfig().hasStream() || BatchPublisher.dedupWindowMs(topic.getConfig()) > 0)) {
            FeatureLevel.require(
                    image, FeatureLevel.FOURTH, "a transaction on a stream or a topic with a dedup_window");
        }
        return image.supports(FeatureLevel.FOURTH);
    }

    /** Only nodes may schedule records in a transaction: replicas keep their positions in memory, and a node limits their number. */
    void checkMaySchedule(RequestContext context) {
        if (!context.principal().isNode()) {
            throw Refusal.invalid(
                    "remove deliver_at or prepared_by, or send the record outside the transaction: a transaction cannot schedule records");
        }
        if (!state.image().supports(FeatureLevel.THIRD)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE, "try again: this node does not know feature level 3 yet");
        }
    }
}
