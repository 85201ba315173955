package io.holdfast.node.message;

import io.holdfast.v1.QueueOrder;

/**
 * Binds a consumer to one partition of a queue group, whose leader admits it. A seek of that partition ends the consumer, because its client
 * must drop the messages that it has buffered.
 *
 * @param order what the consumer relies on. An unused group gets this order, and the consumer ends if the group gets another one
 * @param sortKey in an exclusive group, the partitions are divided among the consumers in the order of these keys, and then of their age
 */
public record PartitionTerms(int partition, QueueOrder order, String sortKey) {}
