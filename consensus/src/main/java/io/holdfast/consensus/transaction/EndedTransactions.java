package io.holdfast.consensus.transaction;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.internal.v1.EndedTransactionRow;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The last transaction of each producer that has ended in a partition, to refuse its late writes. Part of {@link OpenTransactions}.
 *
 * <p>Some applications use a new producer for each transaction, so rows must be forgotten. The latest deadline of the forgotten rows stays,
 * and every transaction with a deadline up to it counts as ended. A late write is therefore refused whatever the clocks say. The clock only
 * decides when a row is forgotten.
 */
final class EndedTransactions {
    /** So many rows stay however old they are, so that a clock that is far ahead refuses no open transaction. */
    static final int ROWS_MIN = 1000;

    static final int ROWS_MAX = 100_000;
    /** How long after its deadline a row stays. It allows for differences between the clocks of nodes. */
    static final long KEEP_MS = TimeUnit.MINUTES.toMillis(10);

    private record Age(long deadlineMs, long producerId) {}

    private final Map<Long, EndedTransactionRow> byProducer = new HashMap<>();
    private final TreeSet<Age> oldestFirst =
            new TreeSet<>(Comparator.comparingLong(Age::deadlineMs).thenComparingLong(Age::producerId));
    /** Producers that changed since the last checkpoint. */
    private final Set<Long> dirty = new HashSet<>();

    private long forgottenUntilMs = Long.MIN_VALUE;

    boolean includes(TransactionStamp stamp) {
        EndedTransactionRow last = byProducer.get(stamp.getProducerId());
        return stamp.getDeadlineMs() <= forgottenUntilMs || (last != null && stamp.getNumber() <= last.getNumber());
    }

    void add(long producerId, long number, long deadlineMs, long nowMs) {
        EndedTransactionRow last = byProducer.getOrDefault(producerId, EndedTransactionRow.getDefaultInstance());
        oldestFirst.remove(new Age(last.getDeadlineMs(), producerId));
        put(
                producerId,
                EndedTransactionRow.newBuilder()
                        .setNumber(Math.max(number, last.getNumber()))
                        .setDeadlineMs(Math.max(deadlineMs, last.getDeadlineMs()))
                        .build());
        dirty.add(producerId);
        while (size() > ROWS_MAX || (size() > ROWS_MIN && oldestFirst.first().deadlineMs < nowMs - KEEP_MS)) {
            forget(oldestFirst.first());
        }
    }

    private void forget(Age oldest) {
        oldestFirst.remove(oldest);
        byProducer.remove(oldest.producerId);
        dirty.add(oldest.producerId);
        forgottenUntilMs = Math.max(forgottenUntilMs, oldest.deadlineMs);
    }

    int size() {
        return byProducer.size();
    }

    // ---- rows

    void put(long producerId, EndedTransactionRow row) {
        byProducer.put(producerId, row);
        oldestFirst.add(new Age(row.getDeadlineMs(), producerId));
    }

    void loadHead(ComponentRows rows) throws IOException {
        byte[] head = rows.get(rows.headKey());
        if (head != null) {
            forgottenUntilMs = EndedTransactionRow.parseFrom(head).getDeadlineMs();
        }
    }

    void store(ComponentRows rows, Update checkpoint) {
        for (long producerId : dirty) {
            rows.put(checkpoint, rows.keyOf(producerId), byProducer.get(producerId));
        }
        if (!dirty.isEmpty() && forgottenUntilMs != Long.MIN_VALUE) {
            rows.put(
                    checkpoint,
                    rows.headKey(),
                    EndedTransactionRow.newBuilder()
                            .setDeadlineMs(forgottenUntilMs)
                            .build());
        }
        dirty.clear();
    }
}
