package io.holdfast.storage.log;

/**
 * Memory in which the logs of a node collect small frames and their index entries before they write them. A write to a file costs about the
 * same for one small frame as for ten. A log that gets no buffer writes at once. Thread-safe.
 */
public final class WriteBuffers {
    /** Every frame is written at once. */
    static final WriteBuffers NONE = new WriteBuffers(0);

    final BufferPool frames;
    final BufferPool indexEntries;

    /** @param segmentsMax most segments that have buffers at the same time; each needs 18 KiB outside the heap */
    public WriteBuffers(int segmentsMax) {
        frames = new BufferPool(16 << 10, segmentsMax);
        indexEntries = new BufferPool(2 << 10, segmentsMax);
    }
}
