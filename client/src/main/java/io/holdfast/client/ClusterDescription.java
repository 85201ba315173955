package io.holdfast.client;

import java.time.Instant;
import java.util.List;

/**
 * A cluster, as one of its nodes sees it.
 *
 * @param id of the cluster
 * @param nodes by id
 * @param metadataLeader id of the node that leads the metadata; 0 if none is known
 * @param featureLevel what nodes may write: see {@link ClusterAdmin#raiseFeatureLevel}
 * @param replicas those on the node that answered
 * @param answered the node that answered, as far as only that node knows
 * @param highestFeatureLevel the level to which the cluster can be raised now
 */
public record ClusterDescription(
        String id,
        List<NodeDescription> nodes,
        int metadataLeader,
        int topics,
        int partitions,
        int featureLevel,
        List<ReplicaDescription> replicas,
        AnsweringNode answered,
        int highestFeatureLevel) {

    /**
     * What a node reports about itself.
     *
     * @param now time of its clock
     * @param diskBytes size of the disk with its data
     * @param diskFull whether the node stores no new records because it has too little free space
     */
    public record AnsweringNode(
            int id, Instant now, Instant started, long diskBytes, long diskFreeBytes, boolean diskFull) {}
}
