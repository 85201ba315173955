package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.session.OutboxTargets;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.DescribeProducerRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.StoredAt;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the MQTT outboxes that this node leads write to the logs of all nodes, in the node's own name. Any thread. */
final class OutboxDestinations implements OutboxTargets {
    /** The time of one attempt. A leader that is cut off may never answer. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final LogServices log;
    private final MessageHomes homes;

    OutboxDestinations(NodeContext node, LogServices log, MessageHomes homes) {
        this.node = node;
        this.log = log;
        this.homes = homes;
    }

    @Override
    public CompletableFuture<@Nullable TopicRow> home(SessionMessage message) {
        return refusing(() -> homes.home(message));
    }

    @Override
    public CompletableFuture<List<PublishResult>> append(PublishRequest batch) {
        return refusing(() -> log.publish(
                        node.ownRequest().withDeadline(ATTEMPT),
                        batch.toBuilder().setTopic(name(batch)).build())
                .thenCompose(response -> {
                    for (PublishResult result : response.getResultsList()) {
                        if (result.hasError()) { // the partition has taken the records one by one
                            throw Errors.refusal(result.getError()).withUnknownOutcome();
                        }
                    }
                    return homes.queued(GroupId.ofPartition(batch.getTopicId(), batch.getPartition()))
                            .thenApply(ok -> response.getResultsList());
                }));
    }

    @Override
    public CompletableFuture<Boolean> isStored(PublishRequest batch) {
        return refusing(() -> log.describeProducer(
                        node.ownRequest().withDeadline(ATTEMPT),
                        DescribeProducerRequest.newBuilder()
                                .setPartition(TopicPartition.newBuilder()
                                        .setTopic(name(batch))
                                        .setTopicId(batch.getTopicId())
                                        .setPartition(batch.getPartition()))
                                .setProducerId(batch.getSequence().getProducerId())
                                .build())
                .thenApply(producer -> producer.getKnown()
                        && producer.getEpoch() == batch.getSequence().getEpoch()));
    }

    /** @throws Refusal if the topic was deleted, or this node does not know it yet */
    private String name(PublishRequest batch) {
        TopicRow topic = node.state().image().topic(batch.getTopicId());
        return (topic == null ? node.state().topic("", batch.getTopicId()) : topic).getName();
    }

    @Override
    public CompletableFuture<Void> published(SessionMessage message, long topicId, PublishResult result) {
        TopicRow topic = topicId == 0 ? null : node.state().image().topic(topicId);
        return refusing(() -> homes.published(message, topic == null ? null : place(topic, result)));
    }

    private static StoredAt place(TopicRow topic, PublishResult result) {
        StoredAt.Builder at = StoredAt.newBuilder()
                .setTopic(topic.getName())
                .setPartition(result.getPartition())
                .setAppendTime(result.getAppendTime());
        return (result.hasOffset() ? at.setOffset(result.getOffset()) : at).build();
    }

    private static <T extends @Nullable Object> CompletableFuture<T> refusing(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get().exceptionallyCompose(failure -> CompletableFuture.failedFuture(Errors.refusal(failure)));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(Errors.refusal(e));
        }
    }
}
