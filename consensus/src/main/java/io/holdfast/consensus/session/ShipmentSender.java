package io.holdfast.consensus.session;

import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_DONE;
import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_REFUSED;
import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_RETURNED;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.ShipmentOutcome;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one batch of the MQTT outbox until it is certain whether its partition has stored it, for as long as the replica leads in one term.
 * Nothing here is stored. One step follows the other, so they need no lock.
 */
final class ShipmentSender {
    private static final Logger LOG = LoggerFactory.getLogger(ShipmentSender.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    private static final int EPOCH_BITS = 31;

    private final Parts parts;
    private final long term;
    private final List<OutboxRow> messages;
    private final PublishRequest batch;

    /** Whether an attempt, also one of an earlier leader, may have stored the batch or may still do so. */
    private boolean isUncertain;

    /** What the next attempt does. */
    private Supplier<CompletableFuture<Result>> step;

    record Parts(SessionShard shard, OutboxTargets destinations, Executor executor, Timer timer) {}

    /** @param refusal of the messages; with the outcome RETURNED, of one of them */
    record Result(ShipmentOutcome outcome, @Nullable Refusal refusal) {}

    /** @param isNew whether no leader has sent the shipment before */
    ShipmentSender(Parts parts, long term, Shipment shipment, List<OutboxRow> messages, boolean isNew) {
        this.parts = parts;
        this.term = term;
        this.messages = messages;
        isUncertain = !isNew;
        PublishRequest.Builder request = PublishRequest.newBuilder()
                .setTopicId(shipment.getTopicId())
                .setPartition(shipment.getPartition())
                .setSkipLive(true)
                .setSequence(Sequence.newBuilder()
                        .setProducerId(ProducerIdSpace.outbox(
                                parts.shard.id().partition(), shipment.getNumber() >>> EPOCH_BITS))
                        .setEpoch((int) (shipment.getNumber() & Integer.MAX_VALUE)));
        if (shipment.hasKeysVersion()) {
            request.setKeysVersion(shipment.getKeysVersion());
        }
        messages.forEach(message -> request.addRecords(message.getMessage().getRecord()));
        batch = request.build();
        step = batch.getTopicId() == 0 ? this::announceWithoutPlaces : this::append;
    }

    /** The future fails if the term ends. */
    CompletableFuture<Result> start() {
        return Retry.doubling(PAUSE_MIN, PAUSE_MAX, parts.timer).run(this::attempt, failure -> leads());
    }

    private CompletableFuture<Result> attempt() {
        return leads() ? step.get() : CompletableFuture.failedFuture(parts.shard.notLeader());
    }

    private CompletableFuture<Result> append() {
        return parts.destinations
                .append(batch)
                .handleAsync(
                        (places, failure) -> failure == null ? stored(places) : refused(refusal(failure)),
                        parts.executor)
                .thenCompose(next -> next);
    }

    private CompletableFuture<Result> refused(Refusal refusal) {
        isUncertain |= refusal.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
        return switch (refusal.reason()) {
            // A partition looks for a repeated batch before it looks at its keys.
            case ERROR_REASON_KEYS_MOVED -> returnAfterPause(refusal);
            // Subscribers may have got the messages before the deletion.
            case ERROR_REASON_TOPIC_DELETED -> isUncertain ? announceWithoutPlaces() : returnAfterPause(refusal);
            case ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_TOPIC_READ_ONLY,
                    ERROR_REASON_INVALID_BATCH,
                    ERROR_REASON_RECORD_TOO_LARGE,
                    ERROR_REASON_TOPIC_FULL -> isUncertain ? lookUp(refusal) : giveUp(refusal);
            default -> CompletableFuture.failedFuture(refusal);
        };
    }

    private CompletableFuture<Result> returnAfterPause(Refusal refusal) {
        step = () -> end(SHIPMENT_OUTCOME_RETURNED, null);
        return CompletableFuture.failedFuture(refusal);
    }

    /** A leader checks sizes before it looks for a repeated batch. A full topic may get room, and then accept a late attempt. */
    private CompletableFuture<Result> lookUp(Refusal refusal) {
        return parts.destinations
                .isStored(batch)
                .thenComposeAsync(
                        isStored -> {
                            if (!isStored && refusal.reason() == ErrorReason.ERROR_REASON_TOPIC_FULL) {
                                throw refusal;
                            }
                            return isStored ? announceWithoutPlaces() : giveUp(refusal);
                        },
                        parts.executor);
    }

    private CompletableFuture<Result> giveUp(Refusal refusal) {
        return end(messages.size() > 1 ? SHIPMENT_OUTCOME_RETURNED : SHIPMENT_OUTCOME_REFUSED, refusal);
    }

    private CompletableFuture<Result> announceWithoutPlaces() {
        PublishResult somewhere =
                PublishResult.newBuilder().setPartition(batch.getPartition()).build();
        return stored(Collections.nCopies(messages.size(), somewhere));
    }

    private CompletableFuture<Result> stored(List<PublishResult> places) {
        step = () -> announce(messages, places);
        return attempt();
    }

    /** After a temporary failure, repeats the messages from the failed one on, so that the last of a subject stays the last. */
    private CompletableFuture<Result> announce(List<OutboxRow> stored, List<PublishResult> places) {
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < stored.size(); i++) {
            OutboxRow message = stored.get(i);
            calls.add(parts.destinations
                    .published(message.getMessage(), batch.getTopicId(), places.get(i))
                    .handle((ok, failure) -> failure == null || isFinal(message, refusal(failure))));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).thenCompose(ok -> {
            int failed = calls.stream().map(CompletableFuture::join).toList().indexOf(false);
            if (failed < 0) {
                return end(SHIPMENT_OUTCOME_DONE, null);
            }
            step = () -> announce(stored.subList(failed, stored.size()), places.subList(failed, places.size()));
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "a message has not reached its queues yet");
        });
    }

    private static boolean isFinal(OutboxRow message, Refusal refusal) {
        if (isTemporary(refusal)) {
            return false;
        }
        LOG.warn(
                "a message to {} has not reached all its queues: {}",
                message.getMessage().getRecord().getSubject(),
                refusal.message());
        return true;
    }

    /** Whether the same call can succeed later. */
    static boolean isTemporary(Refusal refusal) {
        return refusal.isTemporary(
                        ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND)
                || refusal.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN;
    }

    static Refusal refusal(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                ? refusal
                : Refusal.of(ErrorReason.ERROR_REASON_INTERNAL, failure.toString())
                        .withUnknownOutcome();
    }

    private boolean leads() {
        return parts.shard.leadingTerm() == term;
    }

    private static CompletableFuture<Result> end(ShipmentOutcome outcome, @Nullable Refusal refusal) {
        return CompletableFuture.completedFuture(new Result(outcome, refusal));
    }
}
