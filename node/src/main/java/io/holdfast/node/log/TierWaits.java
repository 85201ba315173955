package io.holdfast.node.log;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats reads that wait for a download from the tier. They keep no thread and no memory meanwhile. */
final class TierWaits {
    /** The caller should get the reason, and not its own timeout. */
    private static final long BEFORE_DEADLINE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private TierWaits() {}

    /** @param read may also throw its refusal. It is repeated on the executor */
    static <T> CompletableFuture<T> repeat(long deadlineNanos, Executor executor, Supplier<CompletableFuture<T>> read) {
        return FutureFailures.caught(read::get).exceptionallyCompose(failure -> {
            CompletableFuture<Void> download = Refusal.awaited(failure);
            long left = deadlineNanos - BEFORE_DEADLINE_NANOS - System.nanoTime();
            return download == null || left <= 0
                    ? CompletableFuture.failedFuture(FutureFailures.of(failure))
                    : download.completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                            .thenComposeAsync(ok -> repeat(deadlineNanos, executor, read), executor);
        });
    }

    /** The same for a question that has its answer at once. */
    static <T> CompletableFuture<T> ask(long deadlineNanos, Executor executor, Supplier<T> question) {
        return repeat(deadlineNanos, executor, () -> CompletableFuture.completedFuture(question.get()));
    }
}
