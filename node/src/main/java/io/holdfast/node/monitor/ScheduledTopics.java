package io.holdfast.node.monitor;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Headers;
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
        SortedMap<String, ScheduledBacklog> counts = new TreeMap<>();
        state.replicas().forEach((partition, replica) -> {
            TopicRow topic = state.image().topic(partition.topicId());
            long records =
                    topic != null && state.leads(replica) ? replica.schedule().records() : 0;
            if (topic != null && records > 0 && isWanted.test(topic.getName())) {
                ScheduledBacklog.Builder one = ScheduledBacklog.newBuilder()
                        .setTopic(topic.getName())
                        .setRecords(records)
                        .setPrepared(replica.schedule().prepared());
                replica.schedule().oldestPreparedMs().ifPresent(ms -> one.setOldestPrepareTime(Headers.timestamp(ms)));
                counts.merge(topic.getName(), one.build(), ScheduledTopics::sum);
            }
        });
        add(answer, counts, false);
    }

    /** Adds the sums of the answers of all nodes to the answer for the caller. */
    static void addMerged(ListBacklogsResponse.Builder answer, Collection<ListBacklogsResponse> ofNodes) {
        SortedMap<String, ScheduledBacklog> counts = new TreeMap<>();
        ofNodes.forEach(node ->
                node.getScheduledList().forEach(one -> counts.merge(one.getTopic(), one, ScheduledTopics::sum)));
        add(answer, counts, ofNodes.stream().anyMatch(ListBacklogsResponse::getMoreScheduled));
    }

    private static ScheduledBacklog sum(ScheduledBacklog one, ScheduledBacklog other) {
        return (oldestMs(one) < oldestMs(other) ? one : other)
                .toBuilder()
                        .setRecords(one.getRecords() + other.getRecords())
                        .setPrepared(one.getPrepared() + other.getPrepared())
                        .build();
    }

    private static long oldestMs(ScheduledBacklog backlog) {
        return backlog.hasOldestPrepareTime() ? Headers.millis(backlog.getOldestPrepareTime()) : Long.MAX_VALUE;
    }

    private static void add(
            ListBacklogsResponse.Builder answer, SortedMap<String, ScheduledBacklog> counts, boolean hasMore) {
        counts.values().stream().limit(TOPICS_MAX).forEach(answer::addScheduled);
        answer.setMoreScheduled(hasMore || counts.size() > TOPICS_MAX);
    }
}
