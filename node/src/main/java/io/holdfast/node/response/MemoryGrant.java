package io.holdfast.node.response;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.queue.AcquireTerms;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The memory for one read. As the allowance of a further call, it never waits: the caller that reserved it has already waited. */
public interface MemoryGrant extends ReadAllowance {
    /** For a caller that limits its memory itself. */
    MemoryGrant UNLIMITED = upTo(Long.MAX_VALUE);

    /** For a caller that has reserved so much, such as another node. */
    static MemoryGrant upTo(long bytes) {
        return () -> bytes;
    }

    /** How many bytes of records the read may take. */
    long bytes();

    default boolean tryGrow(long bytes) {
        return bytes <= bytes();
    }

    /** @throws io.holdfast.consensus.Refusal if a record or batch of this size has to wait; see {@link AcquireTerms#neededBytes} */
    default void need(long bytes) {
        if (!tryGrow(bytes)) {
            throw AcquireTerms.needs(bytes);
        }
    }

    /** Says what the read has found, and frees the rest. */
    default void keep(long bytes, int records) {}

    @Override
    default boolean isHeld() {
        return !equals(UNLIMITED);
    }

    @Override
    default <T> CompletableFuture<T> read(
            long bytesMax,
            long waitNanos,
            CompletableFuture<?> cancelled,
            Function<MemoryGrant, CompletableFuture<T>> read) {
        return FutureFailures.caught(() -> read.apply(this));
    }
}
