package io.holdfast.node.gateway;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.gateway.ReadAhead.Position;
import io.holdfast.node.log.Isolation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.concurrent.CompletableFuture;

/** A partition that this node leads, for one request of a caller who may read it. Any thread. */
public final class LedPartition {
    /** Smaller reads are too fast to gain from reading ahead. */
    private static final int LARGE_READ_BYTES = 256 << 10;

    private final RequestContext context;
    private final TopicView topic;
    private final int partition;
    private final PartitionReplica replica;
    private final GatewayOperations operations;
    private final ReadAhead ahead;

    LedPartition(
            RequestContext context,
            TopicView topic,
            int partition,
            PartitionReplica replica,
            GatewayOperations operations,
            ReadAhead ahead) {
        this.context = context;
        this.topic = topic;
        this.partition = partition;
        this.replica = replica;
        this.operations = operations;
        this.ahead = ahead;
    }

    public TopicView topic() {
        return topic;
    }

    /** The first offset that is not deleted. */
    public long startOffset() {
        return replica.log().startOffset();
    }

    /** The offset after the last record, including those of open transactions. */
    public long highWatermark() {
        return replica.highWatermark();
    }

    /** The first offset of an open transaction, or else the high watermark. */
    public long stableOffset() {
        return replica.stableOffset();
    }

    /**
     * The first offset that a reader cannot read yet.
     *
     * @param uncommitted whether the reader takes records of open transactions
     */
    public long end(boolean uncommitted) {
        return Isolation.of(uncommitted).end(replica);
    }

    /** The offset after the last record that exists below an offset. Aborted records do not exist. */
    public long recordsEnd(long before) {
        return replica.log().recordsEnd(before);
    }

    /**
     * Runs a task once when the record with this offset can be read. The task must not block.
     *
     * @param uncommitted whether the reader takes records of open transactions
     * @return ends the wait
     */
    public Runnable whenReadable(long offset, boolean uncommitted, Runnable wake) {
        return Isolation.of(uncommitted).whenReadable(replica, offset, wake);
    }

    /**
     * Reads stored batches without waiting. If the consumer is far behind, it reads committed records ahead.
     *
     * @param uncommitted whether the reader takes records of open transactions
     */
    public CompletableFuture<ReadResponse> read(long offset, int bytesMax, boolean uncommitted) {
        if (offset < startOffset()) { // deleted, even if it was read ahead
            return readNow(offset, bytesMax, uncommitted);
        }
        GroupId group = replica.group().group();
        return ahead.takeOr(new Position(group, offset), bytesMax, () -> readNow(offset, bytesMax, uncommitted))
                .thenApply(found -> {
                    long next = found.getNextOffset();
                    if (found.getBatches().size() >= LARGE_READ_BYTES && next < stableOffset()) {
                        ahead.start(new Position(group, next), bytesMax, () -> readNow(next, bytesMax, false));
                    }
                    return found;
                });
    }

    private CompletableFuture<ReadResponse> readNow(long offset, int bytesMax, boolean uncommitted) {
        return operations.call(
                context,
                LogServiceGrpc.getReadMethod(),
                ReadRequest.newBuilder()
                        .setPartition(TopicPartition.newBuilder()
                                .setTopic(topic.name())
                                .setPartition(partition))
                        .setStart(Start.newBuilder().setOffset(offset))
                        .setConsistency(consistency(offset <= highWatermark()))
                        .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                        .setBytesMax(bytesMax)
                        .setUncommitted(uncommitted)
                        .build());
    }

    /** A former leader may not know what its successor has stored. It must not say that an offset beyond its end does not exist. */
    private static ReadConsistency consistency(boolean isKnown) {
        return isKnown
                ? ReadConsistency.newBuilder().setAny(true).build()
                : ReadConsistency.newBuilder().setLeader(true).build();
    }
}
