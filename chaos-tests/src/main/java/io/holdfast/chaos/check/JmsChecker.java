package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks transactions of JMS. {@code jms-send} [group, values]: one transaction, and the values of a group rise. {@code jms-relayed}
 * [values, dead values]: what further transactions have moved to another queue, in its order, and the dead letters.
 *
 * <ul>
 *   <li>lost: committed, and not relayed; partial: only a part of a transaction was relayed; duplicated: relayed twice
 *   <li>aborted: relayed although it was rolled back; unexpected: never sent; dead: a dead letter; unread: there are sends, and no {@code jms-relayed}
 *   <li>reordered: relayed after a later value of its group, if both commits were acknowledged
 * </ul>
 */
public final class JmsChecker extends Checker {
    private record Sent(String group, List<Long> values, Type outcome) {}

    private final Map<Long, Sent> byValue = new HashMap<>();
    private boolean isRead;

    @Override
    public String name() {
        return "jms";
    }

    @Override
    public Set<String> operations() {
        return Set.of("jms-send", "jms-relayed");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.f().equals("jms-send")) {
            Sent sent = new Sent(
                    event.value().get(0).asString(), values(event.value().get(1)), event.outcome());
            sent.values.forEach(value -> byValue.put(value, sent));
        } else if (event.type() == Type.OK) {
            isRead = true;
            check(values(event.value().get(0)));
            values(event.value().get(1)).forEach(value -> findings.add("dead", "value " + value));
        }
    }

    private static List<Long> values(JsonNode list) {
        return list.valueStream().map(JsonNode::asLong).toList();
    }

    private void check(List<Long> relayed) {
        Set<Long> seen = new HashSet<>();
        Map<String, Long> highest = new HashMap<>();
        for (long value : relayed) {
            Sent sent = byValue.get(value);
            if (!seen.add(value)) {
                findings.add("duplicated", "value " + value);
            } else if (sent == null || sent.outcome == Type.FAIL) {
                findings.add(sent == null ? "unexpected" : "aborted", "value " + value);
            } else if (sent.outcome == Type.OK && highest.merge(sent.group, value, Math::max) > value) {
                findings.add("reordered", "value " + value + " of group " + sent.group);
            }
        }
        for (Sent sent : new HashSet<>(byValue.values())) {
            boolean hasAny = sent.values.stream().anyMatch(seen::contains);
            if (!seen.containsAll(sent.values) && (hasAny || sent.outcome == Type.OK)) {
                findings.add(hasAny ? "partial" : "lost", "values " + sent.values);
            }
        }
    }

    @Override
    public Verdict finish() {
        if (!byValue.isEmpty() && !isRead) {
            findings.add("unread", byValue.size() + " values");
        }
        return findings.verdict(name());
    }
}
