package io.holdfast.node.gateway;

import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.Router;
import io.holdfast.v1.ConnectionServiceGrpc;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * All that a gateway sees of its node. A call that takes a {@link RequestContext} checks the permissions, limits and names itself, and writes
 * the audit log. So a gateway only translates. Any thread.
 */
public class GatewayContext {
    private final NodeContext node;
    private final GatewayOperations operations;
    private final Catalog catalog;
    private final Router router;
    private final ReconnectAnswers reconnectAnswers;
    private final Takeovers takeovers;

    public GatewayContext(NodeContext node, GatewayOperations operations, Router router) {
        this.node = node;
        this.operations = operations;
        this.catalog = new Catalog(node);
        this.router = router;
        this.reconnectAnswers = new ReconnectAnswers(node);
        this.takeovers = new Takeovers(node);
    }

    /** For a protocol that adds calls of its own. */
    protected GatewayContext(GatewayContext common) {
        this.node = common.node;
        this.operations = common.operations;
        this.catalog = common.catalog;
        this.router = common.router;
        this.reconnectAnswers = common.reconnectAnswers;
        this.takeovers = common.takeovers;
    }

    /** The calls of the API. */
    public GatewayOperations operations() {
        return operations;
    }

    /** The topics and nodes of the cluster. */
    public Catalog catalog() {
        return catalog;
    }

    /** Creates a topic at its first use. One that the caller can see needs no permission. */
    public CompletableFuture<Void> createIfAbsent(RequestContext context, String topic, TopicConfig config) {
        return catalog.find(context, topic) != null
                ? CompletableFuture.completedFuture(null)
                : operations.callUnless(
                        ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                        context,
                        TopicServiceGrpc.getCreateTopicMethod(),
                        CreateTopicRequest.newBuilder()
                                .setName(topic)
                                .setConfig(config)
                                .build());
    }

    /** Whether a group of the topic has a consumer at a node that answers. Also counts those that the caller may not see. */
    public CompletableFuture<Boolean> hasConsumers(TopicView topic) {
        ListConsumersRequest request = ListConsumersRequest.newBuilder()
                .setTopic(topic.name())
                .setPageSize(1)
                .build();
        return operations
                .call(node.ownRequest(), ConnectionServiceGrpc.getListConsumersMethod(), request)
                .thenApply(found -> found.getConsumersCount() > 0);
    }

    /** Publishes to subjects, and subscribes to them. */
    public Router subjects() {
        return router;
    }

    public ReconnectAnswers reconnectAnswers() {
        return reconnectAnswers;
    }

    public Takeovers takeovers() {
        return takeovers;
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

    /** Reads the log for streams, apart from requests. */
    public Executor streamReads() {
        return node.streamReads();
    }

    /** Has only one thread, so its tasks must pass their work to the executor. */
    public ScheduledExecutorService timer() {
        return node.timer();
    }
}
