package io.holdfast.node.schema;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.router.OnDemandTopic;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reaches the registry's topic with the permissions of the node. Any thread; no method blocks. */
final class SchemaLog implements SchemaStore.Log {
    private final NodeContext node;
    private final ApiCalls api;
    private final OnDemandTopic topic;
    private final MetadataRefresh metadata;

    SchemaLog(NodeContext node, ApiCalls api) {
        this.node = node;
        this.api = api;
        this.metadata = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        this.topic = new OnDemandTopic(node, SchemaTopic.NAME, SchemaTopic.CONFIG, 1);
    }

    /** The partition for a change. Creates the topic if there is none. */
    CompletableFuture<GroupId> writable() {
        TopicRow known = topic.find();
        return (known == null ? topic.ensure() : CompletableFuture.completedFuture(known)).thenApply(row -> {
            if (!SchemaTopic.isRegistry(row)) {
                throw SchemaRefusals.notPermitted("move the records of topic '" + SchemaTopic.NAME
                        + "' elsewhere, and delete it: the schema registry needs its name");
            }
            TopicRole.check(row, TopicUse.APPEND_OWN);
            return MetadataImage.group(row, 0);
        });
    }

    @Override
    public @Nullable TopicRow topic() {
        return topic.find();
    }

    @Override
    public CompletableFuture<Void> refreshMetadata() {
        return metadata.refreshed();
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return api.call(node.ownRequest(), LogServiceGrpc.getReadMethod(), request)
                .exceptionally(failure -> {
                    throw Errors.ofRead(failure);
                });
    }

    @Override
    public CompletableFuture<PublishResponse> publish(PublishRequest request) {
        return api.call(node.ownRequest(), LogServiceGrpc.getPublishMethod(), request);
    }
}
