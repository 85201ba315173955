package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * A replica of a partition on one node.
 *
 * @param term term of its Raft group
 * @param logStartOffset first offset that is kept
 * @param highWatermark first offset that is not committed by a majority yet
 * @param appliedIndex index of the last applied Raft entry
 * @param committedIndex index of the last Raft entry that the replica knows to be committed
 * @param damage why the replica has stopped; empty if it works
 * @param stableOffset where readers stop: the first offset of the oldest open transaction, or the high watermark
 * @param oldestTransaction transactional id of that transaction; empty if there is none, or the caller may not see it
 * @param heldBy who keeps records from retention or compaction, as text for people; empty if nobody does, or the replica does not lead
 * @param heldFromOffset the first of these records
 * @param tier null unless the topic has or had a local limit
 */
public record ReplicaDescription(
        TopicPartition partition,
        ReplicaRole role,
        long term,
        long logStartOffset,
        long highWatermark,
        long appliedIndex,
        long committedIndex,
        long bytesOnDisk,
        String damage,
        long stableOffset,
        String oldestTransaction,
        String heldBy,
        long heldFromOffset,
        @Nullable ReplicaTier tier) {}
