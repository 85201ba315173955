package io.holdfast.consensus.partition;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.RateLimit;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.RecordBatch;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The limits of a topic, applied to the appends of one partition at its leader. Any thread. */
public final class AppendLimits {
    private static final Duration FULL_RETRY_AFTER = Duration.ofSeconds(1);

    private final RateLimit rate = new RateLimit();
    private volatile boolean isFull;
    private volatile FilterMap<?> fullSubjects = new FilterMap<>();

    /** Sets whether to refuse new records because the partition has reached the size limit of its topic. */
    public void setFull(boolean full) {
        isFull = full;
    }

    /** Sets the subjects of which too many records wait for sessions. The caller must not change the map afterwards. */
    public void setFullSubjects(FilterMap<?> filters) {
        fullSubjects = filters;
    }

    /** @throws Refusal TOPIC_FULL if a record has a subject of which the partition accepts no more */
    public void checkSubjects(RecordBatch batch) {
        FilterMap<?> full = fullSubjects;
        if (full.size() == 0) {
            return;
        }
        batch.forEachStored(0, (offsetDelta, record) -> {
            Subject subject = RecordSubjects.subject(record.headers());
            if (subject != null) {
                full.forEachMatch(subject, (filter, value) -> {
                    throw Refusal.later(
                            ErrorReason.ERROR_REASON_TOPIC_FULL,
                            "let the sessions take their messages, delete unused sessions, or raise sessions.backlog-size: too many messages wait for them",
                            FULL_RETRY_AFTER);
                });
            }
        });
    }

    /** Sets the most bytes of new records per second; 0 for no limit. */
    public void setRate(long bytesPerSecond) {
        rate.set(bytesPerSecond);
    }

    /** @throws Refusal TOPIC_FULL if the partition accepts no more records */
    void checkRoom() {
        if (isFull) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_TOPIC_FULL,
                    "consume records or raise the topic's size limit: the partition is full",
                    FULL_RETRY_AFTER);
        }
    }

    /**
     * Charges bytes against the partition's byte rate. Used for a batch whose records are appended one by one, so that the rate accepts
     * either all of them or none.
     *
     * @throws Refusal QUOTA_EXCEEDED if the rate accepts no more now; nothing is charged in this case
     */
    public void pay(int bytes) {
        Duration wait = rate.take(bytes, System.nanoTime());
        if (wait != null) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "send more slowly: the partition has reached its byte rate",
                    wait);
        }
    }

    /** Reverses {@link #pay} once all parts of a batch are refused, now or later. Otherwise retries would use up the rate. */
    public void giveBackIfRefused(int bytes, List<? extends CompletableFuture<?>> parts) {
        if (!rate.isSet()) {
            return;
        }
        AtomicInteger left = new AtomicInteger(parts.size());
        parts.forEach(part -> part.whenComplete((ok, failure) -> {
            if (failure != null
                    && FutureFailures.of(failure) instanceof Refusal refusal
                    && refusal.outcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
                    && left.decrementAndGet() == 0) {
                rate.giveBack(bytes);
            }
        }));
    }
}
