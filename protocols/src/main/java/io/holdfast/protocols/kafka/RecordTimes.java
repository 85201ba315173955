package io.holdfast.protocols.kafka;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.timestamp.ReplicaTimestamps;
import io.holdfast.consensus.timestamp.TimestampSpan;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.LogSlice;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds a record for a Kafka client, by the time that its producer gave it. It reads only the spans of the log that can have a better record
 * than the best one so far. One step at a time, on a thread that may wait for the disk.
 */
final class RecordTimes {
    private static final int READ_BYTES = 256 << 10;

    private static final Comparator<TimedOffset> FIRST = Comparator.comparingLong(TimedOffset::offset);
    private static final Comparator<TimedOffset> NEWEST =
            Comparator.comparingLong(TimedOffset::timeMs).reversed().thenComparing(FIRST);

    private final ReadableLog log;
    private final ReplicaTimestamps index;
    private final long end;
    private final long timeMsMin;
    /** Better records come first. */
    private final Comparator<TimedOffset> order;

    private final Queue<TimestampSpan> candidates;
    /** The index was asked for the offsets before this one. */
    private long listedUntil;

    private TimedOffset best = TimedOffset.NONE;

    private RecordTimes(
            ReadableLog log, ReplicaTimestamps index, long end, long timeMsMin, Comparator<TimedOffset> order) {
        this.log = log;
        this.index = index;
        this.end = end;
        this.timeMsMin = timeMsMin;
        this.order = order;
        candidates =
                new PriorityQueue<>(Comparator.comparing(span -> new TimedOffset(span.from(), span.maxMs()), order));
    }

    /** For the first record before the end that has this time or a later one. */
    static RecordTimes firstFrom(ReadableLog log, ReplicaTimestamps index, long end, long timeMs) {
        return new RecordTimes(log, index, end, timeMs, FIRST);
    }

    /** For the first record before the end that has the largest time. */
    static RecordTimes newest(ReadableLog log, ReplicaTimestamps index, long end) {
        return new RecordTimes(log, index, end, 0, NEWEST);
    }

    /** Reads the log at most once. Returns the result, or null if the search needs another step. */
    @Nullable
    TimedOffset step() {
        long start = log.firstOffset();
        listedUntil = Math.max(listedUntil, start);
        TimestampSpan span = candidates.peek();
        boolean hasCandidate = span != null && isBetter(span.from(), span.maxMs());
        // The newest record can be anywhere, so that search chooses among all spans.
        if (isBetter(listedUntil, Long.MAX_VALUE) && (!hasCandidate || order.equals(NEWEST))) {
            listSpans();
        } else if (hasCandidate) {
            examineBest(start);
        } else {
            return best;
        }
        return null;
    }

    private void listSpans() {
        for (TimestampSpan span : index.next(listedUntil, end)) {
            offer(span.startingAt(listedUntil));
            listedUntil = span.until();
        }
    }

    private void offer(TimestampSpan span) {
        if (span.from() < span.until() && isBetter(span.from(), span.maxMs())) {
            candidates.add(span);
        }
    }

    /** The candidate stays if a read is refused, so that the step can be repeated. */
    private void examineBest(long start) {
        TimestampSpan span = candidates.element().startingAt(start);
        List<TimestampSpan> parts = index.split(span);
        if (!parts.equals(List.of(span))) {
            candidates.remove();
            parts.forEach(this::offer);
            return;
        }
        LogSlice slice = log.read(span.from(), Math.min(span.until(), end), READ_BYTES);
        candidates.remove();
        for (LogSlice.Part part : slice.parts()) {
            RecordBatch batch = new RecordBatch(part.bytes());
            long base = batch.baseOffset();
            if (isBetter(base, batch.largestTimestampMs())) {
                batch.forEachStored((int) Math.max(0, span.from() - base), (delta, record) -> {
                    if (base + delta >= span.from() && isBetter(base + delta, record.timestampMs())) {
                        best = new TimedOffset(base + delta, record.timestampMs());
                    }
                });
            }
        }
        offer(span.startingAt(slice.nextOffset()));
    }

    private boolean isBetter(long offset, long timeMs) {
        return offset < end
                && timeMs >= timeMsMin
                && (best.equals(TimedOffset.NONE) || order.compare(new TimedOffset(offset, timeMs), best) < 0);
    }
}
