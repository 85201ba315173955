package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.OffsetRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The expiry times of a queue group's next records in one partition. The leader reads them ahead of the group's cursor. Records that never
 * expire take no memory. In memory only; one thread at a time.
 */
final class ExpiryIndex {
    /** Records that are further beyond the cursor are read when the cursor comes closer. */
    static final int LOOK_AHEAD_RECORDS = 100_000;
    /** Each takes about 90 bytes. */
    private static final int SPANS_MAX = 50_000;

    private static final long CLEAN_MS = 2000;

    private final long ttlMs;
    private final RecordScan scan;
    private final NavigableSet<Span> spans =
            new TreeSet<>(Comparator.comparingLong(Span::endMs).thenComparingLong(Span::from));

    private @Nullable Span last;
    /** Spans of settled records are removed from time to time, since they may not expire for long. */
    private long cleanedMs;

    /** Adjacent records that were appended together and expire together. */
    private record Span(long endMs, long appendMs, long from, long to) {}

    /**
     * @param ranges expired records in the backlog, the earliest first
     * @param nextMs when the next record expires, or {@link TimeToLive#NEVER}. A held record that is overdue does not count
     */
    record Expired(List<OffsetRange> ranges, long nextMs) {}

    /** @param ttlMs of the group */
    ExpiryIndex(RecordCache.View records, long ttlMs) {
        this.ttlMs = ttlMs;
        scan = new RecordScan(records);
    }

    /** The offset up to which to {@link #read}. Call it under the lock that guards the state. */
    long horizon(QueueState state, long endOfLog, long wallMs) {
        if (spans.size() > SPANS_MAX / 2 && Math.abs(wallMs - cleanedMs) > CLEAN_MS) {
            cleanedMs = wallMs;
            spans.removeIf(span -> Backlog.unsettled(state, span.from, span.to).isEmpty());
        }
        // Each record that expires behind one that stays adds ranges to the state, whose size is limited.
        boolean isCrowded = state.runs().size() >= Candidates.runsMax(state) / 2;
        return Math.min(endOfLog, state.next() + (isCrowded ? 0 : LOOK_AHEAD_RECORDS));
    }

    /** Reads some of the records in [from, until) from disk. Returns whether to call it again. */
    boolean read(long from, long until) {
        return spans.size() < SPANS_MAX && scan.step(from, until, this::add);
    }

    private boolean add(long offset, RecordCache.@Nullable Found found) {
        long endMs = found == null ? TimeToLive.NEVER : TimeToLive.endMs(found, ttlMs);
        if (found != null && endMs != TimeToLive.NEVER) {
            Span before = last;
            long from = offset;
            if (before != null
                    && before.to == offset
                    && before.endMs == endMs
                    && before.appendMs == found.appendMs()
                    && spans.remove(before)) {
                from = before.from;
            }
            last = new Span(endMs, found.appendMs(), from, offset + 1);
            spans.add(last);
        }
        return spans.size() < SPANS_MAX;
    }

    /** Call it under the lock that guards the state. */
    Expired expired(QueueState state, TimeToLive ttl, int rangesMax) {
        List<OffsetRange> ranges = new ArrayList<>();
        long nextMs = TimeToLive.NEVER;
        for (Iterator<Span> all = spans.iterator(); all.hasNext() && ranges.size() < rangesMax; ) {
            Span span = all.next();
            List<StatusRange> unsettled = Backlog.unsettled(state, span.from, span.to);
            if (unsettled.isEmpty()) {
                all.remove();
            } else if (span.endMs > ttl.wallMs()) {
                nextMs = Math.min(nextMs, span.endMs);
                break;
            } else if (span.appendMs >= ttl.sparedFromMs()) {
                nextMs = ttl.wallMs();
            } else {
                unsettled.stream()
                        .filter(run -> Backlog.includes(run.status().phase()))
                        .forEach(run -> ranges.add(DropOperations.range(run.from(), run.to())));
            }
        }
        return new Expired(ranges, nextMs);
    }
}
