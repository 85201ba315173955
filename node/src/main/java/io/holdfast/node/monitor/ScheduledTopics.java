package io.holdfast.node.monitor;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.ScheduledBacklog;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The topics that have scheduled records. Each node counts in the partitions that it leads, without activating them, and the node of the
 * request adds the counts up. Any thread.
 */
final class ScheduledTopics {
    /** Each node sends its first topics by name, so the sums of the first topics of all nodes are complete. */
    static final int TOPICS_MAX = 1000;

    private ScheduledTopics() {}

    /** Adds the topics of this node to its answer. */
    static void addLocal(ListBacklogsResponse.Builder answer, ClusterState state, Predicate<String> isWanted) {
        SortedMap<String, Long> counts = new TreeMap<>();
        state.replicas().forEach((partition, replica) -> {
            TopicRow topic = state.image().visibleTopic(partition.topicId());
            long records =
                    topic != null && state.leads(replica) ? replica.schedule().records() : 0;
            if (topic != null && records > 0 && isWanted.test(topic.getName())) {
                counts.merge(topic.getName(), records, Long::sum);
            }
        });
        add(answer, counts, false);
    }

    /** Adds the sums of the answers of all nodes to the answer for the caller. */
    static void addMerged(ListBacklogsResponse.Builder answer, Collection<ListBacklogsResponse> ofNodes) {
        SortedMap<String, Long> counts = new TreeMap<>();
        ofNodes.forEach(node ->
                node.getScheduledList().forEach(one -> counts.merge(one.getTopic(), one.getRecords(), Long::sum)));
        add(answer, counts, ofNodes.stream().anyMatch(ListBacklogsResponse::getMoreScheduled));
    }

    private static void add(ListBacklogsResponse.Builder answer, SortedMap<String, Long> counts, boolean hasMore) {
        counts.entrySet().stream()
                .limit(TOPICS_MAX)
                .forEach(one -> answer.addScheduled(
                        ScheduledBacklog.newBuilder().setTopic(one.getKey()).setRecords(one.getValue())));
        answer.setMoreScheduled(hasMore || counts.size() > TOPICS_MAX);
    }
}
