package io.holdfast.node.admin;

import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Adds the services for topics, routes and the cluster. */
public final class AdminServices implements AutoCloseable {
    private final EngineWatch engine;

    public AdminServices(
            NodeContext node,
            LogServices log,
            ApiCalls api,
            MetadataReplica metadata,
            NodeChannels channels,
            DiskFacts disk,
            Function<String, CompletableFuture<?>> afterDeletion) {
        engine = new EngineWatch(node, disk);
        node.api().add(new TopicOperations(node, log, api, afterDeletion).service());
        node.api().add(new RouteOperations(node).service());
        node.api().add(new ClusterOperations(node, metadata, channels, disk, engine, log.holders()).service());
    }

    @Override
    public void close() {
        engine.close();
    }
}
