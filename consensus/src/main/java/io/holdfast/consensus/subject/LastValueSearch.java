package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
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
public final class LastValueSearch {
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
    private final boolean getsIndex;
    /** The last offset of each subject of the page. */
    private final NavigableMap<byte[], Long> last = new TreeMap<>(Arrays::compareUnsigned);
    /** Records of later subjects of the page, from the batches that were read so far. */
    private final Map<Long, FoundRecord> ahead = new HashMap<>();

    private long aheadBytes;
    /** Subjects from this key on belong to later pages. */
    private byte @Nullable [] cut;

    LastValueSearch(
            ReadableLog log,
            SearchLimits limits,
            SubjectSelection selection,
            Position from,
            int recordsMax,
            long bytesMax,
            boolean getsIndex) {
        this.log = log;
        this.limits = limits;
        this.selection = selection;
        this.from = from;
        this.recordsMax = recordsMax;
        this.bytesMax = bytesMax;
        this.getsIndex = getsIndex;
    }

    Page byScan() {
        scanBackTo(0);
        return fetch(0, (key, removed) -> -1);
    }

    /** Scans only the records that are not indexed yet. */
    Page byIndex(IndexView index) throws IOException {
        if (index.coverage().from() > log.localStart()) {
            return byScan();
        }
        long indexedUntil = Math.min(from.asOf(), index.coverage().until());
        scanBackTo(indexedUntil);
        walk(index, indexedUntil);
        return fetch(indexedUntil, index::lastBefore);
    }

    /** Scans from the end, in growing windows, so that exact filters find recent records in a log of any length. */
    private void scanBackTo(long floor) {
        BoundedReads reads = new BoundedReads(log, limits.lastValuesScanWork());
        boolean isExact = selection.filters().stream().allMatch(SubjectFilter::isExact);
        long subjectsMax = isExact ? Set.copyOf(selection.filters()).size() : Long.MAX_VALUE;
        long offsets = log.skipped().used(Math.max(floor, log.localStart()), from.asOf());
        if (getsIndex && !isExact && offsets > limits.lastValuesScanWork() / BoundedReads.RECORD_WORK) {
            throw tooLong();
        }
        Set<Subject> seen = new HashSet<>();
        long end = from.asOf();
        for (long window = FIRST_WINDOW; seen.size() < subjectsMax; window *= 2) {
            long begin = Math.max(Math.max(floor, log.localStart()), end - window);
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
                throw tooLong();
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
                at = log.localStart();
            }
        }
    }

    private Refusal tooLong() {
        return getsIndex
                ? Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again later: the node still indexes the subjects of the partition",
                        Duration.ofSeconds(1))
                : Refusal.invalid("list subjects in the topic '" + selection.topic() + "', so that it gets an index:"
                        + " the partition has too many records to find last values without one");
    }

    private void walk(IndexView index, long indexedUntil) throws IOException {
        IndexView.Walk walk = index.new Walk(selection.filters(), from.key());
        long start = log.localStart();
        for (byte[] rest = walk.rest(); rest != null && isBeforeCut(rest); rest = walk.rest()) {
            if (index.steps() >= limits.steps()) {
                cut = rest;
                last.tailMap(rest).clear();
                return;
            }
            byte[] key = walk.step();
            if (key != null && !last.containsKey(key)) {
                long below = Arrays.equals(key, from.key()) ? from.below() : from.asOf();
                long offset = index.lastBefore(key, Math.min(indexedUntil, below));
                if (offset >= start) {
                    offer(key, offset);
                }
            }
        }
    }

    private void offer(byte[] key, long offset) {
        if (Arrays.compareUnsigned(key, from.key()) >= 0 && isBeforeCut(key)) {
            last.merge(key, offset, Math::max);
            if (last.size() > recordsMax) {
                cut = last.lastKey();
                last.remove(cut);
            }
        }
    }

    private boolean isBeforeCut(byte[] key) {
        return cut == null || Arrays.compareUnsigned(key, cut) < 0;
    }

    /** Finds the record before one that was removed. */
    private interface Earlier<E extends Exception> {
        /** Its offset; -1 if there is none. */
        long offset(byte[] key, long removed) throws E;
    }

    private <E extends Exception> Page fetch(long indexedUntil, Earlier<E> earlier) throws E {
        BoundedReads reads = new BoundedReads(log, limits.readWork());
        Set<Long> wanted = new HashSet<>(last.values());
        List<FoundRecord> records = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<byte[], Long> subject : last.entrySet()) {
            byte[] key = subject.getKey();
            for (long offset = subject.getValue(); offset >= log.localStart(); offset = earlier.offset(key, offset)) {
                Page endsHere = new Page(records, new Position(from.asOf(), key, offset + 1));
                if (reads.isSpent() && !ahead.containsKey(offset)) {
                    return endsHere;
                }
                FoundRecord found = record(reads, offset, wanted);
                if (found != null) {
                    bytes += bytes(found);
                    if (bytes > bytesMax && !records.isEmpty()) {
                        return endsHere;
                    }
                    records.add(found);
                    break;
                }
                if (offset >= indexedUntil) {
                    return endsHere; // removed since the scan: the scan of the next page finds the record before it
                }
            }
        }
        return new Page(records, cut == null ? null : new Position(from.asOf(), cut, from.asOf()));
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
        if (failure.reason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE || offset >= log.localStart()) {
            throw failure;
        }
    }

    private static long bytes(FoundRecord found) {
        return found.record().sizeInBytes()
                + RecordSubjects.fieldBytes(found.record().headers())
                + RECORD_BYTES
                + (long) HEADER_BYTES * found.record().headers().size();
    }
}
