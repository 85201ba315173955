package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import java.util.function.IntFunction;

/** A topic for one Kafka request of a caller who may read it, so that a request for many partitions is checked once. Any thread. */
public final class LedTopic {
    private final RequestContext context;
    private final TopicView topic;
    private final IntFunction<PartitionReplica> led;
    private final GatewayReads reads;

    LedTopic(RequestContext context, TopicView topic, IntFunction<PartitionReplica> led, GatewayReads reads) {
        this.context = context;
        this.topic = topic;
        this.led = led;
        this.reads = reads;
    }

    /** @throws Refusal if there is no such partition, or this node does not lead it */
    public LedPartition partition(int partition) {
        return new LedPartition(context, topic, led.apply(partition), reads);
    }
}
