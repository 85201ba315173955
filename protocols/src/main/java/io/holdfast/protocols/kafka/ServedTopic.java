package io.holdfast.protocols.kafka;

import java.util.function.IntFunction;

/** A topic for one Kafka request of a caller who may read it, so that a request for many partitions is checked once. Any thread. */
public final class ServedTopic {
    private final IntFunction<ServedPartition> partitions;

    ServedTopic(IntFunction<ServedPartition> partitions) {
        this.partitions = partitions;
    }

    /** @throws io.holdfast.consensus.Refusal if there is no such partition, or this node does not serve it */
    public ServedPartition partition(int partition) {
        return partitions.apply(partition);
    }
}
