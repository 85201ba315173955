package io.holdfast.node.consumer;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.v1.Start;

/**
 * How far a consumer group is behind in a partition. Descriptions and metrics both measure it here.
 *
 * @param from first offset that the group has not finished
 * @param end offset after the last record that it can get. Records that are aborted or not committed yet are no work
 */
public record PartitionLag(long from, long end, long records) {
    /** May read from disk, but neither from the tier nor does it activate the replica. */
    public static PartitionLag of(PartitionReplica replica, Start position) {
        long end = replica.log().recordsEnd(replica.stableOffset());
        long from = Math.max(
                replica.log().firstOffset(),
                Math.min(replica.highWatermark(), replica.log().lowerBoundOf(position)));
        return new PartitionLag(from, end, replica.log().count(from, end).records());
    }
}
