package io.holdfast.node.consumer;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Forecast;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupNodeServiceGrpc;
import io.holdfast.internal.v1.MeasureLagRequest;
import io.holdfast.internal.v1.MeasureLagResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.concurrent.CompletableFuture;

/** Measures how far groups are behind, by asking the leaders of the partitions. Any thread. */
public final class GroupLag {
    private final ClusterState state;
    private final LocalShards local;
    private final Forwarder forwarder;

    public GroupLag(ClusterState state, Forwarder forwarder) {
        this(state, new LocalShards(state), forwarder);
    }

    GroupLag(ClusterState state, LocalShards local, Forwarder forwarder) {
        this.state = state;
        this.local = local;
        this.forwarder = forwarder;
    }

    /**
     * The state of a partition relative to a position.
     *
     * @param fresh whether the answer must include everything that was acknowledged before; otherwise it may be slightly out of date
     */
    public CompletableFuture<MeasureLagResponse> measure(
            RequestContext context, TopicPartition partition, Start position, boolean fresh) {
        return ask(
                context,
                partition,
                MeasureLagRequest.newBuilder().setPosition(position).setFresh(fresh && !context.acceptsAnyReplica()));
    }

    /** The start of the log after the trims that have read the positions of the groups before. */
    CompletableFuture<Long> startAfterTrims(RequestContext context, TopicPartition partition) {
        return ask(
                        context,
                        partition,
                        MeasureLagRequest.newBuilder()
                                .setPosition(Start.newBuilder().setOffset(0))
                                .setAfterTrims(true))
                .thenApply(MeasureLagResponse::getLogStartOffset);
    }

    private CompletableFuture<MeasureLagResponse> ask(
            RequestContext context, TopicPartition partition, MeasureLagRequest.Builder question) {
        GroupId group = state.group(partition);
        MeasureLagRequest request = question.setTopicId(group.topicId())
                .setPartition(group.partition())
                .build();
        return forwarder.read(
                context,
                group,
                () -> local.measure(request),
                node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).measureLag(request),
                MeasureLagResponse.getDefaultInstance());
    }

    /** Adds the values that only the partition's leader knows. Never fails. */
    CompletableFuture<ConsumerGroupPartition> complete(
            RequestContext context, ConsumerGroupPartition partition, Start start) {
        CompletableFuture<MeasureLagResponse> measured;
        try {
            measured = measure(context, partition.getPartition(), start, false);
        } catch (RuntimeException e) { // the topic was deleted meanwhile
            measured = CompletableFuture.failedFuture(e);
        }
        return measured.handle((facts, failure) -> failure != null
                ? partition.toBuilder().setError(Errors.item(failure)).build()
                : complete(partition, facts));
    }

    private static ConsumerGroupPartition complete(ConsumerGroupPartition partition, MeasureLagResponse facts) {
        long end = Math.max(facts.getOffset(), facts.getReadableEnd());
        ConsumerGroupPartition.Builder full = partition.toBuilder()
                .setLogStartOffset(facts.getLogStartOffset())
                .setEnd(end)
                .setLag(facts.getRecords())
                .setProducedPerSecond(facts.getProducedPerSecond());
        if (facts.hasAgeMs()) {
            full.setLagTime(Durations.fromMillis(facts.getAgeMs()));
        }
        Forecast.drain(
                        facts.getRecords(),
                        full.getLagTime(),
                        facts.getProducedPerSecond(),
                        partition.getConsumedPerSecond())
                .ifPresent(full::setDrain);
        return full.build();
    }
}
