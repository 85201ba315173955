package io.holdfast.node.queue;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a seek at the leader of a partition, without the consumers that must not outlast it. Any thread. */
public interface SeekFence {
    CompletableFuture<Long> around(long groupId, int partition, Supplier<CompletableFuture<Long>> seek);
}
