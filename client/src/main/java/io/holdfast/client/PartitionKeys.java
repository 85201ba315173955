package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * The keys of a partition, as a range of unsigned 32-bit hashes. The ranges of a topic's partitions cover all hashes and do not overlap.
 * They do not apply to a topic with {@link Partitioner#KAFKA}.
 *
 * @param hashFirst 0 to 2^32 - 1, inclusive
 * @param hashLast inclusive; less than {@code hashFirst} while the partition has no keys yet
 * @param split null unless the partition took over keys of another one when the topic grew
 */
public record PartitionKeys(
        long hashFirst, long hashLast, @Nullable Split split) {

    /**
     * The partition that has older records of the same keys.
     *
     * @param parent the partition that had the keys before
     * @param parentEnd the parent has these records before this offset
     */
    public record Split(int parent, long parentEnd) {}
}
