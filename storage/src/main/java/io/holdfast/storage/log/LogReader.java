package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The part of a log that readers use. {@link PartitionLog} documents the operations. Thread-safe without locks: if a segment was deleted
 * during a read, the read starts again with the new list of segments.
 */
final class LogReader {
    private final SegmentList segments;
    private final LogOffsets offsets;

    LogReader(SegmentList segments, LogOffsets offsets) {
        this.segments = segments;
        this.offsets = offsets;
    }

    LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory)
            throws OffsetOutOfRangeException, IOException {
        long end = offsets.next();
        if (offset < offsets.start() || offset > end) {
            throw new OffsetOutOfRangeException(offset, offsets.start(), end);
        }
        long limit = Math.min(end, untilOffset);
        if (offset >= limit) {
            return LogSlice.empty(offset);
        }
        while (true) {
            List<Segment> all = segments.current();
            try {
                return read(all, offset, limit, bytesMax, memory);
            } catch (ClosedChannelException | DamagedLogException e) {
                if (offset < offsets.start()) { // the records were trimmed during the read
                    throw new OffsetOutOfRangeException(offset, offsets.start(), end);
                }
                if (all == segments.current()) { // otherwise the segments were rewritten during the read
                    throw e;
                }
            }
        }
    }

    private static LogSlice read(List<Segment> all, long offset, long limit, int bytesMax, ReadMemory memory)
            throws IOException {
        long at = offset;
        for (int i = holding(all, offset); i < all.size() && at < limit; i++) {
            Segment segment = all.get(i);
            LogSlice slice = BatchReads.read(segment, at, limit, bytesMax, segment.removed(), memory);
            if (!slice.batches().isEmpty()) {
                return slice;
            }
            at = Math.max(at, slice.nextOffset());
        }
        return LogSlice.empty(limit);
    }

    /** The last segment that starts at this offset or before it, or else the first segment. */
    private static int holding(List<Segment> all, long offset) {
        for (int i = all.size() - 1; i > 0; i--) {
            long base = all.get(i).baseOffset();
            if (base >= 0 && base <= offset) {
                return i;
            }
        }
        return 0;
    }

    /** A look-up in the indexes of segments. */
    private interface Question<T> {
        T of(List<Segment> all) throws IOException;
    }

    /** Repeats a look-up if a segment was deleted during it. */
    private <T> T ask(Question<T> question) throws IOException {
        while (true) {
            List<Segment> all = segments.current();
            try {
                return question.of(all);
            } catch (ClosedChannelException e) {
                if (all == segments.current()) {
                    throw e;
                }
            }
        }
    }

    long offsetAt(long timeMs) throws IOException {
        return ask(all -> offsetAt(all, timeMs));
    }

    private long offsetAt(List<Segment> all, long timeMs) throws IOException {
        long end = offsets.next();
        for (Segment segment : all) {
            long count = segment.index().count();
            if (count > 0 && segment.index().get(count - 1).appendMs() >= timeMs) {
                long before = segment.index().lastAtMost(BatchEntry::appendMs, timeMs - 1);
                long offset = segment.index().get(before + 1).baseOffset();
                return Math.min(Math.max(offset, offsets.start()), end);
            }
        }
        return end;
    }

    long recordsEnd(long untilOffset) throws IOException {
        return ask(all -> {
            long end = -1;
            for (int i = all.size() - 1; i >= 0 && end < 0; i--) {
                end = all.get(i).recordsEnd(untilOffset);
            }
            return Math.max(end, offsets.start());
        });
    }

    long batchesEnd(long untilOffset) throws IOException {
        return ask(all -> {
            long end = -1;
            for (int i = Math.min(holding(all, untilOffset - 1), all.size() - 1); i >= 0 && end < 0; i--) {
                BatchIndex index = all.get(i).index();
                long ordinal = index.lastAtMost(BatchEntry::baseOffset, untilOffset - 1);
                end = ordinal < 0 ? -1 : Math.min(index.get(ordinal).nextOffset(), untilOffset);
            }
            return Math.max(end, offsets.start());
        });
    }

    RecordCount count(long from, long until, long compactedTo, IntPredicate mayRead) throws IOException {
        return ask(all -> {
            long start = Math.max(from, offsets.start());
            RecordCount sum = RecordCount.NONE;
            for (Segment segment : all.subList(holding(all, start), all.size())) {
                sum = sum.plus(segment.counts().count(start, until, compactedTo, mayRead));
            }
            return sum;
        });
    }

    long offsetKeeping(long bytesMax) throws IOException {
        return ask(all -> offsetKeeping(all, bytesMax));
    }

    private long offsetKeeping(List<Segment> all, long bytesMax) throws IOException {
        long end = offsets.next();
        long room = bytesMax;
        long keepFrom = end;
        for (int i = all.size() - 1; i >= 0; i--) {
            Segment segment = all.get(i);
            if (segment.baseOffset() < 0) {
                continue;
            }
            long from = segment.size() - room;
            if (from > Segment.HEADER_BYTES) {
                long first = segment.index().lastAtMost(BatchEntry::position, from - 1) + 1;
                return Math.max(
                        offsets.start(),
                        first < segment.index().count()
                                ? segment.index().get(first).baseOffset()
                                : keepFrom);
            }
            room -= segment.size() - Segment.HEADER_BYTES;
            keepFrom = segment.baseOffset();
        }
        return offsets.start();
    }

    long bytesFrom(long start) throws IOException {
        return start >= offsets.next() ? 0 : ask(all -> bytesFrom(all, start));
    }

    private static long bytesFrom(List<Segment> all, long start) throws IOException {
        long bytes = 0;
        for (int i = all.size() - 1; i >= 0; i--) {
            Segment segment = all.get(i);
            if (segment.baseOffset() >= 0 && segment.baseOffset() <= start) {
                long ordinal = segment.index().lastAtMost(BatchEntry::baseOffset, start);
                return bytes + segment.size() - segment.index().get(ordinal).position();
            }
            bytes += segment.size() - Segment.HEADER_BYTES;
        }
        return bytes;
    }
}
