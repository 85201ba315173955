package io.holdfast.node.log.producer;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.ConnectionFence;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.NodeBatch;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a batch until its partition has stored or refused it. The node is one producer for all its clients. Each batch has a new epoch and
 * begins at sequence 0. So the partition recognizes a repeated batch, fences a late one, and the node keeps no sequences. This needs one
 * batch at a time per partition. Any thread.
 */
public final class NodeBatchSender implements TopicWriter.Sender {
    /** How long a batch is repeated. */
    static final Duration PATIENCE = Duration.ofSeconds(30);
    /** How long it is repeated while its partition awaits activation. One message can go to thousands of hibernated queues. */
    static final Duration ACTIVATION_PATIENCE = Duration.ofMinutes(30);

    static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private static final long RETRY_AFTER_INTERNAL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long ACTIVATION_RETRY_NANOS_MAX = Duration.ofSeconds(8).toNanos();
    /** The time of one attempt. A leader that is cut off may never answer. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private final Function<NodeBatch, CompletableFuture<List<PublishResult>>> publish;
    private final Supplier<CompletableFuture<Long>> newProducerId;
    private final BiPredicate<TopicRow, Integer> isQuick;
    private final Retry retry;
    private final Timer timer;
    /** Changed under this object's lock, which guards {@link #epoch}. */
    private volatile @Nullable CompletableFuture<Long> producerId;

    private int epoch;

    public NodeBatchSender(NodeContext node, LogServices log) {
        this(
                batch -> log.records().publishOwn(node.ownRequest().withDeadline(ATTEMPT), batch),
                log::newProducerId,
                log.records()::publishesWithoutBlocking,
                Timer.of(node.timer(), node.executor()));
    }

    NodeBatchSender(
            Function<NodeBatch, CompletableFuture<List<PublishResult>>> publish,
            Supplier<CompletableFuture<Long>> newProducerId,
            BiPredicate<TopicRow, Integer> isQuick,
            Timer timer) {
        this.publish = publish;
        this.newProducerId = newProducerId;
        this.isQuick = isQuick;
        this.timer = timer;
        retry = Retry.with(NodeBatchSender::pauseNanos, timer).within(ACTIVATION_PATIENCE);
    }

    private static long pauseNanos(Throwable failure, long lastNanos) {
        if (awaitsActivation(Errors.refusal(failure))) {
            return Math.min(4 * Math.max(RETRY_NANOS, lastNanos), ACTIVATION_RETRY_NANOS_MAX);
        }
        return isInternal(failure) ? RETRY_AFTER_INTERNAL_NANOS : RETRY_NANOS;
    }

    private static boolean awaitsActivation(Refusal why) {
        return why.facts().containsKey(Refusal.AWAITS_ACTIVATION);
    }

    /** Completes with one result for each record, and never fails. Numbered batches and those of transactions bring their sequences. */
    @Override
    public CompletableFuture<List<PublishResult>> send(NodeBatch batch) {
        Attempts attempts = new Attempts(batch);
        return retry.run(attempts::next, attempts::mayRepeat).exceptionally(attempts::lastResults);
    }

    @Override
    public boolean isQuick(TopicRow topic, int partition) {
        return hasProducer() && isQuick.test(topic, partition);
    }

    /** A new id is a command for the metadata. */
    private boolean hasProducer() {
        CompletableFuture<Long> id = producerId;
        return id != null && id.isDone() && !id.isCompletedExceptionally();
    }

    /** Whether the same batch can succeed later. */
    static boolean isTemporary(Refusal why) {
        return why.isTemporary(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND);
    }

    /** A leader that stops can fail in any way. Each such attempt writes to its log. */
    private static boolean isInternal(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_INTERNAL;
    }

    private synchronized CompletableFuture<Sequence> nextSequence() {
        if (producerId == null || producerId.isCompletedExceptionally() || epoch == Integer.MAX_VALUE) {
            producerId = FutureFailures.caught(newProducerId);
            epoch = 0;
        }
        int mine = epoch++;
        return producerId.thenApply(
                id -> Sequence.newBuilder().setProducerId(id).setEpoch(mine).build());
    }

    private synchronized void forgetProducer() {
        producerId = null;
    }

    /** One attempt follows the other, so they need no lock. */
    private final class Attempts {
        private final List<PublishResult> results = new ArrayList<>();
        private NodeBatch batch;
        /** Whether an attempt may have stored records without saying so. */
        private boolean isUncertain;
        /** When {@link #PATIENCE} ends. */
        private long untilNanos = timer.nanoTime() + PATIENCE.toNanos();

        Attempts(NodeBatch batch) {
            this.batch = batch;
        }
        /** Fails unless all records are stored. */
        CompletableFuture<List<PublishResult>> next() {
            return numbered()
                    .thenCompose(publish)
                    .exceptionally(
                            failure -> Collections.nCopies(batch.records().size(), failed(failure)))
                    .thenApply(this::merge);
        }

        private CompletableFuture<NodeBatch> numbered() {
            if (batch.header().hasSequence()) {
                return CompletableFuture.completedFuture(batch);
            }
            return nextSequence().handle((sequence, failure) -> {
                if (failure != null) {
                    throw Errors.ofRead(failure);
                }
                batch = batch.withHeader(batch.header().toBuilder().setSequence(sequence));
                return batch;
            });
        }

        /** Keeps the first success of each record, because a repetition calls it a duplicate. Throws the first error that remains. */
        private List<PublishResult> merge(List<PublishResult> answers) {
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
            if (first != null) {
                throw Errors.refusal(first);
            }
            return results;
        }

        boolean mayRepeat(Throwable failure) {
            Refusal why = Errors.refusal(failure);
            if (awaitsActivation(why)) {
                untilNanos = timer.nanoTime() + ACTIVATION_RETRY_NANOS_MAX + PATIENCE.toNanos();
            }
            return untilNanos - timer.nanoTime() > 0 && (isTemporary(why) || isInternal(why) || changesProducer(why));
        }

        /** A client may have sent batches with this producer's id. The batch gets another producer if none of it is stored. */
        private boolean changesProducer(Refusal why) {
            boolean isTaken = why.reason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED
                    || why.reason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED;
            if (!isTaken
                    || batch.header().hasTransaction()
                    || batch.header().getSequence().getNumbersCount() > 0) {
                return false;
            }
            forgetProducer();
            if (isUncertain || !results.stream().allMatch(PublishResult::hasError)) {
                return false;
            }
            batch = batch.withHeader(batch.header().toBuilder().clearSequence());
            return true;
        }

        /** Records after the first refused one fail because of it. A partition looks for a repeated batch before it looks at its keys and conditions. */
        List<PublishResult> lastResults(Throwable failure) {
            Refusal first = Errors.refusal(failure);
            boolean isUnknown = isUncertain
                    && first.reason() != ErrorReason.ERROR_REASON_KEYS_MOVED
                    && !first.facts().containsKey(ConnectionFence.FENCED);
            PublishResult failed = failed(isUnknown ? first.withUnknownOutcome() : first);
            return results.stream().map(one -> one.hasError() ? failed : one).toList();
        }

        private static PublishResult failed(Throwable failure) {
            return PublishResult.newBuilder().setError(Errors.item(failure)).build();
        }
    }
}
