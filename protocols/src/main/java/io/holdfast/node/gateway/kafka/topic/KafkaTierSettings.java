package io.holdfast.node.gateway.kafka.topic;

import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.LOCAL_BYTES;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.LOCAL_MS;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.REMOTE;
import static io.holdfast.node.gateway.kafka.topic.KafkaSetting.REMOTE_PAUSED;

import com.google.protobuf.util.Durations;
import io.holdfast.protocols.kafka.GatewaySettings;
import io.holdfast.v1.TopicConfig;
import java.util.Map;
import java.util.Set;

/**
 * Translates between the local limits of a topic and Kafka's settings for tiered storage. In a cluster without a tier these are only stored.
 * They take effect when a request sets one of them in a cluster with a tier, and never by a change of something else.
 */
final class KafkaTierSettings {
    static final Set<String> NAMES = Set.of(REMOTE, REMOTE_PAUSED, LOCAL_MS, LOCAL_BYTES);

    private KafkaTierSettings() {}

    static boolean hasLocalLimit(TopicConfig config) {
        return config.hasRetainLocalFor() || config.hasRetainLocalBytes();
    }

    static void addOfFields(TopicConfig config, Map<String, String> settings) {
        if (hasLocalLimit(config)) {
            settings.put(REMOTE, "true");
        }
        if (config.hasRetainLocalFor()) {
            settings.put(LOCAL_MS, Long.toString(Durations.toMillis(config.getRetainLocalFor())));
        }
        if (config.hasRetainLocalBytes()) {
            settings.put(LOCAL_BYTES, Long.toString(config.getRetainLocalBytes()));
        }
    }

    /** The values -1 and -2 both keep records on the disks until retention deletes them. */
    static TopicConfig withFields(TopicConfig before, Map<String, String> settings) {
        TopicConfig.Builder config = before.toBuilder().clearRetainLocalFor().clearRetainLocalBytes();
        if (Boolean.parseBoolean(settings.get(REMOTE)) && !Boolean.parseBoolean(settings.get(REMOTE_PAUSED))) {
            KafkaTopicSettings.limit(settings, LOCAL_MS, GatewaySettings.DURATION_MS_MAX)
                    .map(Durations::fromMillis)
                    .ifPresent(config::setRetainLocalFor);
            KafkaTopicSettings.limit(settings, LOCAL_BYTES, KafkaTopicSettings.BYTES_MAX)
                    .ifPresent(config::setRetainLocalBytes);
        }
        return config.build();
    }
}
