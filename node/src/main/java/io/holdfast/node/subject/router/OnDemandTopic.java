package io.holdfast.node.subject.router;

import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.TopicConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A topic that its first use creates. Any thread; no method blocks. */
public final class OnDemandTopic {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeContext node;
    private final String name;
    private final TopicConfig config;
    private final int partitions;
    private final SharedCall<TopicRow> creations = new SharedCall<>(() -> GrpcFutures.outsideRequest(this::create));
    private volatile long ensuredId;

    /** For MQTT's messages. */
    public OnDemandTopic(NodeContext node, String name, TopicConfig config) {
        this(node, name, config, node.config().sessionMessagePartitions());
    }

    public OnDemandTopic(NodeContext node, String name, TopicConfig config, int partitions) {
        this.node = node;
        this.name = name;
        this.config = config;
        this.partitions = partitions;
    }

    /** Null if this node does not know the topic. */
    public @Nullable TopicRow find() {
        return node.state().image().topic(name);
    }

    /** Completes when the topic exists, and no node routes messages without knowing it. */
    public CompletableFuture<TopicRow> ensure() {
        TopicRow known = find();
        return known == null || known.getTopicId() != ensuredId
                ? creations.ask()
                : CompletableFuture.completedFuture(known);
    }

    private CompletableFuture<TopicRow> create() {
        return node.metadata()
                .getOrCreateTopic(name, this::plan, TIMEOUT)
                .thenCompose(topic -> node.metadata().current(TIMEOUT).thenApply(image -> {
                    node.state().publish(image);
                    ensuredId = topic.getTopicId();
                    return node.state().topic(name);
                }));
    }

    private CreateTopicCommand plan(MetadataImage image) {
        return TopicPlan.planOwn(image, node.metadata().voters(), node.state(), name, partitions, 0, partitions)
                .toBuilder()
                .setConfig(config)
                .build();
    }
}
