package io.holdfast.chaos.check;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Knows which consumer is owed which message. A message is owed if the consumer takes its prefix, the creation of the consumer's destination
 * was answered before the send, and its removal had not begun at the acknowledgement. Calls come in the order of the history. Not
 * thread-safe.
 */
public final class MatrixLedger {
    /** A cell that was owed fewer messages proves too little. */
    static final int CELL_MIN = 5;

    private final Plan plan;
    /** By consumer, while its destination exists: the values that were sent to it and are not acknowledged. */
    private final Map<String, Set<Long>> underway = new HashMap<>();

    private final Map<Long, String> publisherOf = new HashMap<>();
    private final SetMultimap<String, Long> received = HashMultimap.create();
    private final SetMultimap<String, Long> missing = HashMultimap.create();
    private final Multiset<Cell> owed = HashMultiset.create();

    /** By name: the prefixes of the subjects to which a publisher sends, and of those that a consumer must get. */
    public record Plan(Map<String, List<String>> publishers, Map<String, List<String>> consumers) {}

    record Cell(String publisher, String consumer) {}

    public MatrixLedger(Plan plan) {
        this.plan = plan;
    }

    public void created(String consumer) {
        underway.putIfAbsent(consumer, new HashSet<>());
    }

    public void removing(String consumer) {
        underway.remove(consumer);
    }

    public void sending(String publisher, String prefix, long value) {
        publisherOf.put(value, publisher);
        underway.forEach((consumer, values) -> {
            if (plan.consumers().getOrDefault(consumer, List.of()).contains(prefix)) {
                values.add(value);
            }
        });
    }

    public void acknowledged(long value) {
        underway.forEach((consumer, values) -> {
            if (values.remove(value)) {
                owed.add(cell(consumer, value));
                if (!received.containsEntry(consumer, value)) {
                    missing.put(consumer, value);
                }
            }
        });
    }

    public void received(String consumer, long value) {
        received.put(consumer, value);
        missing.remove(consumer, value);
    }

    /** The values that a consumer is owed and has not received, rising. */
    public Set<Long> missing(String consumer) {
        return new TreeSet<>(missing.get(consumer));
    }

    public boolean hasEnough() {
        return cells().stream().allMatch(cell -> owed(cell) >= CELL_MIN);
    }

    /** The pairs that have a prefix in common. */
    List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        plan.publishers()
                .forEach((publisher, sent) -> plan.consumers().forEach((consumer, taken) -> {
                    if (!Collections.disjoint(sent, taken)) {
                        cells.add(new Cell(publisher, consumer));
                    }
                }));
        return cells;
    }

    int owed(Cell cell) {
        return owed.count(cell);
    }

    boolean wasSent(long value) {
        return publisherOf.containsKey(value);
    }

    Cell cell(String consumer, long value) {
        return new Cell(Objects.requireNonNull(publisherOf.get(value)), consumer);
    }
}
