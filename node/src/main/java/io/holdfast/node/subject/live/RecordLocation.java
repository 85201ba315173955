package io.holdfast.node.subject.live;

/** Where a topic has stored a record. */
public record RecordLocation(long topicId, int partition, long offset) {}
