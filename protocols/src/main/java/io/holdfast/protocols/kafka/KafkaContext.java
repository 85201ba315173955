package io.holdfast.protocols.kafka;

import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.log.BatchWriter;
import io.holdfast.node.request.NodeContext;

/** What Kafka's codec sees of its node: the calls of all gateways, and those that only Kafka needs. They check permissions too. Any thread. */
public final class KafkaContext extends GatewayContext {
    private final ServedPartitions partitions;
    private final BatchWriter batches;
    private final GatewayGroups groups;
    private final GatewayGenerations generations;
    private final MemberMemory memberMemory;
    private final GatewayOffsets offsets;
    private final GatewayQueues queues;
    private final GatewayUsers users;
    private final GatewaySettings settings;

    public KafkaContext(
            GatewayContext common, NodeContext node, ConsumerGroupServices consumerGroups, BatchWriter batches) {
        super(common);
        this.partitions = new ServedPartitions(node, operations());
        this.batches = batches;
        this.groups = new GatewayGroups(node.access(), catalog(), consumerGroups);
        this.generations = new GatewayGenerations(consumerGroups);
        this.memberMemory = new MemberMemory(node.memory().state());
        this.offsets = new GatewayOffsets(node, consumerGroups);
        this.queues = new GatewayQueues(node, operations());
        this.users = new GatewayUsers(node);
        this.settings = new GatewaySettings(node);
    }

    /** The partitions that this node leads. */
    public ServedPartitions partitions() {
        return partitions;
    }

    /** Appends batches to the partitions that this node leads. */
    public BatchWriter batches() {
        return batches;
    }

    /** The members of consumer groups. */
    public GatewayGroups groups() {
        return groups;
    }

    public GatewayGenerations generations() {
        return generations;
    }

    public MemberMemory memberMemory() {
        return memberMemory;
    }

    /** The committed offsets of consumer groups. */
    public GatewayOffsets offsets() {
        return offsets;
    }

    public GatewayQueues queues() {
        return queues;
    }

    public GatewayUsers users() {
        return users;
    }

    public GatewaySettings settings() {
        return settings;
    }
}
