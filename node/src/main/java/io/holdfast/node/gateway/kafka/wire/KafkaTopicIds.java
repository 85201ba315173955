package io.holdfast.node.gateway.kafka.wire;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.KeyHash;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's ids of topics, which have 128 bits: a hash of the cluster's id, then the topic's id. An id is never used again, so that clients notice
 * when a topic was deleted and created again. Any thread.
 */
public final class KafkaTopicIds {
    private final ClusterState state;

    public KafkaTopicIds(ClusterState state) {
        this.state = state;
    }

    public Uuid of(TopicRow topic) {
        return of(topic.getTopicId());
    }

    public Uuid of(long topicId) {
        return new Uuid(cluster(), topicId);
    }

    private long cluster() {
        return KeyHash.of(state.clusterId().getBytes(StandardCharsets.UTF_8))
                | 1; // Kafka reserves ids whose first half is 0
    }

    /** The topic with an id; null if there is none, or none any more. */
    @Nullable
    public TopicRow find(Uuid id) {
        return id.getMostSignificantBits() == cluster() ? state.image().topic(id.getLeastSignificantBits()) : null;
    }
}
