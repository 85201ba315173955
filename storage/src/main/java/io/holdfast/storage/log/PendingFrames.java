package io.holdfast.storage.log;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The frames that are written but not yet applied, by Raft index. Thread-safe. */
final class PendingFrames {
    private final ConcurrentNavigableMap<Long, PendingFrame> byIndex = new ConcurrentSkipListMap<>();
    /** Raft index of the last applied frame. */
    private volatile long appliedIndex = -1;

    void add(PendingFrame frame) {
        byIndex.put(frame.id().index(), frame);
    }

    /** Null if there is no frame with this index and term. */
    @Nullable
    PendingFrame get(FrameId id) {
        PendingFrame frame = byIndex.get(id.index());
        return frame != null && frame.id().equals(id) ? frame : null;
    }

    /** Whether the frame is here, or was applied. A frame that is being applied counts in any case. */
    boolean wasWritten(FrameId id) {
        return get(id) != null || id.index() <= appliedIndex;
    }

    void applied(PendingFrame frame) {
        appliedIndex = frame.id().index();
        byIndex.remove(frame.id().index(), frame);
    }

    void removeFrom(long fromIndex) {
        byIndex.tailMap(fromIndex, true).clear();
    }

    /** Frames after this Raft index, in order. */
    List<FrameId> after(long index) {
        return byIndex.tailMap(index, false).values().stream()
                .map(PendingFrame::id)
                .toList();
    }

    /** The segments of these frames. */
    Set<Segment> segments() {
        Set<Segment> segments = new HashSet<>();
        byIndex.values().forEach(frame -> segments.add(frame.segment()));
        return segments;
    }
}
