package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds one page of the last record of each subject. One thread. */
public final class LastValues {
    private static final int FIRST_WINDOW = 256;
    /** What a record takes in a response, besides its content and headers. */
    private static final int RECORD_BYTES = 64;

    private static final int HEADER_BYTES = 12;

    /**
     * Where a page begins. It means the same on every replica.
     *
     * @param asOf only records before this offset count
     * @param key only subjects from this one on count; see {@link SubjectKeys}
     * @param below the subject with exactly that key has no record from this offset on
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Position(long asOf, byte[] key, long below) {
        /** @param after only later subjects count; null: all */
        public static Position first(long asOf, @Nullable Subject after) {
            return new Position(asOf, after == null ? new byte[0] : SubjectKeys.after(SubjectKeys.of(after)), asOf);
        }
    }

    /** @param next null on the last page */
    public record Page(List<FoundRecord> records, @Nullable Position next) {}

    private final ReadableLog log;
    private final SearchLimits limits;
    private final SubjectSelection selection;
    private final Position from;
    private final int recordsMax;
    private final long bytesMax;
    /** The last offset of the first subjects: one more than the page takes. */
    private final NavigableMap<byte[], Long> last = new TreeMap<>(Arrays::compareUnsigned);
    /** Records of later subjects of the page, from the batches that were read so far. */
    private final Map<Long, FoundRecord> ahead = new HashMap<>();

    private long aheadBytes;

    LastValues(
            ReadableLog log,
            SearchLimits limits,
            SubjectSelection selection,
            Position from,
            int recordsMax,
            long bytesMax) {
        this.log = log;
        this.limits = limits;
        this.selection = selection;
        this.from = from;
        this.recordsMax = recordsMax;
        this.bytesMax = bytesMax;
    }

    Page page() {
        scanBackTo(0);
        return fetch();
    }

    /** Scans from the end, in growing windows, so that exact filters find recent records in a log of any length. */
    private void scanBackTo(long floor) {
        BoundedReads reads = new BoundedReads(log, limits.lastValuesScanWork());
        boolean isExact = selection.filters().stream().allMatch(SubjectFilter::isExact);
        long subjectsMax = isExact ? Set.copyOf(selection.filters()).size() : Long.MAX_VALUE;
        Set<Subject> seen = new HashSet<>();
        long end = from.asOf();
        for (long window = FIRST_WINDOW; seen.size() < subjectsMax; window *= 2) {
            long begin = Math.max(Math.max(floor, log.startOffset()), end - window);
            if (begin >= end) {
                return;
            }
            scan(reads, begin, end, isExact ? seen : null);
            end = begin;
        }
    }

    private void scan(BoundedReads reads, long begin, long end, @Nullable Set<Subject> seen) {
        for (long at = begin; at < end; ) {
            if (reads.isSpent()) {
                throw Refusal.invalid("list subjects in the topic '" + selection.topic() + "', so that it gets an"
                        + " index: the partition has too many records to find last values without one");
            }
            try {
                at = reads.scan(at, end, found -> {
                    Subject subject = selection.matchingSubject(found.record());
                    if (subject != null) {
                        offer(SubjectKeys.of(subject), found.offset());
                        if (seen != null) {
                            seen.add(subject);
                        }
                    }
                    return true;
                });
            } catch (Refusal e) {
                checkTrimmed(at, e);
                at = log.startOffset();
            }
        }
    }

    private void offer(byte[] key, long offset) {
        if (Arrays.compareUnsigned(key, from.key()) >= 0) {
            last.merge(key, offset, Math::max);
            if (last.size() > recordsMax + 1) {
                last.pollLastEntry();
            }
        }
    }

    private Page fetch() {
        BoundedReads reads = new BoundedReads(log, limits.readWork());
        Set<Long> wanted = new HashSet<>(last.values());
        List<FoundRecord> records = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<byte[], Long> subject : last.entrySet()) {
            long offset = subject.getValue();
            boolean isFull = records.size() == recordsMax || (reads.isSpent() && !ahead.containsKey(offset));
            FoundRecord found = isFull ? null : record(reads, offset, wanted);
            if (found == null || (!records.isEmpty() && bytes + bytes(found) > bytesMax)) {
                // Also if the record was removed since the scan: the next page finds the one before it.
                return new Page(records, new Position(from.asOf(), subject.getKey(), from.asOf()));
            }
            records.add(found);
            bytes += bytes(found);
        }
        return new Page(records, null);
    }

    /** Null if the record was removed. */
    private @Nullable FoundRecord record(BoundedReads reads, long offset, Set<Long> wanted) {
        if (!ahead.containsKey(offset)) {
            try {
                reads.batchAt(offset, one -> one == offset || wanted.contains(one), found -> {
                    if (found.offset() == offset || aheadBytes < bytesMax) {
                        ahead.put(found.offset(), found);
                        wanted.remove(found.offset());
                        aheadBytes += bytes(found);
                    }
                });
            } catch (Refusal e) {
                checkTrimmed(offset, e);
            }
        }
        return ahead.remove(offset);
    }

    private void checkTrimmed(long offset, Refusal failure) {
        if (failure.reason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE || offset >= log.startOffset()) {
            throw failure;
        }
    }

    private static long bytes(FoundRecord found) {
        return found.record().sizeInBytes()
                + RECORD_BYTES
                + (long) HEADER_BYTES * found.record().headers().size();
    }
}
