package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.consumer.ForwardedGroups;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The partition that one request names. It need not exist. Any thread. */
public final class PulledPartition {
    private final GatewayContext gateway;
    private final ForwardedGroups groups;
    private final RequestContext context;
    private final boolean isByGroup;
    private final TopicPartition partition;
    private final boolean exists;

    PulledPartition(
            GatewayContext gateway,
            ForwardedGroups groups,
            RequestContext context,
            boolean isByGroup,
            String topic,
            int number) {
        this.gateway = gateway;
        this.groups = groups;
        this.context = context;
        this.isByGroup = isByGroup;
        if (number < 0) {
            throw Refusal.invalid("number partitions from 0");
        }
        TopicView view = gateway.catalog().topic(context, topic);
        this.exists = view != null && view.has(number);
        this.partition = TopicPartition.newBuilder()
                .setTopic(topic)
                .setTopicId(view == null ? 0 : view.id())
                .setPartition(number)
                .build();
    }

    /** As far as this node knew at the start of the request. */
    public boolean exists() {
        return exists;
    }

    /** Whether the caller has no permission on the topic, but on the group that owns it. */
    public boolean isByGroup() {
        return isByGroup;
    }

    public long topicId() {
        return partition.getTopicId();
    }

    TopicPartition name() {
        return partition.toBuilder().clearTopicId().build();
    }

    /**
     * @param reserving has the memory for the response
     * @param convert never runs on the calling thread
     */
    public <T> CompletableFuture<T> read(
            RequestContext reserving, ReadRequest.Builder request, Function<ReadResponse, T> convert) {
        return CompletableFuture.completedFuture(request.setPartition(partition).build())
                .thenComposeAsync(
                        read -> gateway.operations()
                                .call(reserving.as(context.caller()), LogServiceGrpc.getReadMethod(), read)
                                .thenApply(convert),
                        gateway.executor());
    }

    public CompletableFuture<Long> offset(Start.Builder at) {
        return CompletableFuture.completedFuture(List.of(partition))
                .thenComposeAsync(one -> gateway.operations().offsets(context, one, at), gateway.executor())
                .thenApply(offsets -> offsets.get(0));
    }

    /** See {@link ForwardedGroups#commitLater}. Has no effect unless the partition {@link #exists}. */
    public void commitLater(String group, long offset) {
        if (exists) {
            groups.commitLater(context, group, partition, offset);
        }
    }

    public CompletableFuture<Optional<Long>> committed(String group) {
        return groups.committed(context, group, partition);
    }
}
