package io.holdfast.node.log;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.ReadMemory;
import java.nio.ByteBuffer;

/** Reads the batches of a local replica as clients of all protocols get them. Any thread; calls block only for the local disk. */
public final class BatchReader {
    private final ClusterState state;
    private final Limits limits;
    private final NodeMetrics metrics;

    public BatchReader(ClusterState state, Limits limits, NodeMetrics metrics) {
        this.state = state;
        this.limits = limits;
        this.metrics = metrics;
    }

    /**
     * Reads whole batches, at least one if there is one. The result's next offset is where the reader continues.
     *
     * @param until at most the end of the log for this reader ({@link Isolation#end})
     * @param memory may contain the bytes of the result
     */
    public LogSlice read(PartitionReplica replica, long offset, long until, int bytesMax, ReadMemory memory) {
        LogSlice slice = replica.log().read(offset, until, Math.min(Reads.bytesMax(limits), bytesMax), memory);
        int epoch = LeaderEpochs.of(
                state.image().topicIncludingDeleted(replica.group().group().topicId()));
        if (epoch != LeaderEpochs.NONE) {
            ByteBuffer batch = slice.bytes().duplicate();
            for (BatchEntry entry : slice.batches()) {
                RecordBatch.stampEpoch(batch, epoch);
                batch.position(batch.position() + entry.batchBytes());
            }
        }
        metrics.read(replica.group().group().topicId(), slice.bytes().remaining());
        return new LogSlice(slice.batches(), slice.bytes(), Math.max(offset, Math.min(until, slice.nextOffset())));
    }
}
