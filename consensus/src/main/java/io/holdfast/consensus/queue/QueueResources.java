package io.holdfast.consensus.queue;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import java.util.concurrent.Executor;

/**
 * Resources that the queue groups of all partitions on a node share.
 *
 * @param executor makes decisions, which may read from disk
 * @param timer starts delayed tasks; it only passes them to the executor
 */
public record QueueResources(
        QueuePolicies policies, RecordCache cache, MemoryShare keyIndexes, Executor executor, Timer timer) {}
