package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.record.LogRecord;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Adds up the sizes of the values in ranges of committed records. It remembers running totals, so that it reads most records only once. In
 * memory only; any thread; reads from disk.
 */
public final class ValueBytes {
    private static final int MARK_RECORDS = 256;
    private static final int MARKS_MAX = 100_000;
    /** Most old records that are read for each sum, so that the settled ones after them need not be read at all. */
    private static final int STRAGGLERS_MAX = 1024;
    /** That is worth it if so many settled records follow for each of them. */
    private static final int SETTLED_PER_STRAGGLER = 64;

    private final RecordCache.View records;
    /** Bytes before an offset, from an arbitrary origin. */
    private final NavigableMap<Long, Long> marks = new TreeMap<>();

    ValueBytes(RecordCache.View records) {
        this.records = records;
    }

    public static int of(LogRecord record) {
        byte[] value = record.value();
        return value == null ? 0 : value.length;
    }

    int at(long offset) {
        RecordCache.Found found = records.at(offset);
        return found == null ? 0 : of(found.record());
    }

    /** @param backlog all ranges that are still of interest, by offset */
    synchronized long sum(List<StatusRange> backlog) {
        if (backlog.isEmpty()) {
            marks.clear();
            return 0;
        }
        long start = afterStragglers(backlog);
        marks.headMap(start).clear(); // the log may lose the records before it
        if (!marks.isEmpty()
                && marks.firstKey() > backlog.get(backlog.size() - 1).to()) {
            marks.clear();
        } else if (marks.size() > MARKS_MAX) {
            thinOut();
        }
        before(start);
        long sum = 0;
        for (StatusRange run : backlog) {
            sum += between(run.from(), run.to());
        }
        return sum;
    }

    /** Where the backlog begins without the few records that are far behind the others. */
    private static long afterStragglers(List<StatusRange> backlog) {
        long start = backlog.get(0).from();
        long end = start;
        long count = 0;
        for (StatusRange run : backlog) {
            if (count > STRAGGLERS_MAX) {
                break;
            }
            if (run.from() - end > count * SETTLED_PER_STRAGGLER) {
                start = run.from();
            }
            count += run.length();
            end = run.to();
        }
        return start;
    }

    private void thinOut() {
        boolean drops = false;
        for (Iterator<Long> all = marks.keySet().iterator(); all.hasNext(); drops = !drops) {
            all.next();
            if (drops) {
                all.remove();
            }
        }
    }

    synchronized long between(long from, long to) {
        if (!marks.isEmpty() && to < marks.firstKey()) {
            return add(from, to, 0, false);
        }
        long before = before(from);
        return before(to) - before;
    }

    private long before(long offset) {
        Map.Entry<Long, Long> mark = marks.floorEntry(offset);
        long total;
        if (mark != null) {
            total = add(mark.getKey(), offset, mark.getValue(), true);
        } else {
            Map.Entry<Long, Long> first = marks.firstEntry();
            total = first == null ? 0 : first.getValue() - add(offset, first.getKey(), 0, false);
        }
        marks.put(offset, total);
        return total;
    }

    private long add(long from, long to, long start, boolean setsMarks) {
        long total = start;
        for (long offset = from; offset < to; offset = Math.max(offset + 1, records.endOfGap(offset))) {
            if (setsMarks && offset % MARK_RECORDS == 0) {
                marks.put(offset, total);
            }
            total += at(offset);
        }
        return total;
    }
}
