package io.holdfast.protocols.rocketmq;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds and creates topics by the names that clients use. Any thread. */
record RocketMqTopics(GatewayContext gateway) {
    /** A producer takes its route for a topic that has none. */
    static final String TEMPLATE = "TBW102";

    /** The most that a send can ask for. */
    static final int TEMPLATE_QUEUES = 8;

    static final int QUEUES = 4;

    private static final long RETAIN_HOURS = 72;

    /** Leaves room for the properties of the largest body. */
    private static final int RECORD_BYTES_MAX = SendRequest.BODY_BYTES_MAX + (128 << 10);

    static TopicConfig config(int partitions) {
        return TopicConfig.newBuilder()
                .setPartitions(partitions)
                .setRetainFor(
                        com.google.protobuf.Duration.newBuilder().setSeconds(TimeUnit.HOURS.toSeconds(RETAIN_HOURS)))
                .setMaxMessageBytes(RECORD_BYTES_MAX)
                .build();
    }

    /** Whether the name has a route, but no topic. */
    static boolean isReserved(String name) {
        return name.equals(TEMPLATE) || name.equals(RocketMqNames.CLUSTER) || name.equals(ReplyRouter.TOPIC);
    }

    /** By the current metadata. Fails if the topic does not exist. */
    CompletableFuture<TopicView> get(RequestContext context, String name) {
        return gateway.catalog().refreshed().thenApply(ok -> {
            TopicView topic = gateway.catalog().topic(context, RocketMqNames.topic(name));
            if (topic == null) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "create the topic " + name + ": it does not exist");
            }
            return topic;
        });
    }

    /** The same, but creates a missing topic. */
    CompletableFuture<TopicView> ensure(RequestContext context, String name, int queues) {
        if (isReserved(name)) {
            throw new RocketMqError(Response.NO_PERMISSION, "use another topic: " + name + " is reserved");
        }
        String stored = RocketMqNames.topic(name);
        TopicConfig config = config(RocketMqNames.isOfGroup(name) ? 1 : queues);
        return gateway.catalog()
                .refreshed()
                .thenComposeAsync(ok -> gateway.createIfAbsent(context, stored, config), gateway.executor())
                .thenCompose(ok -> get(context, name));
    }
}
