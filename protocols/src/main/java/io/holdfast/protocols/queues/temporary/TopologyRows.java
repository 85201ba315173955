package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.request.NodeContext;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.v1.DeclaredQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The declarations of this process's temporary AMQP and STOMP queues, in the node's metadata. */
record TopologyRows(NodeContext node, Topology topology) implements QueueRows {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    boolean isOwn(DeclaredQueue queue) {
        return queue.getTemporary().getNodeId() == node.state().nodeId()
                && queue.getTemporary().getProcess() == node.state().processes().own();
    }

    @Override
    public @Nullable DeclaredQueue find(String namespace, String name) {
        DeclaredQueue queue = topology.queue(namespace, name);
        return queue != null && isOwn(queue) ? queue : null;
    }

    @Override
    public String takeDeclarer(DeclaredQueue queue) {
        return topology.takeDeclarer(queue);
    }

    @Override
    public long index() {
        return node.state().image().version();
    }

    @Override
    public CompletableFuture<Void> reach(long index) {
        return node.metadata().applied(index, PATIENCE).thenRunAsync(() -> {}, node.executor());
    }

    @Override
    public CompletableFuture<Void> delete(DeclaredQueue queue) {
        return topology.delete(queue).copy().completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }
}
