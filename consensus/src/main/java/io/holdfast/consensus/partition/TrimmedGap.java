package io.holdfast.consensus.partition;

import io.holdfast.internal.v1.PartitionCheckpoint;
import java.util.List;

/**
 * The offsets just before the start of a log that had no records when they were trimmed, such as those of an aborted transaction. A reader
 * that waits there has missed nothing, so it continues at the start.
 */
record TrimmedGap(long from, long until) {
    static final TrimmedGap NONE = new TrimmedGap(0, 0);

    static TrimmedGap of(PartitionCheckpoint checkpoint) {
        return checkpoint.getTrimmedGapCount() == 0
                ? NONE
                : new TrimmedGap(checkpoint.getTrimmedGap(0), checkpoint.getTrimmedGap(1));
    }

    /** The stored form. */
    List<Long> bounds() {
        return from == until ? List.of() : List.of(from, until);
    }

    /** After a trim whose last offsets, from {@code gapFrom} to before {@code start}, had no records. */
    TrimmedGap after(long gapFrom, long start) {
        if (gapFrom >= start || start <= until) {
            return this;
        }
        return new TrimmedGap(gapFrom <= until ? Math.min(from, gapFrom) : gapFrom, start);
    }

    /** Whether a reader at this offset has missed nothing in a log with this start. */
    boolean leadsTo(long start, long offset) {
        return from <= offset && offset < start && start <= until;
    }
}
