package io.holdfast.node.response;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes memory from the operation of a call, which reads the records, to its transport, which sends them. The transport creates it, and
 * closes it when the call ends. Any thread.
 */
public final class ResponseSlot implements ReadAllowance {
    /** The heap for the objects of a decoded record. */
    private static final int RECORD_OBJECT_BYTES = 256;

    private final ResponseRecipient recipient;
    private final int copies;
    private final ResponseSlot call;
    private final Reservation held;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** @param copies how many bytes the transport needs for each byte of a record, while it converts the response */
    public ResponseSlot(ResponseRecipient recipient, int copies) {
        this(recipient, copies, null);
    }

    private ResponseSlot(ResponseRecipient recipient, int copies, @Nullable ResponseSlot call) {
        this.recipient = recipient;
        this.copies = copies;
        this.call = call == null ? this : call;
        this.held = recipient.emptyReservation();
    }

    /** The refusal of a read that got no memory. */
    public static Refusal shortage() {
        return Refusal.later(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "try again in a moment: other clients use the node's memory for responses",
                Duration.ofMillis(100));
    }

    @Override
    public <T> CompletableFuture<T> read(
            long bytesMax,
            long waitNanos,
            CompletableFuture<?> cancelled,
            Function<MemoryGrant, CompletableFuture<T>> read) {
        return read(1, bytesMax, waitNanos, cancelled, read);
    }

    private <T> CompletableFuture<T> read(
            long bytesMin,
            long bytesMax,
            long waitNanos,
            CompletableFuture<?> cancelled,
            Function<MemoryGrant, CompletableFuture<T>> read) {
        long began = System.nanoTime();
        return reserve(bytesMin, bytesMax, waitNanos, cancelled)
                .thenCompose(memory -> new Reserved(memory)
                        .read(bytesMax, 0, cancelled, read)
                        .whenComplete((found, failure) -> {
                            if (failure == null && memory.bytes() > 0) {
                                holdLarger(memory);
                            } else {
                                memory.close();
                            }
                        }))
                .exceptionallyCompose(failure -> {
                    long needed = AcquireTerms.neededBytes(failure);
                    return needed > bytesMin
                            ? read(needed, bytesMax, waitNanos - (System.nanoTime() - began), cancelled, read)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    /** A call can make several reads. Their sum could grow until the call waits for itself; {@link #take} counts what is missing. */
    private void holdLarger(Reservation memory) {
        synchronized (recipient.budget) {
            if (memory.bytes() > held.bytes()) {
                held.replaceBy(memory);
            } else {
                memory.close();
            }
        }
    }

    private CompletableFuture<Reservation> reserve(
            long bytesMin, long bytesMax, long waitNanos, CompletableFuture<?> cancelled) {
        // Otherwise a shortage would cost a call for each record. Streams earn nothing: they fill the socket unasked.
        long earned = call == this ? Math.min(recipient.earnedBytes(), bytesMax * copies) : 0;
        CompletableFuture<Reservation> granted =
                recipient.reserve(Math.max(earned, bytesMin * copies), bytesMax * copies);
        if (granted.isDone()) {
            return granted;
        }
        CompletableFuture.anyOf(granted, closed, cancelled)
                .completeOnTimeout(null, waitNanos, TimeUnit.NANOSECONDS)
                .thenRun(() -> granted.cancel(false));
        return granted.exceptionallyAsync(
                ended -> {
                    throw shortage();
                },
                recipient.budget.executor);
    }

    @Override
    public ReadAllowance forNextResponse() {
        ResponseSlot next = new ResponseSlot(recipient, copies, call);
        CompletableFuture.anyOf(closed, next.closed).thenRun(next::close);
        return next;
    }

    @Override
    public void send(Runnable task) {
        call.send(held, task);
    }

    private void send(Reservation memory, Runnable task) {
        held.replaceBy(memory);
        try {
            task.run();
        } finally {
            if (held.bytes() > 0) {
                held.resize(0);
            }
        }
    }

    /** Whether there is memory for a response that was made without asking for any, such as a long list. A small one always fits. */
    public boolean tryFit(long responseBytes) {
        return responseBytes <= ResponseBudget.SMALL_BYTES || held.bytes() > 0 || held.tryGrow(responseBytes);
    }

    /** The memory of a response that is being sent, which the caller must close. Null for a short response without records. */
    public @Nullable Reservation take(long responseBytes) {
        if (held.bytes() == 0) {
            return responseBytes <= ResponseBudget.GRANT_BYTES_MIN ? null : recipient.count(responseBytes);
        }
        Reservation taken = held.split(responseBytes, recipient);
        held.resize(0);
        return taken;
    }

    @Override
    public void close() {
        held.close();
        closed.complete(null);
    }

    private final class Reserved implements MemoryGrant {
        private final Reservation memory;

        Reserved(Reservation memory) {
            this.memory = memory;
        }

        @Override
        public long bytes() {
            return memory.bytes() / copies;
        }

        @Override
        public boolean tryGrow(long bytes) {
            return memory.tryGrow(bytes * copies);
        }

        @Override
        public void keep(long bytes, int records) {
            memory.resize(bytes * copies + (long) records * RECORD_OBJECT_BYTES);
        }

        @Override
        public void send(Runnable task) {
            call.send(memory, task);
        }
    }
}
