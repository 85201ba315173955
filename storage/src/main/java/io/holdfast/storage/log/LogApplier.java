package io.holdfast.storage.log;

import java.io.IOException;
import java.util.List;

/**
 * The part of a log that the apply thread uses. It decides which records exist. {@link PartitionLog}
 * documents the operations. Only for the apply thread, or for a thread that excludes it.
 */
final class LogApplier {
    private final SegmentList segments;
    private final PendingFrames pending;
    private final LogOffsets offsets;
    private final WriteBuffers buffers;

    LogApplier(SegmentList segments, PendingFrames pending, LogOffsets offsets, WriteBuffers buffers) {
        this.segments = segments;
        this.pending = pending;
        this.offsets = offsets;
        this.buffers = buffers;
    }

    void apply(FrameId id, long appendMs, List<AcceptedBatch> accepted) throws IOException {
        PendingFrame frame = pending.get(id);
        if (frame == null) {
            throw new DamagedLogException(
                    "partition " + segments.identity() + " has no frame of entry " + id + ", which it should apply");
        }
        long offset = offsets.next();
        for (AcceptedBatch batch : accepted) {
            offset += batch.gapBefore();
            frame.segment()
                    .addEntry(
                            new BatchEntry(
                                    offset,
                                    batch.recordCount(),
                                    batch.skippedRecords(),
                                    frame.payloadPosition() + batch.positionInPayload(),
                                    batch.batchBytes(),
                                    batch.crc(),
                                    id.index(),
                                    id.term(),
                                    appendMs + batch.laterMs(),
                                    frame.length() - batch.positionInPayload() - batch.batchBytes()),
                            buffers);
            offset += batch.recordCount();
        }
        frame.segment().applied(frame.end());
        pending.applied(frame);
        offsets.advanceTo(offset);
    }

    void begin(long offset) {
        if (offsets.next() == 0) {
            offsets.startAt(offset);
            offsets.advanceTo(offset);
        }
    }

    void skip(long from, long to) {
        if (offsets.next() == from && to > from) {
            offsets.advanceTo(to);
        }
    }

    void trim(long beforeOffset) {
        long start = Math.min(Math.max(offsets.start(), beforeOffset), offsets.next());
        offsets.startAt(start);
        segments.trim(start);
    }

    void remove(List<OffsetRange> ranges) throws IOException {
        List<Segment> all = segments.current();
        long end = offsets.next();
        for (int i = all.size() - 1; i >= 0; i--) {
            Segment segment = all.get(i);
            if (segment.baseOffset() >= 0) {
                List<OffsetRange> here = OffsetRanges.within(ranges, segment.baseOffset(), end);
                if (!here.isEmpty()) {
                    segment.remove(OffsetRanges.within(here, segment.baseOffset(), segment.nextOffset()));
                }
                end = segment.baseOffset();
            }
        }
    }
}
