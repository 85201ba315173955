package io.holdfast.cli;

import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import java.util.Optional;

/** Kafka's setting for tiered storage, which has no effect in a cluster without a tier, or without a local limit. */
public final class RemoteStorage {
    private RemoteStorage() {}

    public static Optional<String> note(Topic topic) {
        return note(topic.name(), topic.config());
    }

    /** Empty unless the topic has the setting. */
    public static Optional<String> note(String topic, TopicConfig config) {
        return Optional.of(
                        "topic " + topic + " has remote.storage.enable, but all its records stay on the nodes' disks")
                .filter(text -> !config.hasLocalLimit())
                .filter(text -> Boolean.parseBoolean(config.kafkaSettings().get("remote.storage.enable")));
    }
}
