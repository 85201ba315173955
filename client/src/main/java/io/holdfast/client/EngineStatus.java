package io.holdfast.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a cluster, and how far a move to it is.
 *
 * @param engine the one that all partitions have or move to
 * @param partitions all, with those that store the cluster's own state
 * @param left partitions that have not arrived on the engine; 0 if there is no move
 * @param waitsFor why some of them cannot move now
 * @param stuck whether partitions are left, and none has moved for a minute
 * @param outgrown null unless the cluster uses Ratis, and its load has been too much for it for minutes
 * @param nodes those that have answered, by id
 */
public record EngineStatus(
        Engine engine,
        int partitions,
        int left,
        List<EngineFinding> waitsFor,
        boolean stuck,
        @Nullable EngineFinding outgrown,
        List<NodeLoad> nodes) {

    /**
     * The replicas of one node.
     *
     * @param busyReplicas those that have taken records in the last 30 seconds
     * @param openMax replicas that Ratis can keep open
     */
    public record NodeLoad(int nodeId, int ratisReplicas, int sharedReplicas, int busyReplicas, int openMax) {}
}
