package io.holdfast.consensus.timestamp;

import java.util.List;

/** The timestamps of the records before the start of the local log. */
public interface OffloadedSpans {
    /** Some spans from an offset on, without gaps. */
    List<TimestampSpan> spans(long offset);

    /**
     * Smaller spans that together have all records of this one, or else the span itself.
     *
     * @throws io.holdfast.consensus.Refusal while an index is being downloaded
     */
    List<TimestampSpan> split(TimestampSpan span);
}
