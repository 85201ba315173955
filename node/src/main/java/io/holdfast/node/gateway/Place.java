package io.holdfast.node.gateway;

/** A partition by the id of its topic. */
public record Place(long topicId, int partition) {}
