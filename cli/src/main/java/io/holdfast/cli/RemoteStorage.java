package io.holdfast.cli;

import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import java.util.Optional;

/** Kafka's tiered storage, whose setting a topic accepts without an effect. */
public final class RemoteStorage {
    private RemoteStorage() {}

    public static Optional<String> note(Topic topic) {
        return note(topic.name(), topic.config());
    }

    /** Empty unless the topic has the setting. */
    public static Optional<String> note(String topic, TopicConfig config) {
        return Optional.of(
                        "topic " + topic + " has remote.storage.enable, but all its records stay on the nodes' disks")
                .filter(text -> Boolean.parseBoolean(config.kafkaSettings().get("remote.storage.enable")));
    }
}
