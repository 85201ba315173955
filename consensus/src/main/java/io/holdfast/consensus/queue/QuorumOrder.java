package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.StatusRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The order of a quorum queue of RabbitMQ 4, for one group in one partition. Records that have returned come first. Of the others, the oldest
 * follows after two with a high priority, so none waits forever. In memory only: a new leader begins with high records. Any thread.
 */
final class QuorumOrder {
    /** The lowest high priority. */
    static final int HIGH = 5;

    private static final int HIGH_IN_A_ROW = 2;

    /** The offsets in the last order that take no turn, because they were delivered before. */
    private Set<Long> returned = Set.of();

    private long turns;

    /**
     * @param high the first deliverable records with a high priority, one in each range
     * @param byOffset the deliverable records of all priorities
     * @param max the most records that the caller needs
     */
    synchronized Candidates arrange(List<StatusRange> high, Candidates byOffset, int max) {
        if (high.isEmpty()) {
            returned = Set.of();
            return byOffset;
        }
        List<StatusRange> oldest = first(byOffset, max);
        Map<Long, StatusRange> order = new LinkedHashMap<>();
        Stream.concat(high.stream(), oldest.stream())
                .filter(record -> record.status().delivered() > 0)
                .forEach(record -> order.put(record.from(), record));
        returned = new HashSet<>(order.keySet());
        Iterator<StatusRange> nextHigh = high.iterator();
        Iterator<StatusRange> nextOldest = oldest.iterator();
        for (long turn = turns; nextHigh.hasNext() || nextOldest.hasNext(); turn++) {
            if (turn % (HIGH_IN_A_ROW + 1) == HIGH_IN_A_ROW || !addNext(nextHigh, order)) {
                addNext(nextOldest, order);
            }
        }
        return Candidates.of(List.copyOf(order.values()));
    }

    private static List<StatusRange> first(Candidates candidates, int max) {
        List<StatusRange> records = new ArrayList<>();
        for (long offset = candidates.next(); offset >= 0 && records.size() < max; offset = candidates.next()) {
            records.add(new StatusRange(offset, offset + 1, candidates.statusAt(offset)));
        }
        return records;
    }

    /** False if the order has all of these records already. */
    private static boolean addNext(Iterator<StatusRange> records, Map<Long, StatusRange> order) {
        while (records.hasNext()) {
            StatusRange record = records.next();
            if (order.putIfAbsent(record.from(), record) == null) {
                return true;
            }
        }
        return false;
    }

    /** A member gets these records of the last order. */
    synchronized void served(List<RecordSelector.Chosen> chosen) {
        turns += chosen.stream().filter(one -> !returned.contains(one.offset())).count();
    }
}
