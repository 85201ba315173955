package io.holdfast.storage.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Takes the checkpoints of a log, one after the other. Only {@link #describe} must exclude the apply thread. Files only grow, so a later
 * flush includes everything that was described.
 */
final class LogCheckpoints {
    private final SegmentList segments;
    private final LogOffsets offsets;
    private final FlushQueue flushes;
    /** The states that are known to be on disk. */
    private Set<SegmentState> flushed;
    /** The segments when the checkpoint was described, and their states. */
    private List<Segment> described = List.of();

    private List<SegmentState> states = List.of();
    /** The segments that had left the log by then. */
    private List<Segment> retired = List.of();

    LogCheckpoints(SegmentList segments, LogOffsets offsets, FlushQueue flushes, LogCheckpoint last) {
        this.segments = segments;
        this.offsets = offsets;
        this.flushes = flushes;
        this.flushed = new HashSet<>(last.segments());
    }

    LogCheckpoint describe() {
        described = segments.current();
        retired = segments.retired();
        states = described.stream().map(Segment::state).toList();
        return new LogCheckpoint(offsets.start(), offsets.next(), states);
    }

    void flush() throws IOException {
        flushes.checkUsable();
        List<Segment> changed = new ArrayList<>();
        for (int i = 0; i < states.size(); i++) {
            if (!flushed.contains(states.get(i))) {
                changed.add(described.get(i));
            }
        }
        if (!changed.isEmpty()) {
            flushes.flush(changed);
        }
        for (Segment segment : changed) {
            segment.forceIndex();
        }
        flushed = new HashSet<>(states);
    }

    void stored() throws IOException {
        segments.release(retired, described);
        for (Segment segment : retired) {
            flushes.forget(segment);
            segment.delete();
        }
        retired = List.of();
    }
}
