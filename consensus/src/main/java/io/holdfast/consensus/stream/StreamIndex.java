package io.holdfast.consensus.stream;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.StreamRow;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.util.List;

/** The records of a stream, by offset and by subject. Not thread-safe. */
final class StreamIndex {
    final OffsetBitmap present;
    final SubjectOffsets subjects;

    /** Removed records that a trim of the log could not release, because earlier ones were left. */
    final OffsetBitmap unreleased;

    final List<RowCache<?, ?>> caches;
    private final RowCache<Long, RecordPage> pages;
    private long bytes;
    private long floor;
    private long first;

    StreamIndex(ComponentRows rows, StreamRow head) throws IOException {
        present = new OffsetBitmap(rows, 'P', head.getPresent());
        unreleased = new OffsetBitmap(rows, 'U', head.getUnreleased());
        subjects = new SubjectOffsets(rows, head.getSubjects());
        pages = new RowCache<>(rows, 'R', RecordPage.CODEC);
        caches = List.of(present.blocks, unreleased.blocks, subjects.subjects, subjects.chunks, pages);
        bytes = head.getBytes();
        floor = head.getFloor();
        first = present.next(0);
    }

    void add(long offset, RecordPage.Entry record) throws IOException {
        present.add(offset);
        pages.grown(pages.change(offset / RecordPage.OFFSETS).add(offset, record));
        bytes += record.bytes();
        first = Math.min(first, offset);
        subjects.add(record.subject(), offset);
    }

    /** @param offset of a record */
    void remove(long offset) throws IOException {
        RecordPage.Entry record = at(offset);
        present.remove(offset);
        subjects.remove(record.subject(), offset);
        bytes -= record.bytes();
        if (offset == first) {
            first = present.next(offset);
        } else {
            unreleased.add(offset);
        }
        long page = offset / RecordPage.OFFSETS;
        if (first / RecordPage.OFFSETS != page
                && present.next(page * RecordPage.OFFSETS) / RecordPage.OFFSETS != page) {
            pages.delete(page);
        }
    }

    /** @param offset of a record */
    RecordPage.Entry at(long offset) throws IOException {
        return pages.get(offset / RecordPage.OFFSETS).get(offset);
    }

    /** The offset of the subject's last record; -1 if there is none. */
    long last(Subject subject) throws IOException {
        long last = subjects.last(subject);
        return last < floor ? -1 : last;
    }

    /** {@link OffsetBitmap#NONE} without records. It can be below the floor. */
    long first() {
        return first;
    }

    /** Records before it are hidden until they are removed, which can take several entries. */
    long floor() {
        return floor;
    }

    void raiseFloor(long offset) {
        floor = Math.max(floor, offset);
    }

    long bytes() {
        return bytes;
    }

    StreamRow.Builder row() {
        return StreamRow.newBuilder()
                .setPresent(present.row())
                .setUnreleased(unreleased.row())
                .setSubjects(subjects.size())
                .setBytes(bytes)
                .setFloor(floor);
    }
}
