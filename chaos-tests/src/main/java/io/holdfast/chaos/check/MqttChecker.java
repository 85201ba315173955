package io.holdfast.chaos.check;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks subscriptions that match all messages. {@code mqtt-publish} [name, v]: each value once, and the values of a name rise. {@code
 * mqtt-receive} null, ok [subscription, name, v, qos]. {@code mqtt-resume} null, ok [client, whether its session was present]. {@code
 * mqtt-retained} [name], ok [name, v]. {@code mqtt-end} null, ok [subscription, ...]: these have had time to get everything.
 * {@code mqtt-fencing} null, ok []: the cluster fences the earlier connections of a client. Histories of old versions lack it.
 *
 * <ul>
 *   <li>lost: acknowledged, and not received by a subscription at the end
 *   <li>duplicated: received twice at QoS 2; unexpected: never published under this name
 *   <li>reordered: an acknowledged value first arrived after a higher one of its name. The subscription "shared" may do so
 *   <li>overtaken: the same for a value that its publisher has given up. Only with fencing, and without a rollback
 *   <li>stale: the retained value was acknowledged, but so was a higher one before the read began
 *   <li>forgotten: a stored session was not present
 * </ul>
 */
public final class MqttChecker extends Checker {
    private static final String SHARED = "shared";
    private static final int EXACTLY_ONCE = 2;

    private final Set<Message> published = new HashSet<>();
    private final Set<Message> acknowledged = new HashSet<>();
    private final Map<String, Long> lastAcknowledgedByName = new HashMap<>();
    /** By subscription, in the order of their first arrival. */
    private final Map<String, Set<Message>> received = new HashMap<>();
    /** By the process that reads a retained message. */
    private final Map<Long, Long> lastAcknowledgedBeforeRead = new HashMap<>();

    private final SetMultimap<String, Message> receivedSinceRollback = HashMultimap.create();
    /** Unanswered at a rollback, or still on their way to a subscription. */
    private final Set<Message> mayBeStoredTwice = new HashSet<>();

    private final List<String> ended = new ArrayList<>();

    private boolean isFencing;

    private record Message(String name, long value) {
        static Message at(JsonNode list, int index) {
            return new Message(list.get(index).asString(), list.get(index + 1).asLong());
        }
    }

    @Override
    public String name() {
        return "mqtt";
    }

    @Override
    public Set<String> operations() {
        return Set.of("mqtt-publish", "mqtt-receive", "mqtt-resume", "mqtt-retained", "mqtt-end", "mqtt-fencing");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.type() == Type.INVOKE) {
            began(event);
        } else if (event.type() == Type.OK) {
            succeeded(event);
        }
    }

    private void began(Event event) {
        if (event.f().equals("mqtt-publish")) {
            published.add(Message.at(event.value(), 0));
        } else if (event.f().equals("mqtt-retained")) {
            long last = lastAcknowledgedByName.getOrDefault(event.value().get(0).asString(), Long.MIN_VALUE);
            lastAcknowledgedBeforeRead.put(event.process(), last);
        }
    }

    private void succeeded(Event event) {
        JsonNode value = event.value();
        switch (event.f()) {
            case "mqtt-publish" -> {
                Message message = Message.at(value, 0);
                if (!event.isAtRisk()) {
                    acknowledged.add(message);
                    lastAcknowledgedByName.merge(message.name(), message.value(), Math::max);
                }
            }
            case "mqtt-receive" ->
                received(
                        value.get(0).asString(),
                        Message.at(value, 1),
                        value.get(3).asInt());
            case "mqtt-retained" -> readRetained(event.process(), Message.at(value, 0));
            case "mqtt-resume" -> {
                if (!value.get(1).asBoolean()) {
                    findings.add("forgotten", "the session of " + value.get(0).asString());
                }
            }
            case "mqtt-fencing" -> isFencing = true;
            default -> value.forEach(subscription -> ended.add(subscription.asString()));
        }
    }

    private void received(String subscription, Message message, int qos) {
        receivedBy(subscription).add(message);
        boolean isNew = receivedSinceRollback.put(subscription, message);
        if (!published.contains(message)) {
            findings.add("unexpected", message + " by " + subscription);
        } else if (!isNew && qos == EXACTLY_ONCE && !mayBeStoredTwice.contains(message)) {
            findings.add("duplicated", message + " by " + subscription);
        }
    }

    private Set<Message> receivedBy(String subscription) {
        return received.computeIfAbsent(subscription, absent -> new LinkedHashSet<>());
    }

    /** A message in doubt may take effect at any later time. */
    private void readRetained(long process, Message message) {
        long last = lastAcknowledgedBeforeRead.getOrDefault(process, Long.MIN_VALUE);
        if (!published.contains(message)) {
            findings.add("unexpected", "retained " + message);
        } else if (acknowledged.contains(message) && message.value() < last) {
            findings.add("stale", message + " after the acknowledgement of " + last);
        }
    }

    /** No acknowledgement of a consumer is confirmed, so each may be undone. */
    @Override
    public void rollBack(Rollback rollback) {
        isFencing = false;
        receivedSinceRollback.clear();
        mayBeStoredTwice.addAll(Sets.difference(published, acknowledged));
        received.values().forEach(arrived -> mayBeStoredTwice.addAll(Sets.difference(published, arrived)));
    }

    @Override
    public Verdict finish() {
        for (String subscription : ended) {
            acknowledged.stream()
                    .filter(message -> !receivedBy(subscription).contains(message))
                    .forEach(message -> findings.add("lost", message + " by " + subscription));
        }
        received.keySet().stream().filter(name -> !name.equals(SHARED)).forEach(this::checkOrder);
        return findings.verdict(name());
    }

    private void checkOrder(String subscription) {
        Map<String, Long> highestByName = new HashMap<>();
        for (Message message : receivedBy(subscription)) {
            boolean isAcknowledged = acknowledged.contains(message);
            if (isAcknowledged || isFencing) {
                long highest = highestByName.merge(message.name(), message.value(), Math::max);
                if (highest > message.value()) {
                    findings.add(
                            isAcknowledged ? "reordered" : "overtaken",
                            message + " after " + highest + " by " + subscription);
                }
            }
        }
    }
}
