package io.holdfast.node.gateway;

import java.util.List;

/**
 * The leader and the replicas of a partition.
 *
 * @param leader 0 if none answers
 * @param replicas their nodes, with the preferred leader first
 * @param down those of the replicas that do not answer
 * @param arriving those of the replicas that a move is adding
 * @param leaving nodes whose replicas a move is removing
 */
public record PartitionView(
        int leader, List<Integer> replicas, List<Integer> down, List<Integer> arriving, List<Integer> leaving) {}
