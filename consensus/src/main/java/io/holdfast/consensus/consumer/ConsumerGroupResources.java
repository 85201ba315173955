package io.holdfast.consensus.consumer;

import io.holdfast.consensus.memory.StateMemory;
import java.util.concurrent.Executor;

/**
 * Resources that the consumer group shards of a node share.
 *
 * @param executor makes decisions
 * @param groupsMax in one shard. Its leader checks this before it proposes a new group, so replicas can have different limits
 */
public record ConsumerGroupResources(TopicSource topics, Executor executor, int groupsMax, StateMemory memory) {}
