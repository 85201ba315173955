package io.holdfast.protocols.kafka;

/** Identifies a partition by its topic's id and its number. */
public record PartitionRef(long topicId, int partition) {}
