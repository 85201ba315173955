package io.holdfast.consensus.partition;

/**
 * The two ends of a replica's log, each with the readers that wait at it. The apply thread moves them; any thread may read them. A thread
 * that reads the stable offset first never finds it above the high watermark, unless the log is replaced in between.
 *
 * @param applied the high watermark
 * @param stable the first offset of the oldest open transaction, or the high watermark
 */
record LogEnds(HighWatermark applied, HighWatermark stable, CommitDemand demand) {
    LogEnds() {
        this(new HighWatermark(), new HighWatermark(), new CommitDemand());
    }

    void advance(long highWatermark, long stableOffset) {
        applied.advance(highWatermark);
        stable.advance(stableOffset);
    }

    /** Sets the ends of a log that was loaded or copied. They may also decrease. */
    void set(long highWatermark, long stableOffset) {
        applied.set(highWatermark);
        stable.set(stableOffset);
    }

    void wakeAll() {
        applied.wakeAll();
        stable.wakeAll();
    }

    boolean awaitsCommits() {
        if (applied.hasWaiters() || stable.hasWaiters()) {
            demand.renew();
        }
        return demand.exists();
    }

    int waiters() {
        return applied.waiters() + stable.waiters();
    }
}
