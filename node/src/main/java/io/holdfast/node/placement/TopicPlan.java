package io.holdfast.node.placement;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.DefaultReplicas;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicSplits;
import io.holdfast.internal.v1.AddPartitionsCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.KeyRange;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.PartitionKeys;
import io.holdfast.v1.Partitioner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Validates requests for topics, and converts them to metadata commands. */
public final class TopicPlan {
    /** Stands for the queue group of a restored dead-letter topic. */
    private static final long RESTORED_GROUP = Long.MAX_VALUE;

    private static final List<NodeState> NOT_ACTIVE =
            List.of(NodeState.NODE_STATE_CORDONED, NodeState.NODE_STATE_DRAINING, NodeState.NODE_STATE_REMOVING);

    private TopicPlan() {}

    /**
     * @param image the current metadata; nodes that it does not contain get no replicas
     * @param nodesMeant intended number of nodes in the cluster. Nodes that have not joined yet count for the default number of replicas,
     *     so that a topic created early does not begin with a single copy
     * @param state says which nodes answer, and how full their disks are
     * @param partitions 0 for the default
     * @param replicas 0 for the default
     * @throws Refusal if the topic is not possible
     */
    public static CreateTopicCommand plan(
            MetadataImage image,
            int nodesMeant,
            ClusterState state,
            String name,
            int partitions,
            int replicas,
            int partitionsMax) {
        if (image.topic(name) == null) {
            TopicRole.checkNewName(name);
        }
        return planOwn(image, nodesMeant, state, name, partitions, replicas, partitionsMax);
    }

    /** Like {@link #plan}, for a topic of the nodes or a copy. It can have a name that clients cannot choose. */
    public static CreateTopicCommand planOwn(
            MetadataImage image,
            int nodesMeant,
            ClusterState state,
            String name,
            int partitions,
            int replicas,
            int partitionsMax) {
        if (!TopicNames.isWellFormed(name) || name.equals(".") || name.equals("..")) {
            throw Refusal.invalid("use a topic name with 1 to " + TopicNames.CHARACTERS_MAX
                    + " of the characters a-z A-Z 0-9 . _ - : '" + name + "' is invalid");
        }
        if (image.topic(name) != null) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                    "choose another name, or use the topic: '" + name + "' exists");
        }
        int count = partitions == 0 ? 1 : partitions;
        if (count < 1 || count > partitionsMax) {
            throw Refusal.invalid(
                    "request 1 to " + partitionsMax + " partitions, not " + Integer.toUnsignedString(partitions));
        }
        int copies = replicas == 0 ? defaultReplicas(image, nodesMeant) : replicas;
        checkReplicas(copies, image);
        CreateTopicCommand.Builder command = withEpoch(image, name)
                .setName(name)
                .setReplicas(copies)
                .addAllAssignments(place(image, state, count, copies));
        if (image.supports(FeatureLevel.SIXTH)) {
            command.setDefaultReplicas(replicas == 0);
        }
        return command.build();
    }

    /** @param nodesMeant see {@link #plan} */
    public static int defaultReplicas(MetadataImage image, int nodesMeant) {
        int nodes = Math.max(nodesMeant, image.nodes().size());
        return Math.min(DefaultReplicas.COUNT, nodes % 2 == 0 ? nodes - 1 : nodes);
    }

    public static boolean permitsLocalLimits(MetadataImage image) {
        return image.tier().hasStore();
    }

    /** A topic that replaces a deleted one gets a higher leader epoch, by which Kafka's consumers notice that they must start again. */
    private static CreateTopicCommand.Builder withEpoch(MetadataImage image, String name) {
        return CreateTopicCommand.newBuilder()
                .setLeaderEpoch((int) Math.min(image.events().lastDeletionOf(name), Integer.MAX_VALUE))
                .setRecordsClaims(true);
    }

    /** @throws Refusal if the ranges do not cover every hash exactly once, with one range per partition */
    public static CreateTopicCommand withKeys(CreateTopicCommand command, List<PartitionKeys> keys) {
        int partitions = command.getAssignmentsCount();
        if (command.getConfig().getPartitioner() == Partitioner.PARTITIONER_KAFKA) {
            throw Refusal.invalid("leave out the keys of the partitions: Kafka's partitioner has no ranges of hashes");
        }
        if (keys.size() != partitions) {
            throw Refusal.invalid("set the keys of all partitions, or of none");
        }
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        CreateTopicCommand.Builder changed = command.toBuilder();
        for (int p = 0; p < partitions; p++) {
            PartitionKeys one = keys.get(p);
            ranges.put(Integer.toUnsignedLong(one.getHashFirst()), Integer.toUnsignedLong(one.getHashLast()));
            PartitionAssignment.Builder assignment = changed.getAssignmentsBuilder(p)
                    .setKeys(KeyRange.newBuilder().setFirst(one.getHashFirst()).setLast(one.getHashLast()));
            if (one.hasSplitOff()) {
                if (Integer.compareUnsigned(one.getSplitOff().getParent(), p) >= 0) { // children are newer
                    throw Refusal.invalid("partition " + p + " cannot have been split off from "
                            + Integer.toUnsignedString(one.getSplitOff().getParent()));
                }
                assignment.setParent(ParentPartition.newBuilder()
                        .setPartition(one.getSplitOff().getParent())
                        .setEndOffset(one.getSplitOff().getParentEnd()));
            }
        }
        long next = 0;
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            if (range.getKey() != next || range.getValue() < next) {
                throw Refusal.invalid(
                        "assign each key hash to exactly one partition: the ranges have a gap or overlap from " + next
                                + " on");
            }
            next = range.getValue() + 1;
        }
        if (next != 1L << 32 || ranges.size() != partitions) {
            throw Refusal.invalid(
                    "assign each key hash to exactly one partition: the ranges have a gap or overlap from " + next
                            + " on");
        }
        return changed.build();
    }

    /** A topic that replaces a dead-letter topic after a restore. Its group may not exist yet. */
    public static CreateTopicCommand forDeadLetters(CreateTopicCommand command) {
        if (command.getAssignmentsCount() != 1) {
            throw Refusal.invalid("use one partition for a dead-letter topic");
        }
        return command.toBuilder().setDeadLettersOf(RESTORED_GROUP).build();
    }

    /**
     * Adds partitions to a topic. See {@link TopicSplits} for their keys.
     *
     * @param partitions the new total number of partitions
     * @throws Refusal if that is not possible
     */
    public static AddPartitionsCommand grow(
            MetadataImage image, ClusterState state, TopicRow topic, int partitions, int partitionsMax) {
        int now = topic.getAssignmentsCount();
        if (partitions < now) {
            throw Refusal.invalid("keep the partitions of topic '" + topic.getName() + "' or add some: it has " + now
                    + ", and their number cannot decrease");
        }
        if (partitions > partitionsMax) {
            throw Refusal.invalid("request at most " + partitionsMax + " partitions");
        }
        if (topic.getDeadLettersOf() != 0) {
            throw Refusal.invalid("use one partition for a dead-letter topic");
        }
        if (topic.getConfig().hasDedupWindow()) {
            throw Refusal.invalid(TopicSplits.HAS_DEDUP_WINDOW);
        }
        try {
            List<PartitionAssignment> pieces = TopicSplits.plan(topic, partitions - now);
            List<PartitionAssignment> placed = place(image, state, pieces.size(), topic.getReplicas());
            AddPartitionsCommand.Builder command =
                    AddPartitionsCommand.newBuilder().setTopic(topic.getName()).setExpectedPartitions(now);
            for (int i = 0; i < pieces.size(); i++) {
                command.addAssignments(placed.get(i).toBuilder().mergeFrom(pieces.get(i)));
            }
            return command.build();
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** All partitions of a mirror whose source has this many. Only the new ones have replicas. */
    public static CreateTopicCommand forMirror(
            MetadataImage image, ClusterState state, TopicRow topic, int partitions, int partitionsMax) {
        int now = topic.getAssignmentsCount();
        if (partitions < now) {
            throw Refusal.invalid("delete topic '" + topic.getName() + "': it has more partitions than its source");
        }
        if (partitions > partitionsMax) {
            throw Refusal.invalid("request at most " + partitionsMax + " partitions");
        }
        return CreateTopicCommand.newBuilder()
                .setName(topic.getName())
                .addAllAssignments(Collections.nCopies(now, PartitionAssignment.getDefaultInstance()))
                .addAllAssignments(
                        partitions == now ? List.of() : place(image, state, partitions - now, topic.getReplicas()))
                .build();
    }

    /** If too few nodes take replicas, the partitions start with fewer. The {@link Planner} adds the others as soon as it can. */
    private static List<PartitionAssignment> place(
            MetadataImage image, ClusterState state, int partitions, int replicas) {
        List<PartitionAssignment> existing = new ArrayList<>();
        image.topicsIncludingDeleted().values().forEach(topic -> existing.addAll(topic.getAssignmentsList()));
        List<NodeRow> takers = takers(image, state::isDownOrSick, replicas);
        return Placement.place(takers, state.space().all(), existing, partitions, Math.min(replicas, takers.size()));
    }

    /**
     * The active nodes that answer. Nodes that are not active are added only to reach a majority of the replicas, so that an acknowledged
     * record is on as many disks as usual. Active nodes that do not answer get the remaining replicas, and catch up when they return.
     */
    private static List<NodeRow> takers(MetadataImage image, IntPredicate isDown, int replicas) {
        int majority = replicas / 2 + 1;
        List<NodeRow> takers = new ArrayList<>(nodes(image, isDown.negate(), List.of(NodeState.NODE_STATE_ACTIVE)));
        fill(takers, majority, nodes(image, isDown.negate(), NOT_ACTIVE));
        fill(takers, replicas, nodes(image, isDown, List.of(NodeState.NODE_STATE_ACTIVE)));
        fill(takers, majority, nodes(image, isDown, NOT_ACTIVE));
        return takers;
    }

    /** In the order of the states. Leaves out the nodes that a recovery has declared lost. */
    private static List<NodeRow> nodes(MetadataImage image, IntPredicate which, List<NodeState> states) {
        return states.stream()
                .flatMap(state -> image.nodes().values().stream()
                        .filter(node -> which.test(node.getNodeId())
                                && !image.clusterNodes().isLost(node.getNodeId())
                                && image.clusterNodes().state(node.getNodeId()) == state))
                .toList();
    }

    private static void fill(List<NodeRow> takers, int size, List<NodeRow> from) {
        from.stream().limit(Math.max(0, size - takers.size())).forEach(takers::add);
    }

    /** @throws Refusal if a topic cannot have this number of replicas */
    public static void checkReplicas(int replicas, MetadataImage image) {
        checkOdd(replicas);
        if (replicas > image.nodes().size()) {
            throw Refusal.invalid("request at most " + image.nodes().size() + " replicas, or start more nodes first");
        }
    }

    private static void checkOdd(int replicas) {
        if (replicas < 1 || replicas % 2 == 0) {
            throw Refusal.invalid("request 1, 3 or 5 replicas, not " + Integer.toUnsignedString(replicas)
                    + ": an even number needs one replica more and tolerates no additional failure");
        }
    }
}
