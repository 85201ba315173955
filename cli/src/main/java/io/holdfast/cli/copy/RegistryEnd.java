package io.holdfast.cli.copy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.SchemaTopic;

/** Where the topic of a cluster's schema registry ends. */
public record RegistryEnd(long topicId, long offset) {
    public static final RegistryEnd NONE = new RegistryEnd(0, 0);

    public static RegistryEnd of(HoldfastClient cluster) {
        try {
            Topic topic = cluster.topics().get(SchemaTopic.NAME);
            return SchemaCopy.isRegistry(topic) ? new RegistryEnd(topic.id(), 0).nowIn(cluster) : NONE;
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
            return NONE;
        }
    }

    public boolean covers(RegistryEnd other) {
        return other.offset == 0 || (topicId == other.topicId && offset >= other.offset);
    }

    public boolean isCurrentIn(HoldfastClient cluster) {
        return equals(topicId == 0 ? of(cluster) : nowIn(cluster));
    }

    private RegistryEnd nowIn(HoldfastClient cluster) {
        return new RegistryEnd(topicId, cluster.topics().offset(partition(), Position.latest()));
    }

    TopicPartition partition() {
        return new TopicPartition(SchemaTopic.NAME, 0, topicId);
    }
}
