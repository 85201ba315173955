package io.holdfast.protocols.queues.channel;

import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.queues.temporary.TemporaryQueues;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the copies of one AMQP or STOMP publisher's messages to their destinations. Each destination gets them in the order of the calls. Any
 * thread.
 */
public final class CopySender {
    private static final Logger LOG = LoggerFactory.getLogger(CopySender.class);
    private static final RateLimiter WARNINGS = RateLimiter.create(0.1);

    /** How long the copies of a message wait for memory of the node, while none of them gets any. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A filling temporary queue, or one that dead-letters the copy, answers late. This limit slows publishers that do not wait for answers. */
    private static final long UNANSWERED_BYTES_MAX = 1 << 20;
    /** About the heap of a copy, besides its body. */
    private static final long COPY_BYTES = 500;

    private static final Duration RETRY_AFTER = Duration.ofMillis(10);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    final TopicSender topics;

    private final TemporaryQueues temporaries;
    private final Timer timer;
    private final AtomicLong unansweredBytes = new AtomicLong();
    private volatile @Nullable CompletableFuture<Void> forAnswers;
    private volatile boolean usesTemporaries;

    CopySender(TopicSender topics, TemporaryQueues temporaries, Timer timer) {
        this.topics = topics;
        this.temporaries = temporaries;
        this.timer = timer;
    }

    /** Sends the copies of a message after the messages that wait in the sequencer. Completes when each copy has its outcome. */
    public CompletableFuture<PublishOutcome> send(FutureSequencer sequencer, List<MessageCopy> copies) {
        CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
        sequencer.add(() -> send(() -> CompletableFuture.completedFuture(copies), outcome));
        return outcome;
    }

    /** Null unless messages wait in the sequencer, or their destinations are behind. */
    @Nullable
    public CompletableFuture<Void> pause(FutureSequencer sequencer) {
        CompletableFuture<Void> behind = sequencer.whenEmpty();
        return behind == null ? pause() : behind;
    }

    /**
     * Waits for memory if necessary, since the copies of one message can exceed all that the node has.
     *
     * @param plan gives the copies
     * @param outcome is completed when each copy has its own, or fails like the plan
     * @return completes when all copies are on their way. The next message must wait for that
     */
    CompletableFuture<Void> send(
            Supplier<CompletableFuture<List<MessageCopy>>> plan, CompletableFuture<PublishOutcome> outcome) {
        return send(plan, null, outcome, false);
    }

    /**
     * @param sendId see {@link BrokerChannel#publish(BrokerMessage, String)}
     * @param isOutcomeQuick whether all that follows the outcome may run on a thread that must not block
     */
    CompletableFuture<Void> send(
            Supplier<CompletableFuture<List<MessageCopy>>> plan,
            @Nullable String sendId,
            CompletableFuture<PublishOutcome> outcome,
            boolean isOutcomeQuick) {
        return DONE.thenCompose(ok -> plan.get())
                .thenCompose(copies -> new PendingSend(copies, sendId, outcome, isOutcomeQuick).proceed())
                .exceptionally(failure -> {
                    outcome.completeExceptionally(failure);
                    return null;
                });
    }

    /** See {@link BrokerChannel#pause}. */
    @Nullable
    CompletableFuture<Void> pause() {
        CompletableFuture<Void> forTopics = topics.pause();
        CompletableFuture<Void> behind = forAnswers;
        if (behind == null || behind.isDone()) {
            return forTopics;
        }
        return forTopics == null ? behind : CompletableFuture.allOf(forTopics, behind);
    }

    /** Completes when the copies that are on their way have arrived, or have failed. It never fails. */
    CompletableFuture<Void> arrived() {
        return usesTemporaries ? CompletableFuture.allOf(topics.stored(), temporaries.synced()) : topics.stored();
    }

    private final class PendingSend {
        private final List<MessageCopy> copies;
        private final @Nullable String sendId;
        private final CompletableFuture<PublishOutcome> outcome;
        private final boolean isOutcomeQuick;
        private final CompletableFuture<Void> begun = new CompletableFuture<>();

        // One attempt follows the other, so it needs no lock.
        private int next;

        // Guarded by this object.
        private int open;
        private PublishOutcome soFar = PublishOutcome.GONE;

        PendingSend(
                List<MessageCopy> copies,
                @Nullable String sendId,
                CompletableFuture<PublishOutcome> outcome,
                boolean isOutcomeQuick) {
            this.copies = copies;
            this.sendId = sendId;
            this.outcome = outcome;
            this.isOutcomeQuick = isOutcomeQuick;
            open = copies.size() + 1;
        }

        CompletableFuture<Void> proceed() {
            while (next < copies.size()) {
                MessageCopy copy = copies.get(next++);
                try {
                    begin(copy);
                } catch (Refusal refusal) {
                    if (lacksMemory(refusal)) {
                        beginLater(copy);
                        return begun;
                    }
                    failed(refusal);
                }
            }
            ended(PublishOutcome.GONE);
            begun.complete(null);
            return begun;
        }

        private void beginLater(MessageCopy copy) {
            Retry.every(RETRY_AFTER, timer)
                    .within(PATIENCE)
                    .run(() -> DONE.thenRun(() -> begin(copy)), this::lacksMemory)
                    .whenComplete((ok, failure) -> {
                        if (failure != null) {
                            failed(Errors.refusal(failure));
                        }
                        proceed();
                    });
        }

        private boolean lacksMemory(Throwable failure) {
            return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OVERLOADED;
        }

        private void begin(MessageCopy copy) {
            if (copy instanceof MessageCopy.Logged logged) {
                store(logged);
            } else if (copy instanceof MessageCopy.Temporary temporary) {
                add(temporary);
            } else if (copy instanceof MessageCopy.Live live) {
                ended(topics.deliver(live.message()) ? PublishOutcome.STORED : PublishOutcome.GONE);
            }
        }

        private void store(MessageCopy.Logged copy) {
            topics.store(
                    copy.topic(),
                    copy.subject(),
                    copy.record(),
                    copy.scheduled(),
                    sendId,
                    result -> {
                        Supplier<CompletableFuture<PublishOutcome>> whenFull = copy.whenFull();
                        if (whenFull != null && result.getError().getReason() == ErrorReason.ERROR_REASON_TOPIC_FULL) {
                            endWith(whenFull.get(), copy.record().sizeInBytes());
                            return;
                        }
                        PublishOutcome ofCopy = copy.outcome(result);
                        if (ofCopy == PublishOutcome.FAILED) {
                            failed(Errors.refusal(result.getError()));
                        } else {
                            ended(ofCopy);
                        }
                    },
                    isOutcomeQuick);
        }

        private void add(MessageCopy.Temporary copy) {
            usesTemporaries = true;
            endWith(
                    temporaries.add(copy.queue(), copy.message(), copy.delay()).thenApply(PublishOutcome::of),
                    copy.message().body().size());
            CompletableFuture<Void> behind = temporaries.pause(copy.queue());
            if (behind != null) {
                forAnswers = behind;
            }
        }

        private void endWith(CompletableFuture<PublishOutcome> answer, long bodyBytes) {
            long bytes = COPY_BYTES + bodyBytes;
            unansweredBytes.addAndGet(bytes);
            CompletableFuture<Void> answered = answer.thenAccept(ofCopy -> {
                unansweredBytes.addAndGet(-bytes);
                ended(ofCopy);
            });
            if (!answered.isDone() && unansweredBytes.get() > UNANSWERED_BYTES_MAX) {
                forAnswers = answered;
            }
        }

        /** A negative confirmation cannot tell the publisher why. */
        private void failed(Refusal why) {
            if (WARNINGS.tryAcquire()) {
                LOG.warn("a queue has not confirmed a message: {}: {}", why.reason(), why.message());
            }
            ended(PublishOutcome.FAILED);
        }

        private void ended(PublishOutcome ofCopy) {
            PublishOutcome all;
            synchronized (this) {
                soFar = soFar.and(ofCopy);
                all = --open == 0 ? soFar : null;
            }
            if (all != null) {
                outcome.complete(all);
            }
        }
    }
}
