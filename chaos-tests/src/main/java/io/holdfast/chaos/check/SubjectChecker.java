package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks publish and subscribe. {@code subject-publish} [way, v], each value once; its subject is for the one subscriber or group of that
 * way: follow, lease or live. {@code subject-receive} null, ok [way, [[v, partition, offset], ...]]; only the way follow has places. {@code
 * subject-end} way: its subscriber has had time to receive everything. {@code subject-probe} [node, subject] after all faults: ok if a
 * message from that node has reached the open subscription.
 *
 * <ul>
 *   <li>lost: acknowledged for follow or lease, and not received at the end
 *   <li>duplicated: received twice by follow or live; reordered: follow has gone back in a partition
 *   <li>foreign: received although the filter does not match; aborted: received although it was refused; unexpected: never published
 *   <li>unknown-subscription: a probe has failed
 * </ul>
 */
public final class SubjectChecker extends Checker {
    private final Map<Long, Message> messages = new HashMap<>();
    private final Map<Integer, Long> followedOffsets = new HashMap<>();
    private final Set<String> ended = new HashSet<>();

    private static final class Message {
        final String way;
        Type published = Type.INVOKE;
        int received;

        Message(String way) {
            this.way = way;
        }
    }

    @Override
    public String name() {
        return "subjects";
    }

    @Override
    public Set<String> operations() {
        return Set.of("subject-publish", "subject-receive", "subject-end", "subject-probe");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        JsonNode value = event.value();
        if (event.f().equals("subject-publish")) {
            messages.computeIfAbsent(
                                    value.get(1).asLong(),
                                    v -> new Message(value.get(0).asString()))
                            .published =
                    event.outcome();
        } else if (event.f().equals("subject-probe") && event.type() == Type.FAIL) {
            findings.add("unknown-subscription", "node " + value.get(0) + " does not reach " + value.get(1));
        } else if (event.f().equals("subject-receive") && event.type() == Type.OK) {
            value.get(1).forEach(one -> received(value.get(0).asString(), one));
        } else if (event.f().equals("subject-end") && event.type() == Type.OK) {
            ended.add(value.asString());
        }
    }

    private void received(String way, JsonNode one) {
        long value = one.get(0).asLong();
        Message message = messages.get(value);
        if (message == null || !message.way.equals(way)) {
            findings.add(message == null ? "unexpected" : "foreign", "value " + value + " by " + way);
            return;
        }
        if (++message.received > 1 && !way.equals("lease")) {
            findings.add("duplicated", "value " + value + " by " + way);
        } else if (way.equals("follow")) {
            long offset = one.get(2).asLong();
            Long before = followedOffsets.put(one.get(1).asInt(), offset);
            if (before != null && before >= offset) {
                findings.add("reordered", "offset " + offset + " after " + before + " in partition " + one.get(1));
            }
        }
    }

    /** In a restored topic, the follower starts again. */
    @Override
    public void rollBack(Rollback rollback) {
        if (rollback == Rollback.RESTORE) {
            followedOffsets.clear();
            messages.values().stream()
                    .filter(message -> message.way.equals("follow"))
                    .forEach(message -> message.received = 0);
        }
    }

    @Override
    public Verdict finish() {
        messages.forEach((value, message) -> {
            if (message.received > 0 && message.published == Type.FAIL) {
                findings.add("aborted", "value " + value + " by " + message.way);
            }
            if (message.received == 0 && message.published == Type.OK && ended.contains(message.way)) {
                findings.add("lost", "value " + value + " by " + message.way);
            }
        });
        return findings.verdict(name());
    }
}
