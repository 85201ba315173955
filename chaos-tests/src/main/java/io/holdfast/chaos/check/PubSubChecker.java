package io.holdfast.chaos.check;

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
 * Checks a topic of Google Pub/Sub with ordered subscriptions. {@code pubsub-publish} [key, [v, ...]]; the values of a key rise, and the
 * empty key has no order. {@code pubsub-receive} null, ok [subscription, key, v, message id, processed, arrival]; the optional
 * arrival is the number of lines when the message reached the client. A message that is not processed
 * gets a nack. {@code pubsub-ack} [subscription, message id], only with exactly-once delivery. {@code pubsub-end} null, ok [subscription,
 * ...]: these have had time to deliver everything. A publisher's retry may store a value again, at any later place and with another id.
 *
 * <ul>
 *   <li>lost: confirmed, and not processed from a subscription at the end
 *   <li>reordered: confirmed, and first received after a later value of its key
 *   <li>returned: received, and it arrived after its acknowledgement was confirmed
 *   <li>acknowledged-twice: the acknowledgements of two deliveries of a message were confirmed
 *   <li>unexpected: never published with this key
 * </ul>
 */
public final class PubSubChecker extends Checker {
    private final Set<Message> published = new HashSet<>();
    private final Set<Message> confirmed = new HashSet<>();
    /** In the order of their first deliveries. */
    private final Set<Copy> received = new LinkedHashSet<>();

    private final Set<Copy> processed = new HashSet<>();
    private final Map<Ack, Confirmation> acknowledged = new HashMap<>();

    private final List<String> ended = new ArrayList<>();

    private record Message(String key, long value) {}

    private record Copy(String subscription, Message message) {}

    private record Ack(String subscription, String messageId) {}

    private record Confirmation(long index, boolean isAtRisk) {}

    @Override
    public String name() {
        return "pubsub";
    }

    @Override
    public Set<String> operations() {
        return Set.of("pubsub-publish", "pubsub-receive", "pubsub-ack", "pubsub-end");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        JsonNode value = event.value();
        if (event.f().equals("pubsub-publish")) {
            Set<Message> messages = event.outcome() == Type.OK ? confirmed : published;
            value.get(1).forEach(one -> messages.add(new Message(value.get(0).asString(), one.asLong())));
        } else if (event.type() == Type.OK) {
            switch (event.f()) {
                case "pubsub-receive" -> received(value);
                case "pubsub-ack" ->
                    acknowledged(new Ack(value.get(0).asString(), value.get(1).asString()), event);
                default -> value.forEach(subscription -> ended.add(subscription.asString()));
            }
        }
    }

    private void received(JsonNode value) {
        Message message = new Message(value.get(1).asString(), value.get(2).asLong());
        Copy copy = new Copy(value.get(0).asString(), message);
        String id = value.get(3).asString();
        received.add(copy);
        if (value.get(4).asBoolean()) {
            processed.add(copy);
        }
        if (!published.contains(message)) {
            findings.add("unexpected", copy.toString());
        }
        Confirmation ack = acknowledged.get(new Ack(copy.subscription(), id));
        if (ack != null && ack.index() < value.path(5).asLong(Long.MAX_VALUE)) {
            findings.add("returned", copy + " with the id " + id);
        }
    }

    private void acknowledged(Ack ack, Event event) {
        if (acknowledged.put(ack, new Confirmation(event.index(), event.isAtRisk())) != null) {
            findings.add("acknowledged-twice", ack.toString());
        }
    }

    @Override
    public void rollBack(Rollback rollback) {
        acknowledged.values().removeIf(ack -> rollback.mayRepeat(ack.isAtRisk()));
    }

    @Override
    public Verdict finish() {
        for (String subscription : ended) {
            confirmed.stream()
                    .map(message -> new Copy(subscription, message))
                    .filter(copy -> !processed.contains(copy))
                    .forEach(copy -> findings.add("lost", copy.toString()));
        }
        Map<List<String>, Long> highest = new HashMap<>();
        for (Copy copy : received) {
            Message message = copy.message();
            long latest = highest.merge(List.of(copy.subscription(), message.key()), message.value(), Math::max);
            if (latest > message.value() && !message.key().isEmpty() && confirmed.contains(message)) {
                findings.add("reordered", copy + " after " + latest);
            }
        }
        return findings.verdict(name());
    }
}
