package io.holdfast.chaos.check;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Checks a group whose members know no epoch of their ownership, and never lose their sessions. {@code offer} v, ok [partition, offset];
 * {@code handle} [[partition, first, last], ...]: a member works on these offsets, and then commits them.
 *
 * <ul>
 *   <li>two-owners: a member begins to work on a partition on which another one works
 *   <li>refused-commit: the commit of a member fails for certain
 *   <li>read-again: a member gets a record that was committed
 *   <li>unread: a record was acknowledged, and no member got it
 * </ul>
 */
public final class HandlerChecker extends Checker {
    private final Map<Long, Partition> partitions = new TreeMap<>();

    private static final class Partition {
        final List<Long> offered = new ArrayList<>();
        final RangeSet<Long> handled = TreeRangeSet.create();
        final Set<Long> working = new HashSet<>();
        long committed;
    }

    @Override
    public String name() {
        return "handlers";
    }

    @Override
    public Set<String> operations() {
        return Set.of("offer", "handle");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.f().equals("offer")) {
            if (event.type() == Type.OK) {
                partition(event.value()).offered.add(event.value().get(1).asLong());
            }
        } else if (event.type() == Type.INVOKE) {
            event.value().forEach(range -> begin(event, range));
        } else {
            event.value().forEach(range -> end(event, range));
            if (event.type() == Type.FAIL) {
                findings.add("refused-commit", "line " + event.index() + ": " + event.value());
            }
        }
    }

    private void begin(Event event, JsonNode range) {
        Partition partition = partition(range);
        long first = range.get(1).asLong();
        String what = "line " + event.index() + ": process " + event.process() + " got offset " + first
                + " of partition " + range.get(0);
        if (!partition.working.isEmpty()) {
            findings.add("two-owners", what + ", on which " + partition.working + " worked");
        }
        if (first < partition.committed) {
            findings.add("read-again", what + ", and " + partition.committed + " was committed");
        }
        partition.working.add(event.process());
        partition.handled.add(Range.closedOpen(first, range.get(2).asLong() + 1));
    }

    private void end(Event event, JsonNode range) {
        Partition partition = partition(range);
        partition.working.remove(event.process());
        if (event.type() == Type.OK) {
            partition.committed = Math.max(partition.committed, range.get(2).asLong() + 1);
        }
    }

    private Partition partition(JsonNode value) {
        return partitions.computeIfAbsent(value.get(0).asLong(), number -> new Partition());
    }

    @Override
    public Verdict finish() {
        partitions.forEach((number, partition) -> partition.offered.stream()
                .filter(offset -> !partition.handled.contains(offset))
                .forEach(offset -> findings.add("unread", "partition " + number + ": offset " + offset)));
        return findings.verdict(name());
    }
}
