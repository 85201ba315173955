package io.holdfast.node.log;

import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Waits for downloads from the tier, without a thread, memory or a turn that other reads could use.
 *
 * <p>A read of one partition waits by itself. A reader of several partitions reserves memory first, and so its reads are refused at once. It
 * continues with the other partitions, and comes back after the {@link Refusal#download}. Only for the time of {@link Refusal#precedence} do the
 * others wait.
 */
final class TierWaits {
    /** The caller should get the reason, and not its own timeout. */
    private static final long BEFORE_DEADLINE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private TierWaits() {}

    /** Repeats the read of a request until its deadline, unless the caller holds memory meanwhile. */
    static <T> CompletableFuture<T> repeat(
            RequestContext context, Executor executor, Supplier<CompletableFuture<T>> read) {
        return context.allowance().isHeld()
                ? FutureFailures.caught(read::get)
                : repeat(context.deadlineNanos(), executor, read);
    }

    /** @param read may also throw its refusal. It is repeated on the executor */
    static <T> CompletableFuture<T> repeat(long deadlineNanos, Executor executor, Supplier<CompletableFuture<T>> read) {
        return FutureFailures.caught(read::get).exceptionallyCompose(failure -> {
            Throwable cause = FutureFailures.of(failure);
            long left = deadlineNanos - BEFORE_DEADLINE_NANOS - System.nanoTime();
            CompletableFuture<Void> download =
                    left > 0 && (cause instanceof Refusal || cause instanceof StatusRuntimeException)
                            ? Errors.refusal(cause).download()
                            : null;
            return download == null
                    ? CompletableFuture.failedFuture(cause)
                    : download.completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                            .thenComposeAsync(ok -> repeat(deadlineNanos, executor, read), executor);
        });
    }

    /** The same for a question that has its answer at once. */
    static <T> CompletableFuture<T> ask(long deadlineNanos, Executor executor, Supplier<T> question) {
        return repeat(deadlineNanos, executor, () -> CompletableFuture.completedFuture(question.get()));
    }
}
