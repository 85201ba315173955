package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks a table with the last value of each key. {@code put} [key, value]: the values of a key rise, and are written one after the other;
 * {@code scan} null, ok [[key, value], ...]: all records in their order. After a put that ended with info, its key gets no more values.
 *
 * <ul>
 *   <li>lost: for a key, a scan finds no value or an older one than was acknowledged before the scan began
 *   <li>backwards: an older value of a key is after a newer one; duplicated: a value is twice in a scan
 *   <li>aborted: a scan finds a value whose put had failed; unexpected: a value that was never put
 *   <li>unread: there are puts, and no completed scan since the last rollback
 * </ul>
 */
public final class TableChecker extends Checker {
    private final Map<Long, Map<Long, Fate>> keys = new HashMap<>();
    /** The last acknowledged value of each key. */
    private final Map<Long, Long> newest = new HashMap<>();
    /** The same without the puts that are at risk. */
    private final Map<Long, Long> lasting = new HashMap<>();
    /** The values that each running scan must find, by process. */
    private final Map<Long, Map<Long, Long>> expected = new HashMap<>();

    private boolean scanned;

    private static final class Fate {
        private boolean failed;
        private boolean seen;
    }

    @Override
    public String name() {
        return "table";
    }

    @Override
    public Set<String> operations() {
        return Set.of("put", "scan");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.f().equals("put")) {
            put(event, event.value().get(0).asLong(), event.value().get(1).asLong());
        } else if (event.type() == Type.INVOKE) {
            expected.put(event.process(), new HashMap<>(newest));
        } else {
            Map<Long, Long> least = expected.remove(event.process());
            if (event.type() == Type.OK && least != null) {
                scanned = true;
                scan(event.value(), least);
            }
        }
    }

    private void put(Event event, long key, long value) {
        switch (event.type()) {
            case INVOKE -> keys.computeIfAbsent(key, k -> new HashMap<>()).put(value, new Fate());
            case OK -> {
                newest.merge(key, value, Math::max);
                if (!event.isAtRisk()) {
                    lasting.merge(key, value, Math::max);
                }
            }
            case FAIL -> keys.getOrDefault(key, Map.of()).getOrDefault(value, new Fate()).failed = true;
            case INFO -> {}
        }
    }

    private void scan(JsonNode found, Map<Long, Long> least) {
        Map<Long, Long> last = new HashMap<>();
        for (JsonNode one : found) {
            long key = one.get(0).asLong();
            long value = one.get(1).asLong();
            Fate fate = keys.getOrDefault(key, Map.of()).get(value);
            if (fate == null) {
                findings.add("unexpected", "key " + key + ", value " + value);
                continue;
            }
            fate.seen = true;
            Long before = last.put(key, value);
            if (before != null && before == value) {
                findings.add("duplicated", "key " + key + ", value " + value);
            } else if (before != null && before > value) {
                findings.add("backwards", "key " + key + ", value " + value + " after " + before);
            }
        }
        least.forEach((key, value) -> {
            Long there = last.get(key);
            if (there == null || there < value) {
                findings.add("lost", "key " + key + ", value " + value + ", there is " + there);
            }
        });
    }

    @Override
    public void rollBack(Rollback rollback) {
        newest.clear();
        newest.putAll(lasting);
        expected.clear();
        scanned = false;
    }

    @Override
    public Verdict finish() {
        keys.forEach((key, values) -> values.forEach((value, fate) -> {
            if (fate.failed && fate.seen) {
                findings.add("aborted", "key " + key + ", value " + value);
            }
        }));
        if (!newest.isEmpty() && !scanned) {
            findings.add("unread", newest.size() + " keys");
        }
        return findings.verdict(name());
    }
}
