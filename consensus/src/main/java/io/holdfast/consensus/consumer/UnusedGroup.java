package io.holdfast.consensus.consumer;

import java.util.HashSet;
import java.util.Set;

/**
 * A group without members. Each use of the group makes it unequal to what it was before.
 *
 * @param committedTopicIds the topics in which it has committed offsets
 * @param readTopicIds the topics that may keep records for it
 */
public record UnusedGroup(
        String name, long createdMs, long version, Set<Long> committedTopicIds, Set<Long> readTopicIds) {
    static UnusedGroup of(ConsumerGroupState state) {
        Set<Long> committed = new HashSet<>();
        state.partitions().stream()
                .filter(partition -> partition.committed() != null)
                .forEach(partition -> committed.add(partition.name().topicId()));
        return new UnusedGroup(state.name(), state.createdMs(), state.version(), committed, Positions.topicIds(state));
    }
}
