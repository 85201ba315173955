package io.holdfast.chaos.check;

import com.google.common.collect.Sets;
import io.holdfast.chaos.history.Event;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Checks prepared records against the database of their producers. Each value is sent once. It excuses no rollback of the cluster.
 *
 * <ul>
 *   <li>{@code prepared-send} value: ok if the cluster has acknowledged the prepared record
 *   <li>{@code prepared-decide} ok [value, isCommitted]: the only decision of the database. It commits only acknowledged values
 *   <li>{@code prepared-stored} ok [values, count]: the topic after all faults, and the number of records that are still prepared
 * </ul>
 *
 * <p>The anomalies:
 *
 * <ul>
 *   <li>lost: committed, and not in the topic; duplicated: twice in the topic; uncommitted: in the topic without a commit
 *   <li>unasked: acknowledged, and never decided, so the cluster has not asked; undecided: records are still prepared
 *   <li>no-final-read: lost records cannot be detected
 * </ul>
 */
public final class DecisionChecker extends Checker {
    public static final String SEND = "prepared-send";
    public static final String DECIDE = "prepared-decide";
    public static final String STORED = "prepared-stored";

    private final Set<Long> acknowledged = new TreeSet<>();
    private final Set<Long> decided = new HashSet<>();
    private final Set<Long> committed = new TreeSet<>();
    private boolean wasRead;

    @Override
    public String name() {
        return "prepared";
    }

    @Override
    public Set<String> operations() {
        return Set.of(SEND, DECIDE, STORED);
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.type() != Event.Type.OK) {
            return;
        }
        JsonNode value = event.value();
        switch (event.f()) {
            case SEND -> acknowledged.add(value.asLong());
            case DECIDE -> {
                decided.add(value.get(0).asLong());
                if (value.get(1).asBoolean()) {
                    committed.add(value.get(0).asLong());
                }
            }
            default -> compare(value.get(0), value.get(1).asLong());
        }
    }

    private void compare(JsonNode values, long undecided) {
        wasRead = true;
        Set<Long> stored = new TreeSet<>();
        for (JsonNode value : values) {
            if (!stored.add(value.asLong())) {
                findings.add("duplicated", "value " + value);
            }
        }
        Sets.difference(committed, stored).forEach(value -> findings.add("lost", "value " + value));
        Sets.difference(stored, committed).forEach(value -> findings.add("uncommitted", "value " + value));
        Sets.difference(acknowledged, decided).forEach(value -> findings.add("unasked", "value " + value));
        if (undecided > 0) {
            findings.add("undecided", undecided + " records");
        }
    }

    @Override
    public Verdict finish() {
        if (!wasRead) {
            findings.add("no-final-read", "the topic was not read at the end");
        }
        return findings.verdict(name());
    }
}
