package io.holdfast.node.consumer;

import io.holdfast.consensus.consumer.Positions;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The partitions in the description of a consumer group, each with the position from which its lag counts. One thread. */
final class DescribedPartitions {
    private static final Start END = Start.newBuilder().setLatest(true).build();

    private final MetadataImage image;
    private final Map<TopicPartition, ConsumerGroupPartition.Builder> rows = new TreeMap<>(
            Comparator.comparingLong(TopicPartition::getTopicId).thenComparingInt(TopicPartition::getPartition));
    private final Map<TopicPartition, Start> starts = new HashMap<>();

    /** Those that the shard has stored. */
    DescribedPartitions(DescribeInShardResponse known, MetadataImage image) {
        this.image = image;
        for (int i = 0; i < known.getStartsCount(); i++) {
            ConsumerGroupPartition row = known.getDescription().getPartitions(i);
            rows.put(row.getPartition(), row.toBuilder());
            starts.put(row.getPartition(), known.getStarts(i));
        }
        for (int i = 0; i < known.getOthersCount(); i++) {
            OffsetRow other = known.getOthers(i);
            TopicRow topic = image.topic(other.getTopicId());
            if (topic != null) {
                TopicPartition partition = MetadataImage.topicPartition(topic, other.getPartition());
                rows.put(
                        partition,
                        known.getOtherOwners(i).toBuilder()
                                .setPartition(partition)
                                .setCommitted(other.getOffset())
                                .setMetadata(other.getMetadata()));
                starts.put(
                        partition,
                        Start.newBuilder().setOffset(other.getOffset()).build());
            }
        }
    }

    /** Lets exactly these positions count, as they do in the metrics. Adds the partitions that have neither an owner nor a commit. */
    void readAt(List<ConsumerGroupPositions> positions) {
        starts.clear();
        for (ConsumerGroupPositions position : positions) {
            TopicRow topic = image.topic(position.getTopicId());
            for (int number = 0; topic != null && number < topic.getAssignmentsCount(); number++) {
                TopicPartition partition = MetadataImage.topicPartition(topic, number);
                rows.putIfAbsent(partition, ConsumerGroupPartition.newBuilder().setPartition(partition));
                starts.put(partition, Positions.start(position, number));
            }
        }
    }

    /** @param owned without the ids of their topics */
    void setOwner(String memberId, List<TopicPartition> owned) {
        for (TopicPartition partition : owned) {
            TopicRow topic = image.topics().get(partition.getTopic());
            ConsumerGroupPartition.Builder row =
                    topic == null ? null : rows.get(MetadataImage.topicPartition(topic, partition.getPartition()));
            if (row != null) {
                row.setMemberId(memberId);
            }
        }
    }

    void forEach(BiConsumer<ConsumerGroupPartition, Start> action) {
        rows.forEach((partition, row) -> action.accept(row.build(), starts.getOrDefault(partition, END)));
    }
}
