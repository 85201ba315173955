package io.holdfast.node.gateway;

import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * All that a gateway sees of its node. A call that takes a {@link RequestContext} checks the permissions, limits and names itself, and writes
 * the audit log. So a gateway only translates. Any thread.
 */
public final class GatewayContext {
    private final NodeContext node;
    private final ConsumerGroupServices consumerGroups;
    private final GatewayOperations operations;
    private final Catalog catalog;
    private final LedPartitions partitions;

    public GatewayContext(NodeContext node, GatewayOperations operations, ConsumerGroupServices consumerGroups) {
        this.node = node;
        this.consumerGroups = consumerGroups;
        this.operations = operations;
        this.catalog = new Catalog(node);
        this.partitions = new LedPartitions(node);
    }

    /** The calls of the API. */
    public GatewayOperations operations() {
        return operations;
    }

    /** The topics, queue groups and nodes of the cluster. */
    public Catalog catalog() {
        return catalog;
    }

    /** The partitions that this node leads. */
    public LedPartitions partitions() {
        return partitions;
    }

    public NodeConfig config() {
        return node.config();
    }

    /** Runs requests; its tasks must not block. */
    public Executor executor() {
        return node.executor();
    }

    /** Has only one thread, so its tasks must pass their work to the executor. */
    public ScheduledExecutorService timer() {
        return node.timer();
    }

    /** Only for the exceptions in {@code ArchitectureTest}. */
    public NodeContext node() {
        return node;
    }

    /** Only for the exceptions in {@code ArchitectureTest}. */
    public ConsumerGroupServices consumerGroups() {
        return consumerGroups;
    }
}
