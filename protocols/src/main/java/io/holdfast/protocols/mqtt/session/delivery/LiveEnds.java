package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.subject.live.RecordLocation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How far stored messages have reached an MQTT session live, while a subscription looks up where it begins in the logs. The client gets
 * these messages through its subscriptions at QoS 0, so the new one must begin after them. Any thread.
 */
final class LiveEnds {
    private final AtomicInteger lookups = new AtomicInteger();
    private final Map<GroupId, Long> ends = new ConcurrentHashMap<>(0);

    void beginLookup() {
        lookups.incrementAndGet();
    }

    /** On the thread of {@link #beginLookup}. */
    void endLookup() {
        if (lookups.decrementAndGet() == 0) {
            ends.clear();
        }
    }

    /** Call it before deciding whether the client gets the message live. */
    void arrived(@Nullable RecordLocation place) {
        if (place != null && lookups.get() > 0) {
            ends.merge(GroupId.ofPartition(place.topicId(), place.partition()), place.offset() + 1, Math::max);
        }
    }

    /** Moves offsets past the messages so far. Call it when further messages come only from the logs. */
    Map<Long, List<Long>> after(Map<Long, List<Long>> offsets) {
        return offsets.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, topic -> after(topic.getKey(), topic.getValue())));
    }

    private List<Long> after(long topicId, List<Long> offsets) {
        return IntStream.range(0, offsets.size())
                .mapToObj(partition -> Math.max(
                        offsets.get(partition), ends.getOrDefault(GroupId.ofPartition(topicId, partition), 0L)))
                .toList();
    }
}
