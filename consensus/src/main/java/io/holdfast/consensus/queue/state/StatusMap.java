package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.RunPhase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The status of each offset from the floor up to the first offset that was never delivered, stored as ranges of equal statuses. Indexes
 * find ready, overdue and waiting ranges without a search. Not thread-safe.
 */
public final class StatusMap {
    /** A range whose lease ends, or whose retry is due, at this time. */
    private record Due(long ms, long from) {}

    private static final Comparator<Due> BY_TIME =
            Comparator.comparingLong(Due::ms).thenComparingLong(Due::from);

    /** Number of offsets whose ranges are stored in one row. */
    private static final long ROW_OFFSETS = 1024;

    private final NavigableMap<Long, StatusRange> runs = new TreeMap<>();
    /** Rows that have changed since they were stored: the offsets in which their ranges begin, divided by {@link #ROW_OFFSETS}. */
    private final Set<Long> changedRows = new HashSet<>();

    private final NavigableMap<Long, StatusRange> ready = new TreeMap<>();
    private final NavigableSet<Due> leases = new TreeSet<>(BY_TIME);
    private final NavigableSet<Due> waits = new TreeSet<>(BY_TIME);
    private final Map<RunPhase, Long> records = new EnumMap<>(RunPhase.class);
    private final Map<String, Long> leasedBy = new HashMap<>();
    /** Members that hold only one record and have received no other since; by member. */
    private final Map<String, StatusRange> alone = new HashMap<>();

    public Collection<StatusRange> all() {
        return Collections.unmodifiableCollection(runs.values());
    }

    /** The ranges that end after this offset, by offset. */
    public Collection<StatusRange> from(long offset) {
        StatusRange first = at(offset);
        return Collections.unmodifiableCollection(
                runs.tailMap(first == null ? offset : first.from()).values());
    }

    public int size() {
        return runs.size();
    }

    @Nullable
    StatusRange first() {
        return runs.isEmpty() ? null : runs.firstEntry().getValue();
    }

    /** The range that contains this offset; null if there is none. */
    public @Nullable StatusRange at(long offset) {
        Map.Entry<Long, StatusRange> entry = runs.floorEntry(offset);
        return entry != null && entry.getValue().to() > offset ? entry.getValue() : null;
    }

    /** The ranges that overlap [from, to), cut to these bounds. */
    public List<StatusRange> within(long from, long to) {
        List<StatusRange> found = new ArrayList<>();
        Map.Entry<Long, StatusRange> entry = runs.floorEntry(from);
        if (entry == null || entry.getValue().to() <= from) {
            entry = runs.higherEntry(from);
        }
        while (entry != null && entry.getKey() < to) {
            StatusRange run = entry.getValue();
            found.add(new StatusRange(Math.max(run.from(), from), Math.min(run.to(), to), run.status()));
            entry = runs.higherEntry(entry.getKey());
        }
        return found;
    }

    /** Sets the status of the offsets [from, to). */
    void set(long from, long to, Status status) {
        if (from >= to) {
            return;
        }
        clear(from, to);
        long start = from;
        long end = to;
        Map.Entry<Long, StatusRange> left = runs.lowerEntry(from);
        if (left != null
                && left.getValue().to() == from
                && left.getValue().status().equals(status)) {
            start = left.getKey();
            drop(left.getValue());
        }
        StatusRange right = runs.get(to);
        if (right != null && right.status().equals(status)) {
            end = right.to();
            drop(right);
        }
        put(new StatusRange(start, end, status));
    }

    /** Removes the offsets [from, to). */
    void clear(long from, long to) {
        cut(from);
        cut(to);
        new ArrayList<>(runs.subMap(from, true, to, false).values()).forEach(this::drop);
    }

    void clear() {
        new ArrayList<>(runs.values()).forEach(this::drop);
    }

    private void cut(long at) {
        StatusRange run = at(at);
        if (run != null && run.from() < at) {
            drop(run);
            put(new StatusRange(run.from(), at, run.status()));
            put(new StatusRange(at, run.to(), run.status()));
        }
    }

    private void put(StatusRange run) {
        runs.put(run.from(), run);
        changedRows.add(run.from() / ROW_OFFSETS);
        Status status = run.status();
        records.merge(status.phase(), run.length(), Long::sum);
        switch (status.phase()) {
            case RUN_PHASE_READY -> ready.put(run.from(), run);
            case RUN_PHASE_LEASED -> {
                leases.add(new Due(status.leaseEndMs(), run.from()));
                leasedBy.merge(status.member(), run.length(), Long::sum);
                if (status.alone()) {
                    alone.put(status.member(), run);
                }
            }
            case RUN_PHASE_WAITING -> waits.add(new Due(status.dueMs(), run.from()));
            default -> {}
        }
    }

    private void drop(StatusRange run) {
        runs.remove(run.from());
        changedRows.add(run.from() / ROW_OFFSETS);
        Status status = run.status();
        records.merge(status.phase(), -run.length(), Long::sum);
        switch (status.phase()) {
            case RUN_PHASE_READY -> ready.remove(run.from());
            case RUN_PHASE_LEASED -> {
                leases.remove(new Due(status.leaseEndMs(), run.from()));
                leasedBy.computeIfPresent(
                        status.member(), (member, count) -> count == run.length() ? null : count - run.length());
                if (status.alone()) {
                    alone.remove(status.member());
                }
            }
            case RUN_PHASE_WAITING -> waits.remove(new Due(status.dueMs(), run.from()));
            default -> {}
        }
    }

    // ---- rows

    /** The rows that have changed since the last call, by number. A row without ranges must be deleted. */
    Map<Long, QueueRow> takeChangedRows() {
        Map<Long, QueueRow> changed = new TreeMap<>();
        for (long number : changedRows) {
            QueueRow.Builder row = QueueRow.newBuilder();
            runs.subMap(number * ROW_OFFSETS, (number + 1) * ROW_OFFSETS)
                    .values()
                    .forEach(run -> row.addRuns(run.row()));
            changed.put(number, row.build());
        }
        changedRows.clear();
        return changed;
    }

    // ---- questions

    public long records(RunPhase phase) {
        return records.getOrDefault(phase, 0L);
    }

    /** Number of leased records per member. */
    public Map<String, Long> leasedBy() {
        return Collections.unmodifiableMap(leasedBy);
    }

    /** Members that hold only one record and have received no other since, with that record. */
    public Map<String, StatusRange> alone() {
        return Collections.unmodifiableMap(alone);
    }

    /** Leased ranges, in the order in which the leases end. */
    public List<StatusRange> leased() {
        return due(leases, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** Ranges whose lease a transaction has frozen, by offset. */
    List<StatusRange> frozen() {
        return due(leases.tailSet(new Due(Long.MAX_VALUE, 0), true), Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** Ready ranges, by offset. */
    public Collection<StatusRange> ready() {
        return ready.values();
    }

    /** Ready ranges that end after this offset, by offset. */
    public Collection<StatusRange> readyFrom(long offset) {
        StatusRange first = at(offset);
        return ready.tailMap(first == null ? offset : first.from()).values();
    }

    /** Waiting ranges whose retry is due, earliest first, at most {@code max}. */
    public List<StatusRange> waited(long clockMs, int max) {
        return due(waits, clockMs, max);
    }

    /** Ranges whose lease is overdue, at most {@code max}. */
    public List<StatusRange> overdue(long clockMs, int max) {
        return due(leases, clockMs, max);
    }

    /** The same among the ranges that a filter takes. */
    public List<StatusRange> overdue(long clockMs, int max, Predicate<Status> filter) {
        return due(leases, clockMs, max, filter);
    }

    private List<StatusRange> due(NavigableSet<Due> set, long clockMs, int max) {
        return due(set, clockMs, max, any -> true);
    }

    private List<StatusRange> due(NavigableSet<Due> set, long clockMs, int max, Predicate<Status> filter) {
        List<StatusRange> due = new ArrayList<>();
        for (Due one : set.headSet(new Due(clockMs, Long.MAX_VALUE), true)) {
            if (due.size() == max) {
                break;
            }
            StatusRange run = runs.get(one.from);
            if (run == null) {
                throw new IllegalStateException("no run at " + one.from);
            }
            if (filter.test(run.status())) {
                due.add(run);
            }
        }
        return due;
    }

    /** Whether the retry of a waiting range is due. */
    boolean hasWaited(long clockMs) {
        return !waits.isEmpty() && waits.first().ms <= clockMs;
    }

    /** Whether the passage of time can change the state. */
    boolean isTimed() {
        return !leases.isEmpty() || !waits.isEmpty();
    }
}
