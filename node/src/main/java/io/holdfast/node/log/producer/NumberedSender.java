package io.holdfast.node.log.producer;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.NodeBatch;
import io.holdfast.node.request.Errors;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stores the numbered records of one producer in one partition, one batch at a time. Their {@link PublisherOrder} must end at any
 * failure. One thread at a time adds records.
 */
public final class NumberedSender {
    private final TopicWriter.Sender shared;
    private final TopicWriter writer;
    private final Sequence producer;
    private final Map<LogRecord, Long> unanswered = Collections.synchronizedMap(new IdentityHashMap<>());
    private final AtomicLong stored = new AtomicLong();

    public NumberedSender(NodeProducer node, TopicRow topic, OpenProducerResponse opened) {
        shared = node.resources.sender();
        writer = new TopicWriter(topic, node.resources.with(this::send));
        producer = Sequence.newBuilder()
                .setProducerId(opened.getProducerId())
                .setEpoch(opened.getEpoch())
                .build();
    }

    /** The numbers of some records, and their sender. They are above all earlier ones, but can repeat, in any order. */
    public record Numbers(NumberedSender sender, List<Long> values) {}

    public static Refusal mustReopen() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "open the producer again: an earlier record has failed, or its deduplication has ended");
    }

    void add(List<Long> numbers, PendingRecord... messages) {
        PendingRecord[] watched = new PendingRecord[messages.length];
        // Scheduled records are stored singly. The stored number must stay below those of the remaining records.
        long complete = Collections.max(numbers);
        for (int i = messages.length - 1; i >= 0; i--) {
            PendingRecord message = messages[i];
            if (i < messages.length - 1) {
                complete = Math.min(complete, Math.min(numbers.get(i), numbers.get(i + 1) - 1));
            }
            unanswered.put(message.record(), complete);
            watched[i] = message.withOnResult(result -> answered(message, result));
        }
        writer.add(watched);
    }

    private CompletableFuture<List<PublishResult>> send(NodeBatch batch) {
        Sequence.Builder sequence = producer.toBuilder().setFirstSequence(stored.get());
        batch.records().forEach(record -> sequence.addNumbers(Objects.requireNonNull(unanswered.get(record))));
        return shared.send(batch.withHeader(batch.header().toBuilder().setSequence(sequence)));
    }

    private void answered(PendingRecord message, PublishResult result) {
        unanswered.remove(message.record());
        if (!result.hasError()) {
            stored.incrementAndGet();
        }
        boolean isForgotten = result.getError().getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER
                || result.getError().getReason() == ErrorReason.ERROR_REASON_SEQUENCE_GAP; // after a recovery
        message.onResult().accept(isForgotten ? reopenResult() : result);
    }

    private static PublishResult reopenResult() {
        return PublishResult.newBuilder().setError(Errors.item(mustReopen())).build();
    }
}
