package io.holdfast.client;

import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishStreamRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Collects the batches for a producer's next message to one node. A message costs about the same however many small batches it has. So while
 * the node works on earlier messages, batches wait for a part of the time that its answers take. The slower a node answers, the fewer
 * messages it gets. Not thread-safe.
 */
final class NextMessage {
    /** The limit of the API. */
    private static final int BATCHES_MAX = 256;
    /** A message of this size waits for nothing. Nodes accept a message with so much besides the largest batch. */
    private static final int FULL_BYTES = 48 << 10;

    private static final int MESSAGES_PER_ANSWER_TIME = 3;
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private final List<PublishStreamRequest> batches = new ArrayList<>();
    private final AnswerTime answerTime = new AnswerTime(0);
    private int bytes;
    private long sentNanos;

    NextMessage(long nowNanos) {
        sentNanos = nowNanos;
    }

    void add(PublishStreamRequest batch) {
        batches.add(batch);
        bytes += batch.getSerializedSize();
    }

    /** Has no effect if the batch has been sent. */
    void remove(long correlationId) {
        if (batches.removeIf(batch -> batch.getCorrelationId() == correlationId)) {
            bytes = batches.stream()
                    .mapToInt(PublishStreamRequest::getSerializedSize)
                    .sum();
        }
    }

    int count() {
        return batches.size();
    }

    boolean isFull() {
        return batches.size() >= BATCHES_MAX || bytes >= FULL_BYTES;
    }

    /** Records the time that an answer took. */
    void answered(long nanos) {
        answerTime.add(nanos);
    }

    /** How much longer the message should wait while the node works on earlier ones; not positive if it is due. */
    long waitNanos(long nowNanos) {
        return sentNanos - nowNanos + Math.min(WAIT_NANOS_MAX, (long) answerTime.nanos() / MESSAGES_PER_ANSWER_TIME);
    }

    /** Returns the message, and begins the next one. */
    PublishBatchesRequest take(long nowNanos) {
        PublishBatchesRequest message =
                PublishBatchesRequest.newBuilder().addAllBatches(batches).build();
        batches.clear();
        bytes = 0;
        sentNanos = nowNanos;
        return message;
    }
}
