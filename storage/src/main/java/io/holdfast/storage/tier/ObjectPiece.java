package io.holdfast.storage.tier;

import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.ReadMemory;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Consecutive batches of an object, after a table of their offsets. Immutable. The layout is in docs/formats/tier-object.md. */
public final class ObjectPiece {
    private static final int ENTRY_BYTES = 24;
    private static final int OFFSETS_AT = 8;
    private static final int POSITION_AT = 12;
    private static final int APPEND_MS_AT = 16;

    private final ByteBuffer bytes;
    private final int count;

    /** @param bytes that have matched their checksum */
    public ObjectPiece(ByteBuffer bytes) {
        this.bytes = bytes.slice();
        this.count = this.bytes.getInt(0);
    }

    static ByteBuffer encode(LogSlice slice) {
        int position = entryAt(slice.batches().size());
        ByteBuffer out = ByteBuffer.allocate(position + slice.bytes().remaining());
        out.putInt(slice.batches().size());
        for (BatchEntry batch : slice.batches()) {
            out.putLong(batch.baseOffset())
                    .putInt(batch.recordCount())
                    .putInt(position)
                    .putLong(batch.appendMs());
            position += batch.batchBytes();
        }
        return out.put(slice.bytes().duplicate()).flip();
    }

    /** The offset after its last batch. */
    public long end() {
        return end(count - 1);
    }

    /**
     * Like {@link io.holdfast.storage.log.PartitionLog#read}.
     *
     * @param offset below {@link #end} and below {@code untilOffset}
     */
    public LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory) {
        int first = firstWhere(batch -> end(batch) > offset);
        int until = first;
        while (until < count
                && firstOffset(until) < untilOffset
                && (until == first || position(until + 1) - position(first) <= bytesMax)) {
            until++;
        }
        if (until == first) {
            return LogSlice.empty(untilOffset);
        }
        int size = position(until) - position(first);
        memory.admit(size);
        ByteBuffer copy =
                memory.take(size).put(bytes.slice(position(first), size)).flip();
        return new LogSlice(IntStream.range(first, until).mapToObj(this::entry).toList(), copy, end(until - 1));
    }

    /** The first offset that was appended at or after this time, or else {@link #end}. */
    public long offsetAt(long timeMs) {
        int batch = firstWhere(one -> appendMs(one) >= timeMs);
        return batch == count ? end() : firstOffset(batch);
    }

    /**
     * The offset after the last batch that begins before this offset, and at most this offset.
     *
     * @param untilOffset above the first offset of the piece
     */
    public long recordsEnd(long untilOffset) {
        return Math.min(untilOffset, end(firstWhere(batch -> firstOffset(batch) >= untilOffset) - 1));
    }

    /** @param isReached false for all batches before some batch, and true from there on */
    private int firstWhere(IntPredicate isReached) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isReached.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** An object knows neither the segment nor the Raft entry of a batch. */
    private BatchEntry entry(int batch) {
        int size = position(batch + 1) - position(batch);
        RecordBatch stored = new RecordBatch(bytes.slice(position(batch), size));
        long first = firstOffset(batch);
        int skipped = (int) (first - stored.baseOffset());
        return new BatchEntry(
                first, (int) (end(batch) - first), skipped, 0, size, stored.crc(), 0, 0, appendMs(batch), 0);
    }

    private long firstOffset(int batch) {
        return bytes.getLong(entryAt(batch));
    }

    private long end(int batch) {
        return firstOffset(batch) + bytes.getInt(entryAt(batch) + OFFSETS_AT);
    }

    private int position(int batch) {
        return batch == count ? bytes.limit() : bytes.getInt(entryAt(batch) + POSITION_AT);
    }

    private long appendMs(int batch) {
        return bytes.getLong(entryAt(batch) + APPEND_MS_AT);
    }

    private static int entryAt(int batch) {
        return Integer.BYTES + batch * ENTRY_BYTES;
    }
}
