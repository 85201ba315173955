package io.holdfast.protocols.kafka;

/** A partition by the id of its topic. */
public record Place(long topicId, int partition) {}
