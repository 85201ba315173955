package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a batch that a node has refused: it is sent again, to another partition, in a new order, or it fails. Called with
 * the producer's lock held.
 *
 * @param pump sends the batches of a buffer that has got new ones
 */
record BatchRefusals(
        ProducerSettings settings,
        ProducerIdentity identity,
        RecordAccumulator accumulator,
        KeyPlacement placement,
        RoutingCache routes,
        Consumer<PartitionBuffer> pump) {
    /** Evaluates a refusal. Returns the failure to report, or null if the batch will be sent again. */
    @Nullable
    HoldfastException evaluate(
            PartitionBuffer buffer, PendingBatch batch, PublishConnection stream, HoldfastException error) {
        buffer.recover();
        switch (error.reason()) {
            case NOT_LEADER -> {
                routes.doubt(buffer.key().topic(), buffer.key().partition(), stream.address());
                routes.hint(buffer.key().topic(), buffer.key().partition(), error);
                buffer.leader(null);
            }
            case KEYS_MOVED -> {
                boolean inTurn = buffer.isHead(batch) || !settings.idempotent();
                if (inTurn && error.outcome() == WriteOutcome.NOT_APPLIED && placement.isNewer(batch)) {
                    placeAnew(buffer);
                    return null;
                }
                // The routes will name the new partition.
            }
            case SEQUENCE_GAP -> {
                long expected = Long.parseLong(error.details().getOrDefault("expected_sequence", "-1"));
                if (buffer.isHead(batch) && expected >= 0 && expected < batch.firstSequence()) {
                    return restartOrder(buffer, error);
                }
            }
            case UNKNOWN_PRODUCER -> {
                if (buffer.isKnown() && batch.outcome() == WriteOutcome.UNKNOWN) {
                    return error; // the partition has forgotten the producer, and with it whether it has this batch
                }
                if (buffer.isHead(batch)) {
                    return restartOrder(buffer, error);
                }
            }
            case TOPIC_DELETED -> {
                if (batch.outcome() == WriteOutcome.UNKNOWN) {
                    return error;
                }
                // It goes to the topic that has the name now, when the routes name that topic; see BatchSender.
            }
            case PRODUCER_FENCED -> {
                if (identity.transaction() == null) { // otherwise the coordinator says whether the producer can go on
                    identity.end(error);
                }
                return error;
            }
            default -> {
                if (!error.isRetryable()
                        && !routes.knowBetter(buffer.key().topic(), buffer.key().partition(), error)) {
                    return error;
                }
            }
        }
        if (error.outcome() == WriteOutcome.UNKNOWN && !settings.idempotent()) {
            return error;
        }
        backOff(buffer, error);
        return null;
    }

    private static void backOff(PartitionBuffer buffer, HoldfastException error) {
        boolean notLeader = error.reason() == ErrorReason.NOT_LEADER;
        Duration retryAfter = error.retryAfter();
        if (notLeader && error.details().containsKey("leader_address")) {
            buffer.redirect();
        } else {
            buffer.backOff(retryAfter == null || notLeader ? 0 : retryAfter.toNanos());
        }
    }

    /**
     * Moves the batches of a buffer to the partitions that have their keys now. If batches have sequences, none of those in flight can be
     * stored. Otherwise each of them may be, so their answers are awaited. The records that stay get a new order, because a request of the
     * old one may still be on its way. A named producer and a transaction have only one order.
     */
    private void placeAnew(PartitionBuffer buffer) {
        if (settings.idempotent()) {
            abandonAll(buffer);
        }
        List<PendingBatch> batches = accumulator.takeIdle(buffer);
        if (settings.idempotent() && identity.mayRenumber()) {
            buffer.renumber(identity.id());
        }
        accumulator.placeAnew(buffer, batches).forEach(pump);
    }

    private @Nullable HoldfastException restartOrder(PartitionBuffer buffer, HoldfastException error) {
        if (identity.transaction() != null) {
            return error;
        }
        if (!identity.mayRenumber()) {
            HoldfastException end = HoldfastException.notApplied(
                    error.reason(),
                    "open the producer again: an earlier record has failed, so the order of the later ones is lost");
            identity.end(end);
            return end;
        }
        abandonAll(buffer);
        buffer.renumber(identity.id());
        return null;
    }

    /** No batch of the queue can have been stored, because the partition refuses batches after a gap. */
    private static void abandonAll(PartitionBuffer buffer) {
        buffer.queue().forEach(PendingBatch::takeBack);
    }
}
