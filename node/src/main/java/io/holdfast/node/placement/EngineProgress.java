package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.Engines;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.SetEngineCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * How far the partitions of the cluster have moved to an engine, as this node sees it. Immutable.
 *
 * @param done number of partitions on the target, with those of system topics
 * @param remaining the partitions on the other engine, by topic name and number
 */
public record EngineProgress(PartitionEngine target, int done, List<Remaining> remaining) {
    /** What a partition on the other engine does. */
    public enum Step {
        /** Its hand-over has begun. */
        MOVING,
        /** It waits for its turn. */
        QUEUED,
        /** It waits until the nodes answer again, or are replaced. */
        NODE_DOWN,
        /** It waits until the damaged replicas of the nodes are replaced. */
        REPLICA_DAMAGED,
        /** It waits until its replicas have moved. The nodes are those that arrive or leave. */
        REPLICAS_MOVING
    }

    /** @param nodes those for which the partition waits */
    public record Remaining(String topic, GroupId group, Step step, List<Integer> nodes) {}

    /** The progress towards the cluster's target. */
    public static EngineProgress of(ClusterState state) {
        MetadataImage image = state.image();
        return of(state, image, image.engines().targetOr(state.formedWith()));
    }

    /** The progress towards an engine, which need not be the cluster's target yet. */
    public static EngineProgress of(ClusterState state, MetadataImage image, PartitionEngine target) {
        int done = 0;
        List<Remaining> remaining = new ArrayList<>();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                if (Engines.of(topic.getAssignments(p), state.formedWith()) == target) {
                    done++;
                } else {
                    remaining.add(remaining(state, topic, p));
                }
            }
        }
        return new EngineProgress(target, done, List.copyOf(remaining));
    }

    private static Remaining remaining(ClusterState state, TopicRow topic, int number) {
        PartitionAssignment partition = topic.getAssignments(number);
        GroupId group = MetadataImage.group(topic, number);
        List<Integer> down =
                partition.getReplicaNodesList().stream().filter(state::isDown).toList();
        if (!down.isEmpty()) {
            return new Remaining(topic.getName(), group, Step.NODE_DOWN, down);
        }
        if (partition.getUnconfirmedChange() != 0) {
            List<Integer> changing = new ArrayList<>(partition.getArrivingNodesList());
            changing.addAll(partition.getLeavingNodesList());
            return new Remaining(topic.getName(), group, Step.REPLICAS_MOVING, List.copyOf(changing));
        }
        Set<Integer> reported = state.damaged().nodes(group);
        List<Integer> damaged = partition.getReplicaNodesList().stream()
                .filter(reported::contains)
                .toList();
        if (!damaged.isEmpty()) {
            return new Remaining(topic.getName(), group, Step.REPLICA_DAMAGED, damaged);
        }
        return new Remaining(
                topic.getName(), group, partition.getHandOver() == 0 ? Step.QUEUED : Step.MOVING, List.of());
    }

    /** The metadata command that starts a move to this engine. It has no effect if the engine is the target already. */
    public static MetadataCommand commandFor(ClusterState state, PartitionEngine target) {
        return MetadataCommand.newBuilder()
                .setSetEngine(SetEngineCommand.newBuilder().setTarget(target).setFormedWith(state.formedWith()))
                .build();
    }

    public List<Remaining> at(Step step) {
        return remaining.stream().filter(partition -> partition.step == step).toList();
    }
}
