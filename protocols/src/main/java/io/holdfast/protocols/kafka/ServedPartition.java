package io.holdfast.protocols.kafka;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.log.Isolation;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;

/** A partition that this node serves, for one Kafka request of a caller who may read it. Any thread. */
public final class ServedPartition {
    private final RequestContext context;
    private final TopicView topic;
    private final PartitionReplica replica;
    private final int preferredNode;
    private final GatewayReads reads;

    ServedPartition(
            RequestContext context, TopicView topic, PartitionReplica replica, int preferredNode, GatewayReads reads) {
        this.preferredNode = preferredNode;
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.reads = reads;
    }

    public TopicView topic() {
        return topic;
    }

    /** The node in the client's rack from which it should read this offset; 0 if it should stay. The leader answers an offset that is out of range. */
    public int preferredNode(long offset) {
        return preferredNode != 0 && offset >= startOffset() && offset <= highWatermark() ? preferredNode : 0;
    }

    /** The first offset that is not deleted. */
    public long startOffset() {
        return replica.log().firstOffset();
    }

    /** Whether the record is in the tier. */
    public boolean isOffloaded(long offset) {
        return replica.log().isOffloaded(offset);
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
     * Reads stored batches without waiting, also not for the tier: see {@link io.holdfast.consensus.Refusal#download}.
     * If the consumer is far behind, it reads committed records ahead. Every refusal is one of the future.
     *
     * @param uncommitted whether the reader takes records of open transactions
     * @param memory gets the batches. The caller must not use it until the read has ended
     */
    public CompletableFuture<StoredBatches> read(
            long offset, int bytesMax, boolean uncommitted, ResponseMemory memory) {
        return FutureFailures.caught(() -> reads.read(
                new GatewayReads.Read(context, topic.name(), replica, offset, bytesMax, Isolation.of(uncommitted)),
                memory));
    }
}
