package io.holdfast.storage.log;

/**
 * Settings of a log.
 *
 * @param segmentBytesMax a segment that has reached this size accepts no more frames
 * @param buffers for frames that the Raft log keeps until a checkpoint is durable, and for index entries
 */
public record LogSettings(long segmentBytesMax, WriteBuffers buffers) {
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
