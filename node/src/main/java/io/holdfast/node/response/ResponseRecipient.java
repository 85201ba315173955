package io.holdfast.node.response;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of one connection in the {@link ResponseBudget}: how much memory it holds, and how fast its client reads. Any thread. */
public final class ResponseRecipient {
    /** One fast response proves little, because the socket's buffer may have taken it. */
    private static final long SLOW_FOR_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** More than the buffers of a socket take. */
    private static final long PROOF_BYTES = 8 << 20;

    final ResponseBudget budget;
    private final Supplier<String> owner;
    final long connectedNanos;

    // Guarded by the budget.
    /** Outlasts a request, so that a client that polls keeps its place among the waiters. */
    final Map<SizeClass, Long> unservedSinceNanos = new HashMap<>();

    long heldBytes;
    volatile boolean isSlow;
    private long slowNanos;
    private long promptBytes;

    ResponseRecipient(ResponseBudget budget, Supplier<String> owner) {
        this.budget = budget;
        this.owner = owner;
        this.connectedNanos = budget.timer.nanoTime();
    }

    /**
     * Reserves memory for a read. Null if the caller has to wait.
     *
     * @param bytesMin what the next record needs; 1 if that is unknown
     * @param bytesMax granted only while much memory is free
     */
    public @Nullable Reservation tryReserve(long bytesMin, long bytesMax) {
        return budget.tryReserve(this, bytesMin, bytesMax);
    }

    /** Like {@link #tryReserve}, but waits, and then completes on the executor. Cancel the future to stop waiting. */
    public CompletableFuture<Reservation> reserve(long bytesMin, long bytesMax) {
        return budget.reserve(this, bytesMin, bytesMax);
    }

    /** Counts bytes that exist already. */
    public Reservation count(long bytes) {
        Reservation counted = emptyReservation();
        counted.resize(bytes);
        return counted;
    }

    /** Whether a response has lately waited long for it. */
    public boolean isSlow() {
        return isSlow;
    }

    /** As much as the client has read without a delay, up to the size of a small response. */
    long earnedBytes() {
        synchronized (budget) {
            return Math.min(promptBytes, ResponseBudget.SMALL_BYTES);
        }
    }

    /** Another recipient of the same owner. */
    public ResponseRecipient sibling() {
        return new ResponseRecipient(budget, owner);
    }

    public Reservation emptyReservation() {
        return new Reservation(this);
    }

    void readsSlowly(long nowNanos) {
        isSlow = true;
        slowNanos = nowNanos;
        promptBytes = 0;
    }

    void hasRead(long bytes, long nowNanos) {
        isSlow = isSlow && nowNanos - slowNanos < SLOW_FOR_NANOS;
        promptBytes += isSlow ? 0 : bytes;
    }

    /** Connections that have proved to be fast count as an owner of their own, so that they do not wait behind the others. */
    String currentOwner() {
        return isProven() ? "fast " + owner.get() : owner.get();
    }

    boolean isProven() {
        return promptBytes >= PROOF_BYTES;
    }
}
