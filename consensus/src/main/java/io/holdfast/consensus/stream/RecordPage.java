package io.holdfast.consensus.stream;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.RecordPageRow;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a stream knows of the records at consecutive offsets. A removal does not change it. Not thread-safe. */
final class RecordPage {
    static final int OFFSETS = 64;
    static final RowCache.Codec<Long, RecordPage> CODEC =
            new RowCache.Codec<>(Longs::toByteArray, RecordPage::new, RecordPage::encode, page -> page.heapBytes);

    private static final int ENTRY_BYTES = 40;
    private static final int SUBJECT_BYTES = 64;

    private final List<@Nullable Entry> entries = new ArrayList<>();
    private int heapBytes;

    record Entry(Subject subject, int bytes, long appendMs) {}

    private RecordPage(byte[] bytes) throws IOException {
        RecordPageRow row = RecordPageRow.parseFrom(bytes);
        List<Subject> subjects =
                row.getSubjectsList().stream().map(Subject::parse).toList();
        long appendMs = 0;
        for (int i = 0; i < row.getSubjectNumbersCount(); i++) {
            appendMs += row.getAppendMs(i);
            if (row.getSubjectNumbers(i) > 0) {
                add(i, new Entry(subjects.get(row.getSubjectNumbers(i) - 1), row.getBytes(i), appendMs));
            }
        }
    }

    /** Returns the heap that it takes. */
    int add(long offset, Entry entry) {
        Entry before = entries.isEmpty() ? null : entries.get(entries.size() - 1);
        while (entries.size() < offset % OFFSETS) {
            entries.add(null);
        }
        Entry kept = before != null && before.subject.equals(entry.subject)
                ? new Entry(before.subject, entry.bytes, entry.appendMs)
                : null;
        entries.add(kept == null ? entry : kept);
        int bytes = ENTRY_BYTES
                + (kept == null ? SUBJECT_BYTES + entry.subject.toString().length() : 0);
        heapBytes += bytes;
        return bytes;
    }

    Entry get(long offset) {
        return Objects.requireNonNull(entries.get((int) (offset % OFFSETS)));
    }

    private byte[] encode() {
        RecordPageRow.Builder row = RecordPageRow.newBuilder();
        Map<Subject, Integer> numbers = new HashMap<>();
        long appendMs = 0;
        for (Entry entry : entries) {
            if (entry == null) {
                row.addSubjectNumbers(0).addBytes(0).addAppendMs(0);
            } else {
                int number = numbers.computeIfAbsent(
                        entry.subject,
                        subject -> row.addSubjects(subject.toString()).getSubjectsCount());
                row.addSubjectNumbers(number).addBytes(entry.bytes).addAppendMs(entry.appendMs - appendMs);
                appendMs = entry.appendMs;
            }
        }
        return row.build().toByteArray();
    }
}
