package io.holdfast.node.request;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The parts of a node that its features use. Each feature adds its services to {@code api}. Immutable.
 *
 * @param executor runs requests; its tasks must not block
 * @param streamReads reads the log for the streams of gRPC and HTTP. Thousands can be behind at once, and each step of every other request
 *     would wait for all of them in the queue of the executor
 * @param timer has only one thread, so its tasks must pass their work to an executor
 */
public record NodeContext(
        NodeConfig config,
        ClusterState state,
        MetadataClient metadata,
        AccessControl access,
        Headers headers,
        Forwarder forwarder,
        NodeMetrics metrics,
        ApiRegistry api,
        Executor executor,
        Executor streamReads,
        ScheduledExecutorService timer,
        MemoryBudget memory,
        ConnectionRegistry clients) {

    /** The context of a request that this node makes on its own behalf. */
    public RequestContext ownRequest() {
        return RequestContext.ofNode(state.nodeId());
    }
}
