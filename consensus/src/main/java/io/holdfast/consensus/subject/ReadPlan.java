package io.holdfast.consensus.subject;

import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The cheaper way to read the matching records in [from, until): by their offsets, or by a scan. A plan reaches far enough to be worth the
 * search that made it, and later calls use it again. Immutable.
 *
 * @param offsets ascending; their records may have been removed. Null: scan
 * @param isLast whether the index ended at {@code until}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ReadPlan(long from, long until, long @Nullable [] offsets, boolean isLast) {
    /** A search in vain is not repeated before the scan has done this many times its work. */
    private static final int SCAN_FACTOR = 16;

    private static final int MERGE_STEPS_MIN = 256;

    /** The next offset of one subject. */
    private static final class Head {
        private final byte[] subject;
        private long[] chunk = {};
        private int at;

        Head(byte[] subject) {
            this.subject = subject;
        }

        /** Moves to the first offset at or after this one. Returns whether there is one. */
        boolean moveTo(long offset, IndexView index) throws IOException {
            if (chunk.length == 0 || chunk[chunk.length - 1] < offset) {
                chunk = index.chunkFrom(subject, offset);
                at = 0;
            }
            while (at < chunk.length && chunk[at] < offset) {
                at++;
            }
            return at < chunk.length;
        }

        long offset() {
            return chunk[at];
        }
    }

    /** @param until where the reader stops. The search may cost as much as a scan up to there */
    static ReadPlan of(IndexView index, List<SubjectFilter> filters, long from, long until, SearchLimits limits)
            throws IOException {
        IndexCoverage covered = index.coverage();
        if (from < covered.from() || from >= covered.until()) {
            return new ReadPlan(from, from, null, false);
        }
        long stepsMax = Math.min(limits.steps(), (Math.min(until, covered.until()) - from) / limits.recordsPerStep());
        PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparingLong(Head::offset));
        IndexView.Walk walk = index.new Walk(filters, new byte[0]);
        while (walk.rest() != null) {
            if (index.steps() >= stepsMax || heads.size() > limits.subjects()) {
                return new ReadPlan(
                        from, from + (long) SCAN_FACTOR * limits.recordsPerStep() * index.steps(), null, false);
            }
            byte[] subject = walk.step();
            Head head = subject == null ? null : new Head(subject);
            if (head != null && head.moveTo(from, index)) {
                heads.add(head);
            }
        }
        return merged(index, heads, from, limits);
    }

    private static ReadPlan merged(IndexView index, PriorityQueue<Head> heads, long from, SearchLimits limits)
            throws IOException {
        int stepsMax = index.steps() + Math.max(MERGE_STEPS_MIN, index.steps());
        LongStream.Builder offsets = LongStream.builder();
        int count = 0;
        for (; !heads.isEmpty() && count < limits.offsets() && index.steps() < stepsMax; count++) {
            Head head = heads.remove();
            offsets.add(head.offset());
            if (head.moveTo(head.offset() + 1, index)) {
                heads.add(head);
            }
        }
        long until =
                heads.isEmpty() ? index.coverage().until() : heads.element().offset();
        boolean isDense = (long) count * limits.recordsPerStep() > until - from;
        return new ReadPlan(from, until, isDense ? null : offsets.build().toArray(), heads.isEmpty());
    }

    boolean covers(long offset) {
        return offset >= from && offset < until;
    }

    /** The first planned offset at or after this one, or {@code until}. */
    long next(long offset) {
        long[] all = offsets == null ? new long[0] : offsets;
        int found = Arrays.binarySearch(all, offset);
        int at = found >= 0 ? found : -found - 1;
        return at < all.length ? all[at] : until;
    }
}
