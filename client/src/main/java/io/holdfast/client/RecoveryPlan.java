package io.holdfast.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery would do.
 *
 * @param id stands for the lost data directories, the skip and the partitions that start empty
 * @param lostNodes as requested
 * @param skip as requested
 * @param acceptEmpty as requested
 * @param partitions that have lost their majority, and whose recovery is not under way
 * @param warnings what may be lost, and what else changes
 * @param obstacles why the recovery cannot start
 */
public record RecoveryPlan(
        String id,
        List<Integer> lostNodes,
        long skip,
        boolean acceptEmpty,
        List<Partition> partitions,
        List<String> warnings,
        List<String> obstacles) {
    /**
     * A partition that has lost its majority.
     *
     * @param survivor the node with the most complete replica; 0 if there is none
     * @param certainEndOffset the survivor has all records before this offset
     * @param endOffset it has no record from this offset on. The writes between the two can turn out to be duplicates, or be refused
     * @param lastAppendTime of its last record before {@code certainEndOffset}; null if there is none
     * @param nextOffset of the first new record
     */
    public record Partition(
            String topic,
            int partition,
            int survivor,
            long certainEndOffset,
            long endOffset,
            @Nullable Instant lastAppendTime,
            long nextOffset) {}
}
