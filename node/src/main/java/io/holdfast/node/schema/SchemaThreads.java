package io.holdfast.node.schema;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/** Runs slow work of the registry apart from the node's other requests. Threads start at the first use, and end when they are idle. */
final class SchemaThreads implements AutoCloseable {
    static final int WAITING_MAX = 4_096;
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    private final ThreadPoolExecutor pool;

    SchemaThreads(String name, int threads) {
        pool = ThreadPools.upTo(threads, ThreadPools.daemons(name));
    }

    <T> CompletableFuture<T> run(RequestContext context, Supplier<T> work) {
        if (pool.getQueue().size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again in a moment: too many requests wait for the schema registry",
                    RETRY_AFTER));
        }
        try {
            return CompletableFuture.supplyAsync(() -> perform(context, work), pool);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Refusal.stopping());
        }
    }

    private static <T> T perform(RequestContext context, Supplier<T> work) {
        checkAwaited(context);
        try {
            return work.get();
        } catch (SchemaException e) {
            throw SchemaRefusals.invalid(String.valueOf(e.getMessage()));
        }
    }

    static void checkAwaited(RequestContext context) {
        if (context.isCancelled() || System.nanoTime() - context.callerDeadlineNanos() >= 0) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                    "allow more time: the schema registry was busy with other requests");
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
