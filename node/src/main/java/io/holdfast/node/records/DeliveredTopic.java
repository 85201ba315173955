package io.holdfast.node.records;

import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeletedRecords;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads partitions of one topic for a {@link DeliveringCall}, in its steps. It prefers the replicas of this node. */
abstract class DeliveredTopic implements LogFollower.ResponseSource {
    private static final int READ_BYTES = 512 << 10;

    private final DeliveringCall<?> call;
    private final TopicPartition any;
    private final Map<Integer, Long> next = new HashMap<>();

    /** @param any partition of the topic */
    DeliveredTopic(DeliveringCall<?> call, TopicPartition any) {
        this.call = call;
        this.any = any;
    }

    /** Sets where a read ends. */
    abstract void limit(ReadRequest.Builder read);

    abstract void report(DeletedRecords deleted);

    final TopicPartition partition(int partition) {
        return any.toBuilder().setPartition(partition).build();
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
