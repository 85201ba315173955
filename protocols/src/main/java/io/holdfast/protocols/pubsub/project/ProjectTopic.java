package io.holdfast.protocols.pubsub.project;

import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicEntry;

/**
 * A Pub/Sub topic of a project, as it was at the time of the lookup.
 *
 * @param name of the topic in Holdfast
 * @param entry made up from the name if the topic has none
 */
public record ProjectTopic(String name, long topicId, long version, TopicConfig config, TopicEntry entry) {}
