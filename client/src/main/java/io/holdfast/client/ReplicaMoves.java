package io.holdfast.client;

import java.util.List;

/**
 * The replicas that move when a node changes its state.
 *
 * @param stuck partitions that have to stay on the node, because no other node can take them
 * @param waitingForRoom those of them that would move if another node had room on its disk
 */
public record ReplicaMoves(List<Move> moves, List<TopicPartition> stuck, List<TopicPartition> waitingForRoom) {

    /**
     * One partition.
     *
     * @param fromNodes ids of the nodes that have it now, the preferred leader first
     * @param toNodes ids of the nodes that will have it, the preferred leader first
     */
    public record Move(TopicPartition partition, List<Integer> fromNodes, List<Integer> toNodes, String reason) {}
}
