package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Checks records with keys, whatever their partitions. Each value is sent once, and the values of a key rise. It excuses no rollback.
 *
 * <ul>
 *   <li>{@code keyed-produce} [key, value]
 *   <li>{@code keyed-follow} ok [reader, values]: what a reader of the whole topic got next
 *   <li>{@code keyed-consume} ok [group, values, epoch]: what a member got, before it acknowledged them. The epoch of its ownership rises
 *       with each owner, and is needed only with {@code keyed-committed}
 *   <li>{@code keyed-committed} ok [group, values, epoch]: the member has learned that these are committed
 *   <li>{@code keyed-work} ok [group, values]: what a worker got. Workers keep no order
 *   <li>{@code keyed-stored} ok [reader, values]: like {@code keyed-follow}, for a new reader after all faults
 * </ul>
 *
 * <p>The anomalies:
 *
 * <ul>
 *   <li>lost-write: acknowledged, and not stored at the end; skipped: a reader or a group has not got it at the end
 *   <li>duplicate: a reader got a value twice; reordered: a reader or a group first got a value after a later one of its key
 *   <li>read-again: a committed value was delivered again
 *   <li>phantom-value: never sent; aborted-read: read although its send had failed
 *   <li>no-final-read: lost records cannot be detected
 * </ul>
 */
public final class KeyOrderChecker extends Checker {
    public static final String PRODUCE = "keyed-produce";
    public static final String FOLLOW = "keyed-follow";
    public static final String CONSUME = "keyed-consume";
    public static final String COMMITTED = "keyed-committed";
    public static final String WORK = "keyed-work";
    public static final String STORED = "keyed-stored";

    private final Map<Long, Sent> sent = new TreeMap<>();
    private final Map<String, Long> lastAcknowledged = new HashMap<>();
    private final Map<String, Receiver> receivers = new TreeMap<>();

    private record Sent(String key, Event.Type outcome) {}

    /** A reader, or all members of a group. */
    private static final class Receiver {
        /** The values that it got, each with the highest epoch of its deliveries. */
        final Map<Long, Long> got = new HashMap<>();

        final Map<Long, Long> committedInEpoch = new HashMap<>();
        final Map<String, Long> lastOfKey = new HashMap<>();
        boolean isFinal;
    }

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public Set<String> operations() {
        return Set.of(PRODUCE, FOLLOW, CONSUME, COMMITTED, WORK, STORED);
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.f().equals(PRODUCE)) {
            produced(event);
        } else if (event.type() == Event.Type.OK) {
            Receiver receiver = receivers.computeIfAbsent(event.value().get(0).asString(), name -> new Receiver());
            receiver.isFinal |= event.f().equals(STORED);
            for (JsonNode value : event.value().get(1)) {
                if (event.f().equals(COMMITTED)) {
                    committed(event, receiver, value.asLong());
                } else {
                    received(event, receiver, value.asLong());
                }
            }
        }
    }

    private void produced(Event event) {
        String key = event.value().get(0).asString();
        long value = event.value().get(1).asLong();
        sent.put(value, new Sent(key, event.type()));
        if (event.type() == Event.Type.OK) {
            lastAcknowledged.merge(key, value, Math::max);
        }
    }

    /** Members write their lines in any order, so the epochs tell whether a delivery came after a commit. */
    private void committed(Event event, Receiver group, long value) {
        group.committedInEpoch.merge(value, epoch(event), Math::min);
        if (group.got.getOrDefault(value, 0L) > epoch(event)) {
            add("read-again", event, value);
        }
    }

    private void received(Event event, Receiver receiver, long value) {
        Sent known = sent.get(value);
        if (known == null) {
            add("phantom-value", event, value);
            return;
        }
        boolean isFirst = !receiver.got.containsKey(value);
        receiver.got.merge(value, epoch(event), Math::max);
        if (event.f().equals(WORK)) {
            return;
        }
        if (isFirst) {
            if (receiver.lastOfKey.merge(known.key, value, Math::max) > value) {
                add("reordered", event, value);
            }
        } else if (!event.f().equals(CONSUME)) {
            add("duplicate", event, value);
        } else if (epoch(event) >= receiver.committedInEpoch.getOrDefault(value, Long.MAX_VALUE)) {
            add("read-again", event, value);
        }
    }

    private static long epoch(Event event) {
        return event.value().path(2).asLong();
    }

    private void add(String anomaly, Event event, long value) {
        findings.add(
                anomaly, "value " + value + " for " + event.value().get(0).asString() + ", at index " + event.index());
    }

    @Override
    public Verdict finish() {
        if (receivers.values().stream().anyMatch(receiver -> receiver.isFinal)) {
            sent.forEach(this::finish);
        } else {
            findings.add("no-final-read", "the topic was not read from its start at the end");
        }
        return findings.verdict(name());
    }

    private void finish(long value, Sent known) {
        String record = "value " + value + " of key " + known.key;
        boolean wasRead = receivers.values().stream().anyMatch(receiver -> receiver.got.containsKey(value));
        if (wasRead && known.outcome == Event.Type.FAIL) {
            findings.add("aborted-read", record + " was read, but its send failed");
        }
        // A record without an answer can be stored after the final reads, but not after a later one of its key.
        if (known.outcome == Event.Type.OK || (wasRead && value < lastAcknowledged.getOrDefault(known.key, value))) {
            receivers.forEach((name, receiver) -> {
                if (!receiver.got.containsKey(value)) {
                    findings.add(receiver.isFinal ? "lost-write" : "skipped", record + " did not reach " + name);
                }
            });
        }
    }
}
