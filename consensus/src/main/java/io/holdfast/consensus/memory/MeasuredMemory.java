package io.holdfast.consensus.memory;

/** A part of a share whose owner measures it from time to time, and does not count each change. Any thread. */
public final class MeasuredMemory {
    private final MemoryShare share;
    private long bytes;

    public MeasuredMemory(MemoryShare share) {
        this.share = share;
    }

    public synchronized void set(long measuredBytes) {
        if (measuredBytes > bytes) {
            share.take(measuredBytes - bytes);
        } else if (measuredBytes < bytes) {
            share.release(bytes - measuredBytes);
        }
        bytes = measuredBytes;
    }

    /** The size that it may have at this moment. Less than its present size if the share must give memory back. */
    public synchronized long bytesMax() {
        return Math.max(0, bytes + share.available() - share.excess());
    }
}
