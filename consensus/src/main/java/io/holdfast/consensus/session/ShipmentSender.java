package io.holdfast.consensus.session;

import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_DONE;
import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_REFUSED;
import static io.holdfast.internal.v1.ShipmentOutcome.SHIPMENT_OUTCOME_RETURNED;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.ShipmentOutcome;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one shipment until it is certain whether its partition has stored it, for as long as the replica leads in one term. Nothing here is
 * stored. One step follows the other, so they need no lock.
 */
final class ShipmentSender {
    private static final Logger LOG = LoggerFactory.getLogger(ShipmentSender.class);
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int EPOCH_BITS = 31;

    private final Parts parts;
    private final long term;
    private final List<OutboxRow> messages;
    private final PublishRequest batch;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    /** Whether an attempt, also one of an earlier leader, may have stored the batch or may still do so. */
    private boolean isUncertain;

    private long pauseNanos = PAUSE_NANOS_MIN;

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
    }

    /** The future fails if the term ends. */
    CompletableFuture<Result> start() {
        if (batch.getTopicId() == 0) {
            announceWithoutPlaces();
        } else {
            append();
        }
        return result;
    }

    private void append() {
        parts.destinations
                .append(batch)
                .whenCompleteAsync(
                        (results, failure) -> {
                            if (failure == null) {
                                announce(messages, results);
                            } else {
                                refused(refusal(failure));
                            }
                        },
                        parts.executor);
    }

    private void refused(Refusal refusal) {
        isUncertain |= refusal.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
        switch (refusal.reason()) {
            // A partition looks for a repeated batch before it looks at its keys.
            case ERROR_REASON_KEYS_MOVED -> later(() -> end(SHIPMENT_OUTCOME_RETURNED, null));
            case ERROR_REASON_TOPIC_DELETED -> {
                if (isUncertain) { // subscribers may have got the messages before the deletion
                    announceWithoutPlaces();
                } else {
                    later(() -> end(SHIPMENT_OUTCOME_RETURNED, null));
                }
            }
            case ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_INVALID_BATCH,
                    ERROR_REASON_RECORD_TOO_LARGE,
                    ERROR_REASON_TOPIC_FULL -> {
                if (isUncertain) {
                    lookUp(refusal);
                } else {
                    giveUp(refusal);
                }
            }
            default -> later(this::append);
        }
    }

    /** A leader checks sizes before it looks for a repeated batch. A full topic may get room, and then accept a late attempt. */
    private void lookUp(Refusal refusal) {
        parts.destinations
                .isStored(batch)
                .whenCompleteAsync(
                        (isStored, failure) -> {
                            if (failure == null && isStored) {
                                announceWithoutPlaces();
                            } else if (failure != null || refusal.reason() == ErrorReason.ERROR_REASON_TOPIC_FULL) {
                                later(this::append);
                            } else {
                                giveUp(refusal);
                            }
                        },
                        parts.executor);
    }

    private void giveUp(Refusal refusal) {
        end(messages.size() > 1 ? SHIPMENT_OUTCOME_RETURNED : SHIPMENT_OUTCOME_REFUSED, refusal);
    }

    private void announceWithoutPlaces() {
        PublishResult somewhere =
                PublishResult.newBuilder().setPartition(batch.getPartition()).build();
        announce(messages, Collections.nCopies(messages.size(), somewhere));
    }

    /** After a temporary failure, repeats the messages from the failed one on, so that the last of a subject stays the last. */
    private void announce(List<OutboxRow> stored, List<PublishResult> places) {
        if (hasLostTerm()) {
            return;
        }
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < stored.size(); i++) {
            OutboxRow message = stored.get(i);
            calls.add(parts.destinations
                    .published(message.getMessage(), batch.getTopicId(), places.get(i))
                    .handle((ok, failure) -> failure == null || isFinal(message, refusal(failure))));
        }
        CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).thenRun(() -> {
            int failed = calls.stream().map(CompletableFuture::join).toList().indexOf(false);
            if (failed < 0) {
                end(SHIPMENT_OUTCOME_DONE, null);
            } else {
                later(() -> announce(stored.subList(failed, stored.size()), places.subList(failed, places.size())));
            }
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
        return switch (refusal.reason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_UNAVAILABLE,
                    ERROR_REASON_OVERLOADED,
                    ERROR_REASON_DEADLINE_EXPIRED,
                    ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_PARTITION_NOT_FOUND -> true;
            default -> refusal.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN;
        };
    }

    static Refusal refusal(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                ? refusal
                : Refusal.of(ErrorReason.ERROR_REASON_INTERNAL, failure.toString())
                        .withUnknownOutcome();
    }

    private void later(Runnable step) {
        long pause = pauseNanos;
        pauseNanos = Math.min(PAUSE_NANOS_MAX, 2 * pause);
        parts.timer.schedule(
                () -> {
                    if (!hasLostTerm()) {
                        step.run();
                    }
                },
                pause);
    }

    private boolean hasLostTerm() {
        boolean hasLost = parts.shard.leadingTerm() != term;
        if (hasLost) {
            result.completeExceptionally(parts.shard.notLeader());
        }
        return hasLost;
    }

    private void end(ShipmentOutcome outcome, @Nullable Refusal refusal) {
        result.complete(new Result(outcome, refusal));
    }
}
