package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.Fingerprint;
import io.holdfast.cli.mirror.MirrorSource.Chunk;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.RestoredBatch;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.WallClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides whether what a source sends continues the records of a mirror's partition. Not thread-safe. */
final class SourceCheck {
    static final String COPY_AGAIN = "To copy the topic again, delete it on the target";

    /** A recovery or a forced promotion leaves out more. */
    private static final long LOSS_GAP_MIN = 500_000_000;

    /** No reader keeps up with a shorter time. */
    private static final long TOMBSTONES_MS_MIN = 60_000;

    private final MirroredTopic.Partition source;
    private final @Nullable Duration keepTombstones;
    private final boolean deletesInside;

    /** The last record of the target, until the source has shown it. */
    private @Nullable Fingerprint unverified;

    /** The tombstones that the target needs were written or took effect after this time. */
    private long safeMs;

    /** @param last null if the target has no record from the start of the source on */
    SourceCheck(
            MirroredTopic.Partition source,
            @Nullable Duration keepTombstones,
            boolean deletesInside,
            @Nullable Fingerprint last) {
        this.source = source;
        this.keepTombstones = keepTombstones;
        this.deletesInside = deletesInside;
        unverified = last;
        safeMs = last == null ? WallClock.millis() : last.appendMs();
    }

    /** Whether the topic deletes records other than its oldest ones. */
    static boolean deletesInside(MirroredTopic topic) {
        return topic.keepTombstones() != null || topic.status().topic().config().stream() != null;
    }

    boolean isVerified() {
        return unverified == null;
    }

    long readFrom(long next) {
        return unverified == null ? next : unverified.offset();
    }

    void completeAt(long timeMs) {
        safeMs = Math.max(safeMs, timeMs);
    }

    /**
     * @param next the first offset that the mirror lacks
     * @return null if the chunk fits; empty if the source must be verified again; otherwise why the partition stops
     */
    @Nullable
    String refusal(Chunk chunk, long next) {
        if (unverified != null && chunk.next() > unverified.offset()) {
            long offset = unverified.offset();
            Fingerprint found = Fingerprint.in(chunk.batches(), offset);
            boolean mayBeDeleted = deletesInside && source.offsetsFrom(offset) > source.offsetsFrom(offset + 1);
            if (found == null ? !mayBeDeleted : !found.content().equals(unverified.content())) {
                return "the source has " + (found == null ? "no" : "another") + " record at offset " + offset
                        + ", so it has lost records that the mirror has. " + COPY_AGAIN;
            }
            unverified = null;
        }
        if (chunk.next() > source.highWatermark()
                && chunk.next() - Math.max(next, source.highWatermark()) > LOSS_GAP_MIN) {
            return "";
        }
        return keepTombstones != null
                        && hasOldGap(
                                chunk,
                                next,
                                WallClock.millis() - Math.max(TOMBSTONES_MS_MIN, keepTombstones.toMillis()))
                ? "the mirror is further behind than the source keeps tombstones, so it could keep deleted keys. "
                        + COPY_AGAIN
                : null;
    }

    private boolean hasOldGap(Chunk chunk, long next, long oldMs) {
        long end = next;
        for (RestoredBatch one : chunk.batches()) {
            RecordBatch batch = new RecordBatch(one.bytes());
            if (one.endOffset() > end
                    && safeMs < oldMs
                    && (one.firstOffset() > end || batch.recordCount() < batch.offsetCount())) {
                return true;
            }
            end = Math.max(end, one.endOffset());
            completeAt(one.appendTimeMs());
        }
        return chunk.next() > end && safeMs < oldMs;
    }
}
