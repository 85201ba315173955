package io.holdfast.node.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that a socket has taken. On its event loop, except for {@link #writtenBytes()}. */
final class WriteProgress {

    private final AtomicLong writtenBytes = new AtomicLong();

    private final Deque<Wait> waits = new ArrayDeque<>(0);
    private boolean hasFailed;

    private record Wait(long bytes, CompletableFuture<Boolean> isWritten) {}

    long writtenBytes() {
        return writtenBytes.get();
    }

    /** See {@link OutgoingBytes#whenWritten}. */
    CompletableFuture<Boolean> whenWritten(long bytes) {
        if (hasFailed || bytes == writtenBytes.get()) {
            return CompletableFuture.completedFuture(!hasFailed);
        }
        Wait wait = new Wait(bytes, new CompletableFuture<>());
        waits.add(wait);
        return wait.isWritten;
    }

    /** A write has ended. After a failure, no further bytes reach the client. */
    void ended(long bytes, boolean isSuccess) {
        hasFailed |= !isSuccess;
        long written = writtenBytes.addAndGet(bytes);
        while (!waits.isEmpty() && (hasFailed || waits.element().bytes <= written)) {
            waits.remove().isWritten.complete(!hasFailed);
        }
    }
}
