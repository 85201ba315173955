package io.holdfast.node.response;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Gives the operation of a call the memory for the records that it reads or leases. Any thread. */
public interface ReadAllowance extends AutoCloseable {
    /** For a stream, which waits as long as it is open. */
    long WAIT_NANOS_UNLIMITED = Long.MAX_VALUE;

    /**
     * Runs a read when there is memory, and again with more memory if it fails in {@link MemoryGrant#need}. The read must not wait for records.
     * Fails with OVERLOADED if the wait for memory ends.
     *
     * @param bytesMax the read is granted less while memory is short
     * @param cancelled ends the wait
     */
    <T> CompletableFuture<T> read(
            long bytesMax,
            long waitNanos,
            CompletableFuture<?> cancelled,
            Function<MemoryGrant, CompletableFuture<T>> read);

    /** Whether the caller holds memory while its call lasts. Other reads may need that memory, so the call does not wait for the tier. */
    default boolean isHeld() {
        return false;
    }

    /** The allowance for one response of a stream. Close it when that response is sent or dropped. */
    default ReadAllowance forNextResponse() {
        return this;
    }

    /** Runs a task that sends what was read on the stream. The stream then holds the memory until the socket has taken the response. */
    default void send(Runnable task) {
        task.run();
    }

    @Override
    default void close() {}
}
