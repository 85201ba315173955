package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads payloads of Raft entries for followers that do not have them, and compares them with their checksums. Thread-safe. */
final class PayloadReader {
    private final SegmentList segments;
    private final PendingFrames pending;

    PayloadReader(SegmentList segments, PendingFrames pending) {
        this.segments = segments;
        this.pending = pending;
    }

    /** See {@link PartitionLog#readPayload}. */
    ByteBuffer read(FrameId id) throws IOException {
        while (true) {
            List<Segment> current = segments.current();
            List<Segment> retired = segments.retired(); // must be read after the current segments
            try {
                ByteBuffer payload = find(id, current, retired);
                if (payload != null) {
                    return payload;
                }
                if (id.index() >= segments.payloadsFrom()) {
                    if (!wasTrimmed(id, current, retired)) {
                        throw new DamagedLogException("no frame of " + id + " in partition " + segments.identity());
                    }
                    segments.lacksPayload(id.index());
                }
            } catch (ClosedChannelException e) {
                if (current == segments.current() && retired == segments.retired()) {
                    throw e;
                }
                continue; // the segment was deleted during the read
            }
            throw new PayloadGoneException("partition " + segments.identity() + " has no frame of " + id
                    + " any more: its records were trimmed or compacted");
        }
    }

    /**
     * Whether segments were deleted, and the entry comes before all batches that remain. The first index of a segment does not tell that: it
     * can be that of an entry which was replaced by one in the segment before.
     */
    private boolean wasTrimmed(FrameId id, List<Segment> current, List<Segment> retired) throws IOException {
        boolean hasLaterBatches = false;
        for (List<Segment> some : List.of(current, retired)) {
            for (Segment segment : some) {
                if (segment.index().count() > 0) {
                    if (segment.index().get(0).raftIndex() <= id.index()) {
                        return false;
                    }
                    hasLaterBatches = true;
                }
            }
        }
        return hasLaterBatches && segments.payloadsFrom() > 0;
    }

    /** Null if no segment has the frame. */
    private @Nullable ByteBuffer find(FrameId id, List<Segment> current, List<Segment> retired) throws IOException {
        PendingFrame frame = pending.get(id);
        if (frame != null) {
            return read(frame.segment(), frame.payloadPosition() - FrameHeader.BYTES, id);
        }
        ByteBuffer payload = find(current, id);
        return payload == null ? find(retired, id) : payload;
    }

    /** Null if none of these segments has the frame. */
    private static @Nullable ByteBuffer find(List<Segment> segments, FrameId id) throws IOException {
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            if (segment.firstIndex() <= id.index() && id.index() > segment.rewrittenTo()) {
                long position = findFrame(segment, id);
                if (position >= 0) {
                    return read(segment, position, id);
                }
            }
        }
        return null;
    }

    /** Position of the frame's header, or -1. Searches from the nearest index entry before it. */
    private static long findFrame(Segment segment, FrameId id) throws IOException {
        long ordinal = segment.index().lastAtMost(BatchEntry::raftIndex, id.index() - 1);
        long position = ordinal < 0
                ? Segment.HEADER_BYTES
                : segment.index().get(ordinal).frameEnd();
        while (position < segment.size()) {
            FrameHeader header = segment.headerAt(position);
            if (header == null) {
                return -1;
            }
            if (header.id().equals(id)) {
                return position;
            }
            position += FrameHeader.BYTES + header.length();
        }
        return -1;
    }

    private static ByteBuffer read(Segment segment, long headerAt, FrameId id) throws IOException {
        FrameHeader header = segment.headerAt(headerAt);
        if (header == null || !header.id().equals(id)) {
            throw new DamagedLogException(segment + " at " + headerAt + " has no frame of " + id);
        }
        ByteBuffer payload = segment.read(headerAt + FrameHeader.BYTES, header.length());
        if (Checksums.crc32c(payload) != header.payloadCrc()) {
            throw new DamagedLogException(
                    segment + " at " + headerAt + ": frame of " + id + " does not match its checksum");
        }
        return payload;
    }
}
