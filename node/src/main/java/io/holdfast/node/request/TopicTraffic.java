package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** What this node has appended to each topic, and read from it. Any thread. */
public final class TopicTraffic {
    /** Further topics share one set of counts. */
    public static final int TOPICS_MAX = 1_000;

    private final Map<Long, Counts> byId = new ConcurrentHashMap<>();
    private final Counts others = new Counts();

    /** Since the start of the node. */
    public record Counts(LongAdder appendedRecords, LongAdder appendedBytes, LongAdder readBytes) {
        Counts() {
            this(new LongAdder(), new LongAdder(), new LongAdder());
        }
    }

    Counts of(long topicId) {
        Counts known = byId.get(topicId);
        if (known != null) {
            return known;
        }
        return byId.size() < TOPICS_MAX ? byId.computeIfAbsent(topicId, id -> new Counts()) : others;
    }

    /** The further topics have an empty name. It forgets deleted topics. */
    public Map<String, Counts> byName(MetadataImage image) {
        Map<String, Counts> named = new TreeMap<>(Map.of("", others));
        byId.forEach((id, counts) -> {
            TopicRow topic = image.topic(id);
            if (topic != null) {
                named.put(topic.getName(), counts);
            } else if (id < image.nextTopicId()) {
                byId.remove(id);
            }
        });
        return named;
    }
}
