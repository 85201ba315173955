package io.holdfast.protocols.kafka;

/** A partition by the id of its topic. */
public record PartitionRef(long topicId, int partition) {}
