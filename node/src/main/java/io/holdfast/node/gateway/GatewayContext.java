package io.holdfast.node.gateway;

import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.log.BatchWriter;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.Router;
import io.holdfast.protocols.kafka.GatewayGroups;
import io.holdfast.protocols.kafka.GatewayOffsets;
import io.holdfast.protocols.kafka.GatewayQueues;
import io.holdfast.protocols.kafka.GatewaySettings;
import io.holdfast.protocols.kafka.GatewayUsers;
import io.holdfast.protocols.kafka.LedPartitions;
import io.holdfast.protocols.kafka.MemberMemory;
import io.holdfast.protocols.mqtt.session.ClientSessions;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.rabbitmq.channel.BrokerSession;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * All that a gateway sees of its node. A call that takes a {@link RequestContext} checks the permissions, limits and names itself, and writes
 * the audit log. So a gateway only translates. Any thread.
 */
public final class GatewayContext {
    private final ContentMemory contentMemory;
    private final NodeContext node;
    private final GatewayOperations operations;
    private final Catalog catalog;
    private final LedPartitions partitions;
    private final GatewayGroups groups;
    private final GatewayOffsets offsets;
    private final GatewayQueues queues;
    private final GatewayProjects projects;
    private final GatewayUsers users;
    private final GatewaySettings settings;
    private final Router router;
    private final BrokerSession.Opener broker;
    private final ClientSessions sessions;
    private final BatchWriter batches;

    public GatewayContext(
            NodeContext node,
            GatewayOperations operations,
            ConsumerGroupServices consumerGroups,
            Router router,
            BrokerSession.Opener broker,
            ClientSessions sessions,
            BatchWriter batches) {
        this.node = node;
        this.contentMemory = new ContentMemory(node.memory().share(MemoryUse.UNCOMMITTED));
        this.operations = operations;
        this.catalog = new Catalog(node);
        this.partitions = new LedPartitions(node, operations);
        this.groups = new GatewayGroups(node.access(), catalog, consumerGroups);
        this.offsets = new GatewayOffsets(node, consumerGroups);
        this.queues = new GatewayQueues(node, operations);
        this.projects = new GatewayProjects(node);
        this.users = new GatewayUsers(node);
        this.settings = new GatewaySettings(node);
        this.router = router;
        this.broker = broker;
        this.sessions = sessions;
        this.batches = batches;
    }

    /** The calls of the API. */
    public GatewayOperations operations() {
        return operations;
    }

    /** The topics and nodes of the cluster. */
    public Catalog catalog() {
        return catalog;
    }

    /** The partitions that this node leads. */
    public LedPartitions partitions() {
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

    public MemberMemory memberMemory() {
        return new MemberMemory(node.memory().state());
    }

    /** The committed offsets of consumer groups. */
    public GatewayOffsets offsets() {
        return offsets;
    }

    public GatewayQueues queues() {
        return queues;
    }

    /** Topics and queue groups by their names in projects. */
    public GatewayProjects projects() {
        return projects;
    }

    /** Publishes to subjects, and subscribes to them. */
    public Router subjects() {
        return router;
    }

    /** Exchanges and declared queues. */
    public BrokerSession.Opener broker() {
        return broker;
    }

    /** Sessions that can outlive their connections. */
    public ClientSessions sessions() {
        return sessions;
    }

    public GatewayUsers users() {
        return users;
    }

    public GatewaySettings settings() {
        return settings;
    }

    /** One for all gateways of the node. */
    public ContentMemory contentMemory() {
        return contentMemory;
    }

    /** Converts one large request or response at a time. */
    public LargeMessageLimiter newConversions() {
        return new LargeMessageLimiter(
                config().limits().readBytesMax(),
                1,
                config().limits().nodeBytesInFlightMax(),
                node.memory().share(MemoryUse.REQUESTS),
                executor());
    }

    /** Registers the metrics of a gateway. Once for each name. */
    public GatewayMetrics newMetrics(String gateway) {
        return GatewayMetrics.of(node.metrics().registry(), gateway);
    }

    /** Of this node's program. */
    public String version() {
        return node.state()
                .image()
                .nodes()
                .getOrDefault(node.state().nodeId(), NodeRow.getDefaultInstance())
                .getVersion();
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
}
