package io.holdfast.storage.log;

import java.util.concurrent.Executor;

/**
 * Settings of a log.
 *
 * @param segmentBytesMax a segment that has reached this size accepts no more frames
 * @param buffers for frames that the Raft log keeps until a checkpoint is durable, and for index entries
 * @param writeBack flushes such frames before the checkpoint, so that it has little to flush
 */
public record LogSettings(long segmentBytesMax, WriteBuffers buffers, Executor writeBack) {
    /** Settings for the logs of a node, which share one {@link WriteBack}. */
    public LogSettings(long segmentBytesMax, WriteBuffers buffers) {
        this(segmentBytesMax, buffers, new WriteBack());
    }

    /** Settings of a log that writes everything at once. */
    public LogSettings(long segmentBytesMax) {
        this(segmentBytesMax, WriteBuffers.NONE);
    }

    public LogSettings {
        if (segmentBytesMax < 1) {
            throw new IllegalArgumentException("segmentBytesMax must be positive, not " + segmentBytesMax);
        }
    }
}
