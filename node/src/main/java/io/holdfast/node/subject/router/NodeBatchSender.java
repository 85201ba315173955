package io.holdfast.node.subject.router;

import io.holdfast.consensus.Timer;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a batch until its partition has stored or refused it. The node is one producer for all its clients. Each batch has a new epoch and
 * begins at sequence 0. So the partition recognizes a repeated batch, fences a late one, and the node keeps no sequences. This needs one
 * batch at a time per partition. Any thread.
 */
final class NodeBatchSender implements TopicWriter.Sender {
    /** How long a batch is repeated. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private static final long RETRY_AFTER_INTERNAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final HomeLog log;
    private final Timer timer;
    /** Guarded by this object, like {@link #epoch}. */
    private @Nullable CompletableFuture<Long> producerId;

    private int epoch;

    NodeBatchSender(HomeLog log, Timer timer) {
        this.log = log;
        this.timer = timer;
    }

    /** Completes with one result for each record, and never fails. A batch of a transaction brings its own sequence. */
    @Override
    public CompletableFuture<List<PublishResult>> send(PublishRequest batch) {
        Attempts attempts = new Attempts(batch);
        attempts.run();
        return attempts.ended;
    }

    /** Whether the same batch can succeed later. */
    static boolean isTemporary(ItemError error) {
        return switch (error.getReason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_UNAVAILABLE,
                    ERROR_REASON_OVERLOADED,
                    ERROR_REASON_QUOTA_EXCEEDED,
                    ERROR_REASON_PARTITION_NOT_FOUND,
                    ERROR_REASON_DEADLINE_EXPIRED -> true;
            default -> false;
        };
    }

    private synchronized CompletableFuture<Sequence> nextSequence() {
        if (producerId == null || producerId.isCompletedExceptionally() || epoch == Integer.MAX_VALUE) {
            producerId = caught(log::newProducerId);
            epoch = 0;
        }
        int mine = epoch++;
        return producerId.thenApply(
                id -> Sequence.newBuilder().setProducerId(id).setEpoch(mine).build());
    }

    private synchronized void forgetProducer() {
        producerId = null;
    }

    private static <T> CompletableFuture<T> caught(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** One attempt follows the other, so they need no lock. */
    private final class Attempts implements Runnable {
        final CompletableFuture<List<PublishResult>> ended = new CompletableFuture<>();
        private final long deadlineNanos = timer.nanoTime() + PATIENCE.toNanos();
        private final List<PublishResult> results = new ArrayList<>();
        private PublishRequest batch;
        /** Whether an attempt may have stored records without saying so. */
        private boolean isUncertain;

        Attempts(PublishRequest batch) {
            this.batch = batch;
        }

        @Override
        public void run() {
            if (batch.hasSequence()) {
                publish();
                return;
            }
            nextSequence().whenComplete((sequence, failure) -> {
                if (failure == null) {
                    batch = batch.toBuilder().setSequence(sequence).build();
                    publish();
                } else {
                    answered(allFailed(Errors.ofRead(failure)));
                }
            });
        }

        private void publish() {
            caught(() -> log.publish(batch))
                    .thenApply(PublishResponse::getResultsList)
                    .exceptionally(this::allFailed)
                    .thenAccept(this::answered);
        }

        private List<PublishResult> allFailed(Throwable failure) {
            return Collections.nCopies(
                    batch.getRecordsCount(),
                    PublishResult.newBuilder().setError(Errors.item(failure)).build());
        }

        private void answered(List<PublishResult> answers) {
            ItemError first = merge(answers);
            if (first == null) {
                ended.complete(results);
            } else if (timer.nanoTime() - deadlineNanos < 0 && (isTemporary(first) || changesProducer(first))) {
                timer.schedule(this, RETRY_NANOS);
            } else if (timer.nanoTime() - deadlineNanos < 0 && first.getReason() == ErrorReason.ERROR_REASON_INTERNAL) {
                // A leader that stops can fail in any way. Each such attempt writes to its log.
                timer.schedule(this, RETRY_AFTER_INTERNAL_NANOS);
            } else {
                ended.complete(
                        results.stream().map(result -> last(result, first)).toList());
            }
        }

        /** Keeps the first success of each record, because a repetition calls it a duplicate. Returns the first error that remains. */
        private @Nullable ItemError merge(List<PublishResult> answers) {
            ItemError first = null;
            for (int i = 0; i < answers.size(); i++) {
                PublishResult answer = answers.get(i);
                if (i == results.size()) {
                    results.add(answer);
                } else if (results.get(i).hasError()) {
                    results.set(i, answer);
                }
                if (results.get(i).hasError()) {
                    first = first == null ? answer.getError() : first;
                    isUncertain |= answer.getError().getOutcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
                }
            }
            return first;
        }

        /** A client may have sent batches with this producer's id. The batch gets another producer if none of it is stored. */
        private boolean changesProducer(ItemError error) {
            boolean isTaken = error.getReason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED
                    || error.getReason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED;
            if (!isTaken || batch.hasTransaction()) {
                return false;
            }
            forgetProducer();
            if (isUncertain || !results.stream().allMatch(PublishResult::hasError)) {
                return false;
            }
            batch = batch.toBuilder().clearSequence().build();
            return true;
        }

        /** Records after the first refused one fail because of it. A partition looks for a repeated batch before it looks at its keys. */
        private PublishResult last(PublishResult result, ItemError first) {
            if (!result.hasError()) {
                return result;
            }
            ItemError.Builder error = first.toBuilder();
            if (isUncertain && first.getReason() != ErrorReason.ERROR_REASON_KEYS_MOVED) {
                error.setOutcome(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
            }
            return PublishResult.newBuilder().setError(error).build();
        }
    }
}
