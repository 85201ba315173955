package io.holdfast.node.gateway.kafka.wire;

import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.record.KeyHash;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * Kafka's ids of topics, which have 128 bits: a hash of the cluster's id, then the topic's id. An id is never used again, so that clients notice
 * when a topic was deleted and created again. Any thread.
 */
public final class KafkaTopicIds {
    private final Catalog catalog;

    public KafkaTopicIds(Catalog catalog) {
        this.catalog = catalog;
    }

    public Uuid of(TopicView topic) {
        return of(topic.id());
    }

    public Uuid of(long topicId) {
        return new Uuid(cluster(), topicId);
    }

    private long cluster() {
        return KeyHash.of(catalog.clusterId().getBytes(StandardCharsets.UTF_8))
                | 1; // Kafka reserves ids whose first half is 0
    }

    /** The topic's id in this cluster. For an id of another cluster it is 0, which no topic has. */
    public long topicId(Uuid id) {
        return id.getMostSignificantBits() == cluster() ? id.getLeastSignificantBits() : 0;
    }
}
