package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.internal.v1.TopicOffsets;
import io.holdfast.node.subject.live.RecordLocation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The offsets of an MQTT session by topic id and partition, and their stored form. */
public final class SessionOffsets {
    private SessionOffsets() {}

    public static Map<Long, List<Long>> of(List<TopicOffsets> stored) {
        return stored.stream()
                .collect(Collectors.toUnmodifiableMap(
                        TopicOffsets::getTopicId, TopicOffsets::getOffsetsList, (first, repeated) -> first));
    }

    public static List<TopicOffsets> toStored(Map<Long, List<Long>> offsets) {
        return new TreeMap<>(offsets)
                .entrySet().stream()
                        .map(topic -> TopicOffsets.newBuilder()
                                .setTopicId(topic.getKey())
                                .addAllOffsets(topic.getValue())
                                .build())
                        .toList();
    }

    static boolean isBefore(RecordLocation place, Map<Long, List<Long>> offsets) {
        return place.offset() < inPartitionOf(place, offsets);
    }

    /** 0 if the offsets lack that partition. */
    static long inPartitionOf(RecordLocation place, Map<Long, List<Long>> offsets) {
        List<Long> ofTopic = offsets.getOrDefault(place.topicId(), List.of());
        return place.partition() < ofTopic.size() ? ofTopic.get(place.partition()) : 0;
    }

    /** @param position null if it is unknown */
    static boolean isBehind(@Nullable List<Long> position, List<Long> goal) {
        return position == null
                || position.size() < goal.size()
                || IntStream.range(0, goal.size()).anyMatch(partition -> position.get(partition) < goal.get(partition));
    }
}
