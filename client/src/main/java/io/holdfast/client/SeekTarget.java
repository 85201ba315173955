package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * New position of a consumer group.
 *
 * @param partition null for all partitions of the topic
 * @param metadata text to store with the offset, as Kafka's clients do; at most 4,096 characters
 */
public record SeekTarget(String topic, @Nullable Integer partition, Position to, String metadata) {}
