package io.holdfast.node.gateway.kafka.topic;

import java.util.List;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/** Collects the response to DescribeTopicPartitions, from the request's cursor up to its limit. One thread. */
final class PartitionPage {
    private static final int PARTITIONS_MAX = 2000;

    private final DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
    private final String firstTopic;
    private final int firstPartition;
    private int room;

    PartitionPage(DescribeTopicPartitionsRequestData request) {
        DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
        firstTopic = cursor == null ? "" : cursor.topicName();
        firstPartition = cursor == null ? 0 : Math.max(0, cursor.partitionIndex());
        room = Math.max(1, Math.min(request.responsePartitionLimit(), PARTITIONS_MAX));
    }

    /** Whether earlier pages have left something of a topic. */
    boolean isAhead(String topic) {
        return topic.compareTo(firstTopic) >= 0;
    }

    /** Adds the topic with the next name. Returns false if a part of it, or all, is left for the next page. */
    boolean add(MetadataResponseTopic topic) {
        List<MetadataResponsePartition> all = topic.partitions();
        int from = topic.name().equals(firstTopic) ? Math.min(firstPartition, all.size()) : 0;
        int until = Math.min(all.size(), from + room);
        boolean isFull = room == 0;
        if (!isFull) {
            room -= until - from;
            response.topics()
                    .add(new DescribeTopicPartitionsResponseTopic()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setErrorCode(topic.errorCode())
                            .setTopicAuthorizedOperations(topic.topicAuthorizedOperations())
                            .setPartitions(all.subList(from, until).stream()
                                    .map(PartitionPage::partition)
                                    .toList()));
        }
        if (isFull || until < all.size()) {
            response.setNextCursor(new Cursor().setTopicName(topic.name()).setPartitionIndex(until));
            return false;
        }
        return true;
    }

    private static DescribeTopicPartitionsResponsePartition partition(MetadataResponsePartition partition) {
        return new DescribeTopicPartitionsResponsePartition()
                .setPartitionIndex(partition.partitionIndex())
                .setLeaderId(partition.leaderId())
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(partition.replicaNodes())
                .setIsrNodes(partition.isrNodes())
                .setOfflineReplicas(partition.offlineReplicas())
                .setEligibleLeaderReplicas(List.of())
                .setLastKnownElr(List.of());
    }

    DescribeTopicPartitionsResponseData response() {
        return response;
    }
}
