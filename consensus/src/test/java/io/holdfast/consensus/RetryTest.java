package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetryTest {
    private static final Refusal NO_ANSWER = Refusal.replacedMeanwhile();

    private final List<Long> pauses = new ArrayList<>();
    private final Timer timer = new Timer() {
        @Override
        public void schedule(Runnable task, long delayNanos) {
            pauses.add(delayNanos);
            task.run();
        }

        @Override
        public long nanoTime() {
            return pauses.stream().mapToLong(Long::longValue).sum();
        }
    };
    private final Retry steady = Retry.every(Duration.ofNanos(10), timer);

    private CompletableFuture<String> succeedAfter(int failures) {
        if (pauses.size() < failures) {
            throw NO_ANSWER;
        }
        return CompletableFuture.completedFuture("done");
    }

    @Test
    void shouldDoubleThePauseUpToItsLimitAndBeginEachCallWithTheFirst() {
        Retry retry = Retry.doubling(Duration.ofNanos(10), Duration.ofNanos(50), timer);

        assertThat(retry.run(() -> succeedAfter(5), failure -> true)).isCompletedWithValue("done");
        retry.run(() -> succeedAfter(6), failure -> true);

        assertThat(pauses).containsExactly(10L, 20L, 40L, 50L, 50L, 10L);
    }

    @Test
    void shouldEndWithTheLastFailureWhenThePatienceEnds() {
        CompletableFuture<String> result =
                steady.within(Duration.ofNanos(30)).run(() -> succeedAfter(9), failure -> true);

        assertThatThrownBy(() -> result.getNow("")).cause().isSameAs(NO_ANSWER);
        assertThat(pauses).containsExactly(10L, 10L, 10L);
    }

    @Test
    void shouldWaitForAnAttemptAndNotRepeatItAfterAFinalFailure() {
        CompletableFuture<String> attempt = new CompletableFuture<>();
        CompletableFuture<String> result = steady.run(() -> attempt, failure -> ((Refusal) failure).isTemporary());
        assertThat(result).isNotDone();

        attempt.completeExceptionally(Refusal.invalid("wrong"));

        assertThat(result).isCompletedExceptionally();
        assertThat(pauses).isEmpty();
    }

    @Test
    void shouldTakeFiveReasonsAndThoseOfTheCallerAsTemporary() {
        assertThat(ErrorReason.values())
                .filteredOn(reason -> Refusal.of(reason, "").isTemporary(ErrorReason.ERROR_REASON_DISK_FULL))
                .containsExactlyInAnyOrder(
                        ErrorReason.ERROR_REASON_NOT_LEADER,
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                        ErrorReason.ERROR_REASON_READ_TOO_STALE,
                        ErrorReason.ERROR_REASON_DISK_FULL);
    }
}
