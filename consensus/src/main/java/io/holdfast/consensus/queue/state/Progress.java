package io.holdfast.consensus.queue.state;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueRun;
import io.holdfast.internal.v1.RunPhase;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * How far a queue group is in one partition. All records below {@code floor} are settled. No record from {@code next} on was ever
 * delivered. The {@link StatusMap} has the status of each record in between. Replicated state, stored with checkpoints. Not thread-safe.
 *
 * <p>Gaps are offsets above {@code next} that the group never delivers, such as those of aborted records, or those that a snapshot has
 * settled. They count as settled when {@code next} reaches them. Records before a gap may be uncommitted, or not compared with the group's
 * filter yet, so {@code next} cannot be raised to it.
 */
final class Progress {
    private final StatusMap runs = new StatusMap();
    private final RangeSet<Long> gaps = TreeRangeSet.create();
    private long floor;
    private long next;
    private Object epoch = new Object();

    Progress(long startOffset) {
        floor = startOffset;
        next = startOffset;
    }

    // ---- changes

    /** Sets the status of all records of a range. */
    void set(StatusRange run, Status status) {
        runs.set(run.from(), run.to(), status);
    }

    /** Raises {@code next}. Records that were passed over, to be delivered later, are stored as ready. */
    void reach(long to) {
        if (to > next) {
            runs.set(next, to, Status.UNTOUCHED);
            for (Range<Long> gap : gaps.subRangeSet(Range.closedOpen(next, to)).asRanges()) {
                runs.set(gap.lowerEndpoint(), gap.upperEndpoint(), Status.DONE);
            }
            next = to;
            passGaps();
        }
    }

    /** Raises {@code next}, and settles the records in between. */
    void passOver(long to) {
        long from = next;
        reach(to);
        runs.set(from, to, Status.DONE);
    }

    /** Adds a gap. Ignores offsets below {@code next}. */
    void addGap(long from, long to) {
        gaps.add(Range.closedOpen(from, to));
        passGaps();
        raiseFloor();
    }

    /** Forgets the gaps below {@code next}, and raises it over a gap that starts there. */
    private void passGaps() {
        if (gaps.isEmpty()) {
            return;
        }
        Range<Long> here = gaps.rangeContaining(next);
        if (here != null) {
            runs.set(next, here.upperEndpoint(), Status.DONE);
            next = here.upperEndpoint();
        }
        gaps.remove(Range.lessThan(next));
    }

    /** Raises {@code floor} up to the first record that is not settled. */
    void raiseFloor() {
        StatusRange first = runs.first();
        while (first != null && first.status().phase() == RunPhase.RUN_PHASE_DONE) {
            runs.clear(first.from(), first.to());
            floor = first.to();
            first = runs.first();
        }
    }

    /** Makes a settled record ready again. */
    void reopen(long offset) {
        epoch = new Object();
        if (offset < floor) {
            runs.set(offset, floor, Status.DONE);
            floor = offset;
        }
        runs.set(offset, offset + 1, Status.UNTOUCHED);
    }

    /** Continues at this offset as if no record had been delivered. */
    void restart(long offset) {
        epoch = new Object();
        runs.clear();
        gaps.clear();
        floor = offset;
        next = offset;
    }

    /** @param ranges all above {@code next} */
    void addGaps(List<Range<Long>> ranges) {
        gaps.addAll(ranges);
    }

    /** Raises {@code next} past the gaps before this offset. Ranges with a status cost less in questions and checkpoints than gaps. */
    void reachGaps(long endOfLog) {
        if (!gaps.isEmpty()) {
            reach(Math.min(gaps.span().upperEndpoint(), endOfLog));
        }
    }

    /** Treats all records before the log's new start offset, which is above the floor, as settled. */
    void trim(long startOfLog) {
        runs.clear(floor, startOfLog);
        floor = startOfLog;
        next = Math.max(next, startOfLog);
        passGaps();
        raiseFloor();
    }

    // ---- questions

    long floor() {
        return floor;
    }

    long next() {
        return next;
    }

    Object epoch() {
        return epoch;
    }

    StatusMap runs() {
        return runs;
    }

    /** The stored ranges that overlap [from, to), cut to these bounds. */
    List<StatusRange> within(long from, long to) {
        return runs.within(from, to);
    }

    /** The ranges in [from, to) that were never delivered and are no gaps. */
    List<StatusRange> untouched(long from, long to) {
        long start = Math.max(from, next);
        if (start >= to) {
            return List.of();
        }
        if (gaps.isEmpty()) {
            return List.of(new StatusRange(start, to, Status.UNTOUCHED));
        }
        return gaps.complement().subRangeSet(Range.closedOpen(start, to)).asRanges().stream()
                .map(range -> new StatusRange(range.lowerEndpoint(), range.upperEndpoint(), Status.UNTOUCHED))
                .toList();
    }

    Set<Range<Long>> gaps() {
        return Collections.unmodifiableSet(gaps.asRanges());
    }

    int gapCount() {
        return gaps.asRanges().size();
    }

    RunPhase phase(long offset) {
        if (offset < floor || gaps.contains(offset)) {
            return RunPhase.RUN_PHASE_DONE;
        }
        StatusRange run = runs.at(offset);
        return run == null ? RunPhase.RUN_PHASE_READY : run.status().phase();
    }

    /** Whether a record could be leased now. */
    boolean hasReady(long clockMs, long endOfLog) {
        return next < endOfLog || !runs.ready().isEmpty() || runs.hasWaited(clockMs);
    }

    // ---- rows

    /** Adds the state without the ranges, which have their own rows. */
    void addTo(QueueRow.Builder row) {
        row.setFloor(floor).setNext(next);
        gaps.asRanges()
                .forEach(
                        gap -> row.addGapsBuilder().setFrom(gap.lowerEndpoint()).setTo(gap.upperEndpoint()));
    }

    void load(QueueRow row) {
        floor = row.getFloor();
        next = row.getNext();
        row.getGapsList().forEach(gap -> gaps.add(Range.closedOpen(gap.getFrom(), gap.getTo())));
        for (QueueRun run : row.getRunsList()) {
            StatusRange range = StatusRange.of(run);
            set(range, range.status());
        }
    }
}
