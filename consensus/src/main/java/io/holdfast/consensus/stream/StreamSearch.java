package io.holdfast.consensus.stream;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Range;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Finds and counts the records of a stream, in steps that hold the state lock briefly. Nothing here is replicated. Not thread-safe. */
public final class StreamSearch {
    /** Most records that one step looks at. */
    public static final int STEP_RECORDS = 10_000;

    /** So few offsets are counted anew each time. Readers that keep up then cost nothing at a removal. */
    private static final int SHORT_OFFSETS = 256;

    private static final int KEPT_FILTERS_MAX = 4_096;

    private final StreamIndex index;
    private final UncommittedRecords uncommitted;
    private final Cache<Reader, Count> counts = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .expireAfterAccess(Duration.ofMinutes(1))
            .maximumWeight(KEPT_FILTERS_MAX)
            .<Reader, Count>weigher(
                    (reader, count) -> 1 + reader.filter.subjects().size())
            .build();

    private record Reader(long id, StreamFilter filter) {}

    /** How many records match in a range of offsets. */
    private static final class Count {
        private long from;
        private long until;
        private long records;

        void restart(long offset) {
            from = offset;
            until = offset;
            records = 0;
        }
    }

    /** @param next where the search continues */
    public record Step(long[] offsets, long next) {}

    @FunctionalInterface
    public interface Question<T> {
        T of(StreamSearch search) throws IOException;
    }

    StreamSearch(StreamIndex index, UncommittedRecords uncommitted) {
        this.uncommitted = uncommitted;
        this.index = index;
    }

    public boolean has(long offset) throws IOException {
        return offset >= index.floor() && index.present.has(offset);
    }

    public boolean hasCommitted(long offset) throws IOException {
        return has(offset) && !uncommitted.has(offset);
    }

    /** Ends a step at its first uncommitted record. A reader that passed it would miss it after the commit. */
    public Step untilUncommitted(Step step) {
        for (int i = 0; i < step.offsets.length; i++) {
            if (uncommitted.has(step.offsets[i])) {
                return new Step(Arrays.copyOf(step.offsets, i), step.offsets[i]);
            }
        }
        return step;
    }

    /** Those of the offsets that have committed records. */
    long[] committed(long[] offsets) throws IOException {
        LongStream.Builder found = LongStream.builder();
        for (long offset : offsets) {
            if (hasCommitted(offset)) {
                found.add(offset);
            }
        }
        return found.build().toArray();
    }

    /** @param offset of a record */
    public Subject subjectAt(long offset) throws IOException {
        return index.at(offset).subject();
    }

    /** Also finds uncommitted records. */
    public Step find(StreamFilter filter, long from, long until, int max) throws IOException {
        List<Subject> exact = filter.exactSubjects();
        LongStream.Builder found = LongStream.builder();
        int left = max;
        long offset = next(exact, Math.max(from, index.floor()));
        for (int work = 0; offset < until && left > 0 && work < STEP_RECORDS; work += Math.max(1, exact.size())) {
            if ((!exact.isEmpty() || hasSubject(filter, offset)) && !isSuperseded(filter, offset)) {
                found.add(offset);
                left--;
            }
            offset = next(exact, offset + 1);
        }
        return new Step(found.build().toArray(), Math.max(from, Math.min(offset, until)));
    }

    private long next(List<Subject> exact, long from) throws IOException {
        long next = exact.isEmpty() ? index.present.next(from) : OffsetBitmap.NONE;
        for (Subject subject : exact) {
            next = Math.min(next, index.subjects.next(subject, from));
        }
        return next;
    }

    private boolean hasSubject(StreamFilter filter, long offset) throws IOException {
        return filter.subjects().isEmpty() || filter.matches(subjectAt(offset));
    }

    private boolean isSuperseded(StreamFilter filter, long offset) throws IOException {
        return offset < filter.lastPerSubjectUntil()
                && index.present.size() > index.subjects.size()
                && uncommitted.nextCommitted(subjectAt(offset), offset + 1) < filter.lastPerSubjectUntil();
    }

    /** See {@link OffsetBitmap#endBefore}. */
    long endBefore(long offset) {
        return index.present.endBefore(offset);
    }

    /** -1 if they have no record, and empty if the last one is uncommitted. */
    OptionalLong last(List<Subject> subjects) throws IOException {
        long last = -1;
        for (Subject subject : subjects) {
            last = Math.max(last, index.last(subject));
        }
        return uncommitted.has(last) ? OptionalLong.empty() : OptionalLong.of(last);
    }

    /**
     * How many committed records match from an offset on. A reader that moves on pays only for the records that it has passed.
     *
     * @return -1 if it needs a further call
     */
    long count(long readerId, StreamFilter filter, long offset, long endOfLog) throws IOException {
        long from = Math.max(offset, index.floor());
        if (filter.subjects().isEmpty() && from >= filter.lastPerSubjectUntil()) {
            return index.present.countFrom(from) - uncommitted.countFrom(from);
        }
        Reader reader = new Reader(readerId, filter);
        Count count = counts.asMap().computeIfAbsent(reader, first -> new Count());
        moveStart(count, filter, from);
        Step added = find(filter, count.until, endOfLog, STEP_RECORDS);
        count.records += added.offsets.length;
        count.until = added.next;
        if (count.until < endOfLog) {
            return -1;
        }
        if (endOfLog - from <= SHORT_OFFSETS) {
            counts.invalidate(reader);
        }
        return count.records - countUncommitted(filter, from, count.until);
    }

    private long countUncommitted(StreamFilter filter, long from, long until) throws IOException {
        long count = 0;
        for (Range<Long> range : uncommitted.rangesFrom(from)) {
            for (long offset = range.lowerEndpoint(); offset < Math.min(until, range.upperEndpoint()); offset++) {
                count += hasSubject(filter, offset) && !isSuperseded(filter, offset) ? 1 : 0;
            }
        }
        return count;
    }

    /** Call it before a transaction with this first record ends. That can change which record is the last one of a subject. */
    void ending(long offset) {
        counts.asMap().keySet().removeIf(reader -> offset < reader.filter.lastPerSubjectUntil());
    }

    /** The start is exact after each call, so that callers with the same id cannot keep each other from finishing. */
    private void moveStart(Count count, StreamFilter filter, long from) throws IOException {
        if (from >= count.until || (index.first() < index.floor() && count.from < index.floor())) {
            count.restart(from);
        }
        long until = Math.max(from, count.from);
        for (long offset = Math.min(from, count.from); offset < until; ) {
            Step passed = find(filter, offset, until, STEP_RECORDS);
            count.records += from < count.from ? passed.offsets.length : -passed.offsets.length;
            offset = passed.next;
        }
        count.from = from;
    }

    /** Call it before a record is removed. */
    void removing(long offset) throws IOException {
        if (counts.size() == 0) {
            return;
        }
        for (Map.Entry<Reader, Count> one : counts.asMap().entrySet()) {
            StreamFilter filter = one.getKey().filter;
            Count count = one.getValue();
            if (offset < count.from || !hasSubject(filter, offset) || isSuperseded(filter, offset)) {
                continue;
            }
            if (offset < filter.lastPerSubjectUntil() && index.subjects.next(subjectAt(offset), count.from) < offset) {
                count.restart(count.from); // an earlier record becomes the last one of its subject
            } else if (offset < count.until) {
                count.records--;
            }
        }
    }

    void forgetIdleReaders() {
        counts.cleanUp();
    }

    /** Visits some subjects with their numbers of records, in order. Returns where to continue; null at the end. */
    byte @Nullable [] subjects(byte[] prefix, byte[] from, ObjLongConsumer<Subject> visitor) throws IOException {
        NavigableMap<byte[], SubjectOffsets.Row> rows = index.subjects.subjects.scan(prefix, from, STEP_RECORDS);
        rows.forEach((key, row) -> {
            Subject subject = Subject.parse(key);
            long records = row.records() - uncommitted.count(subject);
            if (records > 0) {
                visitor.accept(subject, records);
            }
        });
        return rows.size() < STEP_RECORDS ? null : Arrays.copyOf(rows.lastKey(), rows.lastKey().length + 1);
    }
}
