package io.holdfast.node.thinclient;

import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RackRedirect;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeletedRecords;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads partitions of one topic for a {@link DeliveringCall}, in its steps. It prefers the replicas of this node. */
abstract class DeliveredTopic implements LogFollower.ResponseSource {
    private static final int READ_BYTES = 512 << 10;
    private static final int CHECK_TICKS = 5;

    private final DeliveringCall<?> call;
    private final TopicPartition any;
    private final List<Need> needs;
    private final Map<Integer, Long> next = new HashMap<>();
    /** The next offsets of the partitions whose replicas were left behind at the last check. */
    private Map<Integer, Long> leftBehind = Map.of();

    private long ticks;

    /** @param any partition of the topic */
    DeliveredTopic(DeliveringCall<?> call, TopicPartition any) {
        this.call = call;
        this.any = any;
        this.needs = List.of(Need.topic(Action.ACTION_CONSUME, any.getTopic()));
    }

    /** Sets where a read ends. */
    abstract void limit(ReadRequest.Builder read);

    abstract void report(DeletedRecords deleted);

    final TopicPartition partition(int partition) {
        return any.toBuilder().setPartition(partition).build();
    }

    /** @throws Refusal if the client waits for a replica of this node, and another node has a better one */
    final void tick() {
        if (++ticks % CHECK_TICKS != 0) {
            return;
        }
        Map<Integer, Long> before = leftBehind;
        leftBehind = call.isReady()
                ? Map.copyOf(Maps.filterKeys(next, p -> call.isLeftBehind(GroupId.ofPartition(any.getTopicId(), p))))
                : Map.of();
        if (!Collections.disjoint(before.entrySet(), leftBehind.entrySet())) {
            throw RackRedirect.leftBehind();
        }
    }

    /** Ends the reads for good. */
    final void stop() {
        call.follower.remove(this);
    }

    @Override
    public final Map<Integer, Long> next() {
        return next;
    }

    @Override
    public final RequestContext nextRequest() {
        return call.context.withDeadline(RequestContext.DEADLINE_DEFAULT);
    }

    @Override
    public final CompletableFuture<ReadResponse> read(RequestContext context, int partition, long offset) {
        // The node reads on its own behalf, and a permitted prefix can match the private queue of another user.
        call.shared
                .node()
                .access()
                .checkFound(context, "Read", needs, any.getTopic(), "consume all topics with this prefix");
        ReadRequest.Builder read = ReadRequest.newBuilder()
                .setPartition(partition(partition))
                .setStart(Start.newBuilder().setOffset(offset))
                .setBytesMax(READ_BYTES);
        limit(read);
        ReadRequest request = read.build();
        return context.withMemory(READ_BYTES, grant -> call.shared.reads().follow(request, grant));
    }

    @Override
    public final CompletableFuture<Long> earliest(int partition) {
        return call.shared.reads().earliest(partition(partition));
    }

    @Override
    public final CompletableFuture<Void> readable(int partition, long offset) {
        return call.shared.ends().readable(partition(partition), offset);
    }

    @Override
    public final void sendDeleted(int partition, long fromOffset, long untilOffset) {
        report(DeletedRecords.newBuilder()
                .setPartition(partition)
                .setFromOffset(fromOffset)
                .setUntilOffset(untilOffset)
                .build());
    }
}
