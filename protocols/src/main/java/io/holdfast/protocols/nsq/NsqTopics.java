package io.holdfast.protocols.nsq;

import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.WallClock;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Creates the topics and channels of NSQ at their first use, and publishes. Except for {@link #stored}, names are Holdfast's. Any thread. */
record NsqTopics(GatewayContext gateway, NsqActivity activity) {
    private static final Pattern NAME = Pattern.compile("(?=.{1,64}$)[.a-zA-Z0-9_-]+(#ephemeral)?");
    private static final int BATCH_BYTES_MAX = 8 << 20;
    private static final int IN_FLIGHT_MAX = 100_000;
    private static final int EPHEMERAL_MESSAGES_MAX = 10_000;
    private static final long EPHEMERAL_BYTES_MAX = 64 << 20;

    /** @param errorCode for an invalid name */
    static String stored(String name, String errorCode) {
        if (!NAME.matcher(name).matches()) {
            throw new NsqError(errorCode, "a name has 1 to 64 of the characters a-z A-Z 0-9 . _ -");
        }
        return DeclaredNames.topic(DeclaredNames.ROOT, name);
    }

    /** Empty if a client of NSQ cannot name it. */
    static Optional<String> shown(String stored) {
        return Optional.of(DeclaredNames.queue(stored).name())
                .filter(name -> NAME.matcher(name).matches()
                        && DeclaredNames.topic(DeclaredNames.ROOT, name).equals(stored));
    }

    private static boolean isEphemeral(String stored) {
        return DeclaredNames.queue(stored).name().endsWith("#ephemeral");
    }

    CompletableFuture<Void> createTopic(RequestContext context, String topic) {

        TopicConfig.Builder config = TopicConfig.newBuilder()
                .setPartitions(1)
                .setSettled(SettledRetention.SETTLED_RETENTION_INTEREST)
                .setMaxMessageBytes(BATCH_BYTES_MAX);
        if (isEphemeral(topic)) {
            config.setEphemeral(true).setRetainBytes(EPHEMERAL_BYTES_MAX);
        }
        return gateway.createIfAbsent(context, topic, config.build());
    }

    /** The first channel gets the backlog, and so do all that are created at the same time. Later ones start at the end. */
    CompletableFuture<Void> createChannel(RequestContext context, String topic, String channel) {
        Catalog catalog = gateway.catalog();
        if (catalog.findGroup(context, topic, channel) != null) {
            return CompletableFuture.completedFuture(null);
        }
        return catalog.refreshed()
                .thenCompose(ok -> createTopic(context, topic))
                .thenCompose(ok -> {
                    QueueConfig.Builder config =
                            QueueConfig.newBuilder().setUnlimitedFailures(true).setInFlightMax(IN_FLIGHT_MAX);
                    if (catalog.hasGroups(topic)) {
                        config.setStart(Start.newBuilder().setLatest(true));
                    }
                    if (isEphemeral(channel)) {
                        config.setEphemeral(true).setBacklogMax(EPHEMERAL_MESSAGES_MAX);
                    }
                    return gateway.operations()
                            .callUnless(
                                    ErrorReason.ERROR_REASON_GROUP_EXISTS,
                                    context,
                                    QueueGroupServiceGrpc.getCreateQueueGroupMethod(),
                                    CreateQueueGroupRequest.newBuilder()
                                            .setTopic(topic)
                                            .setName(channel)
                                            .setConfig(config)
                                            .build());
                });
    }

    /** 0 if there is no such channel. */
    long groupId(RequestContext context, String topic, String channel) {
        QueueGroup group = gateway.catalog().findGroup(context, topic, channel);
        return group == null ? 0 : group.getGroupId();
    }

    /** Stores the messages as one batch. */
    CompletableFuture<Void> publish(RequestContext context, String topic, List<ByteString> messages, long delayMs) {
        return createTopic(context, topic)
                .thenComposeAsync(
                        ok -> {
                            PublishRequest.Builder request =
                                    PublishRequest.newBuilder().setTopic(topic);
                            Record.Builder record = Record.newBuilder();
                            if (delayMs > 0) {
                                record.setDeliverAt(Headers.timestamp(WallClock.millis() + delayMs));
                            }
                            messages.forEach(body -> request.addRecords(record.setValue(body)));
                            return gateway.operations()
                                    .call(context, LogServiceGrpc.getPublishMethod(), request.build());
                        },
                        gateway.executor())
                .thenAccept(response -> response.getResultsList().forEach(result -> {
                    if (result.hasError()) {
                        throw Errors.refusal(result.getError());
                    }
                }))
                .thenRun(() -> countBytes(context, topic, messages));
    }

    private void countBytes(RequestContext context, String topic, List<ByteString> messages) {
        TopicView view = gateway.catalog().find(context, topic);
        if (view != null) {
            activity.add(
                    NsqActivity.Kind.PUBLISHED_BYTES,
                    view.id(),
                    messages.stream().mapToLong(ByteString::size).sum());
        }
    }
}
