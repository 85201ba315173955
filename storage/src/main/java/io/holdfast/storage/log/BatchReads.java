package io.holdfast.storage.log;

import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads batches of one segment, without removed records. Thread-safe. */
final class BatchReads {
    /** To read this many bytes between two batches costs about as much as another call of the system. */
    private static final int GAP_BYTES_MAX = 8 << 10;

    private BatchReads() {}

    /**
     * Batches to read.
     *
     * @param bytes their size together
     * @param end the offset up to which there are no others
     * @param lacksRecords whether readers must not get all of their records
     */
    private record Chosen(List<BatchEntry> entries, int bytes, long end, boolean lacksRecords) {}

    /**
     * Reads whole batches from an offset on, at least one if there is one.
     *
     * @param limit batches that start at this offset or later are left out
     * @param removed offsets of removed records
     * @return its next offset is where to continue, in this segment or the next one. It is {@code from} if this segment has no batch to
     *     read
     */
    static LogSlice read(Segment segment, long from, long limit, int bytesMax, OffsetSet removed, ReadMemory memory)
            throws IOException {
        Chosen chosen = choose(segment, from, limit, bytesMax, removed);
        ReadMemory into = memory;
        while (!chosen.entries.isEmpty()) {
            memory.admit(chosen.bytes);
            ByteBuffer bytes = readBatches(segment, chosen, into);
            LogSlice slice = chosen.lacksRecords
                    ? without(removed, chosen, bytes, into)
                    : new LogSlice(chosen.entries, bytes, chosen.end);
            if (!slice.batches().isEmpty()) {
                return slice;
            }
            into = ReadMemory.FRESH; // the caller's memory would keep the bytes of every attempt
            chosen = choose(segment, chosen.end, limit, bytesMax, removed);
        }
        return LogSlice.empty(chosen.end);
    }

    private static Chosen choose(Segment segment, long offset, long limit, int bytesMax, OffsetSet removed)
            throws IOException {
        // A batch has at least one offset, so a read of few offsets needs few entries.
        int entriesMax = 2 + (int) Math.max(0, Math.min(limit - offset, Short.MAX_VALUE));
        BatchIndex.Cursor cursor = segment.index().from(offset, entriesMax);
        List<BatchEntry> chosen = new ArrayList<>();
        int bytes = 0;
        long end = offset;
        boolean lacksRecords = false;
        for (BatchEntry entry = cursor.peek(); entry != null; entry = cursor.peek()) {
            if (entry.baseOffset() >= limit) {
                end = Math.max(end, limit);
                break;
            }
            if (!chosen.isEmpty() && entry.batchBytes() > bytesMax - bytes) {
                break;
            }
            boolean gone = entry.nextOffset() <= offset
                    || (!removed.isEmpty() && removed.hasAll(entry.baseOffset(), entry.nextOffset()));
            if (!gone) {
                chosen.add(entry);
                bytes += entry.batchBytes();
                lacksRecords |= lacksRecords(entry, removed);
            }
            end = Math.max(end, entry.nextOffset());
            cursor.pass(entry);
        }
        cursor.bookmark();
        return new Chosen(chosen, bytes, end, lacksRecords);
    }

    /** Reads each run of neighbours at once, with the headers of frames between them, and then closes these gaps in place. */
    private static ByteBuffer readBatches(Segment segment, Chosen chosen, ReadMemory memory) throws IOException {
        List<BatchEntry> entries = chosen.entries;
        long range = end(entries.get(entries.size() - 1)) - entries.get(0).position();
        int room = (int) Math.min(range, (long) chosen.bytes + ReadMemory.SPARE_BYTES);
        ByteBuffer bytes = memory.take(Math.max(room, chosen.bytes));
        ByteBuffer batch = bytes.duplicate();
        int to = 0;
        int next = 0;
        while (next < entries.size()) {
            int runAt = to;
            int runEnd = runEnd(entries, next, bytes.limit() - runAt);
            long position = entries.get(next).position();
            int runBytes = (int) (end(entries.get(runEnd - 1)) - position);
            segment.read(position, runBytes, length -> bytes.slice(runAt, length));
            while (next < runEnd) {
                BatchEntry entry = entries.get(next++);
                int from = runAt + (int) (entry.position() - position);
                if (from != to) {
                    bytes.put(to, bytes, from, entry.batchBytes());
                }
                BatchStamp.checkAndStamp(batch.limit(to + entry.batchBytes()).position(to), entry, segment);
                to += entry.batchBytes();
            }
        }
        return bytes.limit(to);
    }

    /** The index after the last batch that is read together with the first one. */
    private static int runEnd(List<BatchEntry> entries, int first, int room) {
        long position = entries.get(first).position();
        int next = first + 1;
        while (next < entries.size()) {
            long gap = entries.get(next).position() - end(entries.get(next - 1));
            if (gap < 0 || gap > GAP_BYTES_MAX || end(entries.get(next)) - position > room) {
                break;
            }
            next++;
        }
        return next;
    }

    private static long end(BatchEntry entry) {
        return entry.position() + entry.batchBytes();
    }

    /** Whether readers must not get all records of the stored batch: some were removed, or an earlier batch had stored them. */
    private static boolean lacksRecords(BatchEntry entry, OffsetSet removed) {
        return entry.skippedRecords() > 0
                || (!removed.isEmpty() && removed.hasAny(entry.baseOffset(), entry.nextOffset()));
    }

    private static LogSlice without(OffsetSet removed, Chosen chosen, ByteBuffer bytes, ReadMemory memory) {
        List<BatchEntry> entries = new ArrayList<>();
        List<ByteBuffer> batches = new ArrayList<>();
        int size = 0;
        int position = 0;
        for (BatchEntry entry : chosen.entries) {
            ByteBuffer batch = bytes.slice(position, entry.batchBytes());
            position += entry.batchBytes();
            ByteBuffer left = lacksRecords(entry, removed) ? without(removed, entry, batch) : batch;
            if (left != null) {
                entries.add(left == batch ? entry : entry.with(left.remaining(), new RecordBatch(left).crc()));
                batches.add(left);
                size += left.remaining();
            }
        }
        if (entries.isEmpty()) {
            return LogSlice.empty(chosen.end);
        }
        ByteBuffer together = memory.take(size);
        batches.forEach(batch -> together.put(batch.duplicate()));
        return new LogSlice(entries, together.flip(), chosen.end);
    }

    private static @Nullable ByteBuffer without(OffsetSet removed, BatchEntry entry, ByteBuffer bytes) {
        RecordBatch batch = new RecordBatch(bytes);
        long base = batch.baseOffset();
        try {
            ByteBuffer left = batch.keeping(
                    0,
                    batch.offsetCount(),
                    delta -> delta >= entry.skippedRecords() && !removed.has(base + delta),
                    RecordBatch.PLAIN_BYTES_MAX);
            if (left != null) {
                RecordBatch.stamp(left, base, entry.term());
            }
            return left;
        } catch (InvalidBatchException e) {
            return bytes; // a batch that cannot be decoded stays as it was sent
        }
    }
}
