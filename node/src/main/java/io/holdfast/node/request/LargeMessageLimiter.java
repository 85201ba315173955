package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs only a few steps at a time that copy a large message, because each needs several times its size of the heap. Other large steps wait
 * in order, up to a limit of their bytes. Small steps run at once. Any thread; does not block.
 */
public final class LargeMessageLimiter {
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);
    private static final int COPIES = 2;

    private final int smallBytesMax;
    private final long waitingBytesMax;
    private final MemoryShare share;
    private final Executor executor;

    /** Guarded by this object, like the following fields. */
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private long waitingBytes;
    private int freeTurns;

    private record Waiting(long bytes, CompletableFuture<Void> turn) {}

    /**
     * @param share counts the copies that the running steps make
     * @param executor starts the large steps
     */
    public LargeMessageLimiter(
            int smallBytesMax, int atOnce, long waitingBytesMax, MemoryShare share, Executor executor) {
        this.share = share;
        this.smallBytesMax = smallBytesMax;
        this.freeTurns = atOnce;
        this.waitingBytesMax = waitingBytesMax;
        this.executor = executor;
    }

    public boolean isLarge(long bytes) {
        return bytes > smallBytesMax;
    }

    /** A step keeps its turn until its future completes. Fails with OVERLOADED if too many bytes wait. */
    public <T> CompletableFuture<T> run(long bytes, Supplier<CompletableFuture<T>> step) {
        if (!isLarge(bytes)) {
            return step.get();
        }
        CompletableFuture<Void> turn = enter(bytes);
        if (turn == null) {
            return CompletableFuture.failedFuture(Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again in a moment: the node handles too many large messages",
                    RETRY_AFTER));
        }
        CompletableFuture<T> result =
                turn.thenRun(() -> share.take(COPIES * bytes)).thenComposeAsync(ok -> step.get(), executor);
        result.whenComplete((ok, failure) -> {
            share.release(COPIES * bytes);
            Waiting next = leave();
            if (next != null) {
                next.turn.complete(null);
            }
        });
        return result.copy(); // a caller that cancels must not end the turn
    }

    private synchronized @Nullable CompletableFuture<Void> enter(long bytes) {
        if (freeTurns > 0) {
            freeTurns--;
            return CompletableFuture.completedFuture(null);
        }
        if (waitingBytes + bytes > waitingBytesMax) {
            return null;
        }
        Waiting one = new Waiting(bytes, new CompletableFuture<>());
        waiting.add(one);
        waitingBytes += bytes;
        return one.turn;
    }

    /** Returns the step that gets the turn. */
    private synchronized @Nullable Waiting leave() {
        Waiting next = waiting.poll();
        if (next == null) {
            freeTurns++;
        } else {
            waitingBytes -= next.bytes;
        }
        return next;
    }
}
