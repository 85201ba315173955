package io.holdfast.consensus.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.SubjectOffsetsRow;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.util.List;

/**
 * The offsets of each subject. The row of a subject has the newest ones, and names chunks with the others. Chunks grow with their number,
 * so that no row has much more than the square root of a subject's offsets. Not thread-safe.
 */
final class SubjectOffsets {
    private static final int CHUNK_OFFSETS_MIN = 64;

    /** With a subject of usual length as its key. */
    private static final int ROW_BYTES = 220;

    final RowCache<Subject, Row> subjects;
    final RowCache<Long, Row> chunks;
    private long size;

    /** See {@link SubjectOffsetsRow}. */
    static final class Row {
        private final SortedOffsets chunks;
        private SortedOffsets offsets;
        private long records;

        private Row(byte[] bytes) throws IOException {
            SubjectOffsetsRow row = SubjectOffsetsRow.parseFrom(bytes);
            chunks = new SortedOffsets(row.getChunksList());
            offsets = new SortedOffsets(row.getOffsetsList());
            records = row.getRecords();
        }

        private byte[] encode() {
            SubjectOffsetsRow.Builder row = SubjectOffsetsRow.newBuilder().setRecords(records);
            chunks.forEachStep(row::addChunks);
            offsets.forEachStep(row::addOffsets);
            return row.build().toByteArray();
        }

        private int heapBytes() {
            return ROW_BYTES + Long.BYTES * (chunks.size() + offsets.size());
        }

        long records() {
            return records;
        }
    }

    SubjectOffsets(ComponentRows rows, long size) {
        this.size = size;
        subjects = new RowCache<>(
                rows,
                'S',
                new RowCache.Codec<>(
                        subject -> subject.toString().getBytes(UTF_8), Row::new, Row::encode, Row::heapBytes));
        chunks = new RowCache<>(
                rows, 'C', new RowCache.Codec<>(Longs::toByteArray, Row::new, Row::encode, Row::heapBytes));
    }

    void add(Subject subject, long offset) throws IOException {
        Row row = subjects.change(subject);
        if (row.offsets.size() >= Math.max(CHUNK_OFFSETS_MIN, row.chunks.size())) {
            chunks.change(row.offsets.last()).offsets = row.offsets;
            row.chunks.add(row.offsets.last());
            row.offsets = new SortedOffsets(List.of());
        }
        row.offsets.add(offset);
        subjects.grown(Long.BYTES);
        size += row.records == 0 ? 1 : 0;
        row.records++;
    }

    void remove(Subject subject, long offset) throws IOException {
        Row row = subjects.change(subject);
        long chunk = row.chunks.next(offset);
        SortedOffsets offsets = chunk == OffsetBitmap.NONE ? row.offsets : chunks.change(chunk).offsets;
        offsets.remove(offset);
        if (chunk != OffsetBitmap.NONE && offsets.size() == 0) {
            row.chunks.remove(chunk);
        }
        size -= --row.records == 0 ? 1 : 0;
    }

    /** The first offset of the subject from this one on, or {@link OffsetBitmap#NONE}. */
    long next(Subject subject, long from) throws IOException {
        Row row = subjects.get(subject);
        for (long chunk = row.chunks.next(from); chunk != OffsetBitmap.NONE; chunk = row.chunks.next(chunk + 1)) {
            long found = chunks.get(chunk).offsets.next(from);
            if (found != OffsetBitmap.NONE) {
                return found;
            }
        }
        return row.offsets.next(from);
    }

    /** -1 if there is none. */
    long last(Subject subject) throws IOException {
        Row row = subjects.get(subject);
        return (row.offsets.size() > 0 || row.records == 0 ? row : chunks.get(row.chunks.last())).offsets.last();
    }

    long count(Subject subject) throws IOException {
        return subjects.get(subject).records;
    }

    /** The number of subjects that have offsets. */
    long size() {
        return size;
    }
}
