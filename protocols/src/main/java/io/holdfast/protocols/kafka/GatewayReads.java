package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.log.BatchReader;
import io.holdfast.node.log.Isolation;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.protocols.kafka.FetchReadAhead.Position;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads batches for Kafka's fetches, from the local replica into the memory of their response. A read that needs more than the local disk,
 * such as one that meets damage, is a call of the API. Any thread.
 */
final class GatewayReads {
    /** Memory for records that were read ahead, for all consumers. */
    private static final int AHEAD_BYTES_MAX = 32 << 20;
    /** Smaller reads are too fast to gain from reading ahead. */
    private static final int LARGE_READ_BYTES = 256 << 10;

    private final GatewayOperations operations;
    private final BatchReader reader;
    private final ResponseBuffers buffers;
    private final FetchReadAhead ahead;

    /** One read of a caller who may read the topic. */
    record Read(
            RequestContext context,
            String topic,
            PartitionReplica replica,
            long offset,
            int bytesMax,
            Isolation isolation) {}

    GatewayReads(NodeContext node, GatewayOperations operations) {
        Limits limits = node.config().limits();
        int aheadMax = AHEAD_BYTES_MAX / Math.max(limits.readBytesMax(), limits.batchBytesMax());
        this.operations = operations;
        this.reader = new BatchReader(node.state(), limits, node.metrics());
        this.buffers = ResponseBuffers.ofNode(
                node.metrics().responseBufferBytes, node.memory().share(MemoryUse.READ_BUFFERS));
        this.ahead = new FetchReadAhead(aheadMax, buffers, node.executor(), node.timer());
    }

    /** See {@link ServedPartitions#withMemory}. */
    <T> CompletableFuture<T> withMemory(
            RequestContext context,
            long bytesMax,
            long waitNanos,
            Function<ResponseMemory, CompletableFuture<T>> reads) {
        return context.allowance()
                .read(
                        bytesMax,
                        waitNanos,
                        context.cancelled(),
                        grant -> fill(new ResponseMemory(buffers, grant, grant.bytes() >= bytesMax), reads))
                .exceptionallyCompose(failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OVERLOADED
                        ? fill(new ResponseMemory(buffers, MemoryGrant.upTo(0), false), reads)
                        : CompletableFuture.failedFuture(failure));
    }

    private static <T> CompletableFuture<T> fill(
            ResponseMemory memory, Function<ResponseMemory, CompletableFuture<T>> reads) {
        return CompletableFuture.completedFuture(memory) // so that an exception is one of the future
                .thenCompose(reads)
                .thenApply(result -> {
                    memory.finish();
                    return result;
                })
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        memory.close();
                    }
                });
    }

    /** Finds nothing if the next batch does not fit into the memory. */
    CompletableFuture<StoredBatches> read(Read read, ResponseMemory memory) {
        return readOrTakeAhead(read, memory)
                .thenApply(found -> {
                    memory.added(found.bytes().remaining());
                    return found;
                })
                .exceptionallyCompose(failure -> {
                    long needed = AcquireTerms.neededBytes(failure);
                    if (needed == 0) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    memory.leftOut(needed);
                    return CompletableFuture.completedFuture(new StoredBatches(ByteBuffer.allocate(0), read.offset));
                });
    }

    private CompletableFuture<StoredBatches> readOrTakeAhead(Read read, ResponseMemory memory) {
        PartitionReplica replica = read.replica;
        // Only the API's call applies the user's limits. Records before the start are deleted, even if they were read
        // ahead.
        if (!read.context.isCounted() || read.offset < replica.log().localStart()) {
            return call(read, memory);
        }
        GroupId group = replica.group().group();
        return ahead.takeOr(new Position(group, read.offset), read.bytesMax, memory, () -> readNow(read, memory))
                .thenApply(found -> {
                    long next = found.nextOffset();
                    if (found.bytes().remaining() >= LARGE_READ_BYTES && next < replica.stableOffset()) {
                        ahead.start(
                                new Position(group, next),
                                read.bytesMax,
                                into -> local(replica, next, read.bytesMax, Isolation.COMMITTED, into));
                    }
                    return found;
                });
    }

    private CompletableFuture<StoredBatches> readNow(Read read, ResponseMemory memory) {
        if (read.replica.damage() != null || read.offset > read.replica.highWatermark()) {
            return call(read, memory);
        }
        try {
            return CompletableFuture.completedFuture(
                    local(read.replica, read.offset, read.bytesMax, read.isolation, memory));
        } catch (Refusal e) { // the call retries, asks other replicas, or gives the same refusal
            return AcquireTerms.neededBytes(e) > 0 ? CompletableFuture.failedFuture(e) : call(read, memory);
        }
    }

    private StoredBatches local(
            PartitionReplica replica, long offset, int bytesMax, Isolation isolation, ResponseMemory memory) {
        LogSlice slice = reader.read(replica, offset, isolation.end(replica), bytesMax, memory);
        return new StoredBatches(slice.bytes(), slice.nextOffset());
    }

    private CompletableFuture<StoredBatches> call(Read read, ResponseMemory memory) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder()
                        .setTopic(read.topic)
                        .setPartition(read.replica.group().group().partition()))
                .setStart(Start.newBuilder().setOffset(read.offset))
                .setConsistency(consistency(read.offset <= read.replica.highWatermark()))
                .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                .setBytesMax(read.bytesMax)
                .setUncommitted(read.isolation == Isolation.UNCOMMITTED)
                .build();
        return operations
                .call(
                        read.context.withAllowance(MemoryGrant.upTo(memory.bytesLeft())),
                        LogServiceGrpc.getReadMethod(),
                        request)
                .thenApply(found -> {
                    ByteBuffer bytes = memory.take(found.getBatches().size());
                    found.getBatches().copyTo(bytes);
                    return new StoredBatches(bytes.flip(), found.getNextOffset());
                });
    }

    /** A former leader may not know what its successor has stored. It must not say that an offset beyond its end does not exist. */
    private static ReadConsistency consistency(boolean isKnown) {
        return isKnown
                ? ReadConsistency.newBuilder().setAny(true).build()
                : ReadConsistency.newBuilder().setLeader(true).build();
    }
}
