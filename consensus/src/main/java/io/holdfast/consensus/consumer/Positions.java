package io.holdfast.consensus.consumer;

import com.google.common.collect.Sets;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.v1.Start;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The progress of consumer groups in the topics that they read. */
public final class Positions {
    private Positions() {}

    /**
     * The committed offsets of all groups of a shard, in the topics that they read: those to which the members subscribe or the last ones
     * did. A group that never had members reads the topics in which it has committed offsets. Restored groups, groups that an operator has
     * prepared, and those of Kafka's consumers are like this. A group also reads the topics in which a gateway has stored its interest.
     *
     * @param topicIds empty for all topics
     */
    public static List<ConsumerGroupPositions> of(ConsumerGroupTable table, Collection<Long> topicIds) {
        return table.states().stream()
                .flatMap(state -> of(state, Set.of()).values().stream())
                .filter(positions -> topicIds.isEmpty() || topicIds.contains(positions.getTopicId()))
                .map(ConsumerGroupPositions.Builder::build)
                .toList();
    }

    /**
     * The positions of one group, which need not be stored.
     *
     * @param alsoRead ids of the topics of the members that only a gateway knows
     */
    static List<ConsumerGroupPositions> ofGroup(ConsumerGroupTable table, String group, Set<Long> alsoRead) {
        ConsumerGroupState state = table.state(group);
        Stream<ConsumerGroupPositions.Builder> all = state != null
                ? of(state, alsoRead).values().stream()
                : alsoRead.stream()
                        .map(topicId -> ConsumerGroupPositions.newBuilder()
                                .setGroup(group)
                                .setTopicId(topicId));
        return all.map(ConsumerGroupPositions.Builder::build).toList();
    }

    /** The topics that a group reads. */
    static Set<Long> topicIds(ConsumerGroupState state) {
        return state.topics().isEmpty()
                ? Set.copyOf(of(state, Set.of()).keySet())
                : Set.copyOf(Sets.union(state.topics().keySet(), state.interest()));
    }

    private static Map<Long, ConsumerGroupPositions.Builder> of(ConsumerGroupState state, Set<Long> alsoRead) {
        Map<Long, ConsumerGroupPositions.Builder> all = new TreeMap<>();
        state.topics().forEach((topicId, topic) -> all.put(topicId, start(state, topicId, topic.getEarlyPartitions())));
        // A gateway's member chooses its own start, so it may need the first record of each partition.
        Sets.union(state.interest(), alsoRead).forEach(topicId -> all.put(topicId, start(state, topicId, 0)));
        // The topics of the first member are stored one command after its join.
        boolean neverHadMembers = state.topics().isEmpty() && (state.members().isEmpty() || state.isUnassigned());
        for (Ownership partition : state.partitions()) {
            Long committed = partition.committed();
            if (committed != null) {
                long topicId = partition.name().topicId();
                if (neverHadMembers) {
                    int early = topicId >= state.firstLaterTopicId() ? 0 : Integer.MAX_VALUE;
                    all.computeIfAbsent(topicId, id -> start(state, id, early));
                }
                ConsumerGroupPositions.Builder positions = all.get(topicId);
                if (positions != null) {
                    positions.addPartitions(partition.name().partition()).addCommitted(committed);
                }
            }
        }
        return all;
    }

    private static ConsumerGroupPositions.Builder start(ConsumerGroupState state, long topicId, int earlyPartitions) {
        return ConsumerGroupPositions.newBuilder()
                .setGroup(state.name())
                .setTopicId(topicId)
                .setStart(state.config().getStart())
                .setEarlyPartitions(earlyPartitions)
                .setHasMembers(!state.members().isEmpty());
    }

    /** The position at which a group continues in a partition. */
    public static Start start(ConsumerGroupPositions group, int partition) {
        int committed = Collections.binarySearch(group.getPartitionsList(), partition);
        if (committed >= 0) {
            return Start.newBuilder().setOffset(group.getCommitted(committed)).build();
        }
        return partition < group.getEarlyPartitions()
                ? group.getStart()
                : Start.newBuilder().setEarliest(true).build();
    }

    /**
     * The first offset of a partition that a group still needs; empty if it needs only future records.
     *
     * @param offsetOf converts a position to an offset of that partition
     */
    public static OptionalLong needed(ConsumerGroupPositions group, int partition, ToLongFunction<Start> offsetOf) {
        Start start = start(group, partition);
        if (start.hasLatest()) {
            // A member may already read from an offset that it has not committed yet.
            return group.getHasMembers() ? OptionalLong.of(0) : OptionalLong.empty();
        }
        return OptionalLong.of(start.hasOffset() ? start.getOffset() : offsetOf.applyAsLong(start));
    }
}
