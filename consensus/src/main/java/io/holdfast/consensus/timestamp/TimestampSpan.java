package io.holdfast.consensus.timestamp;

/**
 * A range of offsets in which no record has a timestamp above {@code maxMs}. The record that had this timestamp may have been removed.
 *
 * @param until exclusive
 * @param bytes of its batches when they were indexed
 */
public record TimestampSpan(long from, long until, long bytes, long maxMs) {
    /** The part from this offset on. */
    public TimestampSpan startingAt(long offset) {
        return new TimestampSpan(Math.max(from, offset), until, bytes, maxMs);
    }

    TimestampSpan plus(TimestampSpan next) {
        return new TimestampSpan(from, next.until, bytes + next.bytes, Math.max(maxMs, next.maxMs));
    }
}
