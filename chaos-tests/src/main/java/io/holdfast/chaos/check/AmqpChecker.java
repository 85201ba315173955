package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks an exchange that copies each message to all queues. {@code amqp-publish} [way, [v, ...]], each value once; the way is confirm, tx
 * or expire. {@code amqp-receive} null, ok [queue, v, redelivered]. {@code amqp-end} [queue, ...]: these have had time to deliver everything.
 *
 * <ul>
 *   <li>lost: confirmed or committed, and not received from a queue at the end
 *   <li>torn: of a transaction, some messages have arrived in some queues, but not all in all
 *   <li>duplicated: received twice from a queue without the mark "redelivered"; dead letters, of the way expire, may be
 *   <li>aborted: received although it was rolled back; unexpected: never published
 * </ul>
 */
public final class AmqpChecker extends Checker {
    /** By each of its values. */
    private final Map<Long, Batch> batches = new HashMap<>();

    private final Set<Copy> received = new HashSet<>();
    private final Set<Copy> receivedAsNew = new HashSet<>();
    /** Values with a delivery that was not at risk. */
    private final Set<Long> delivered = new HashSet<>();

    private final List<String> ended = new ArrayList<>();

    private record Copy(String queue, long value) {}

    private record Batch(String way, List<Long> values, Type outcome) {}

    @Override
    public String name() {
        return "amqp";
    }

    @Override
    public Set<String> operations() {
        return Set.of("amqp-publish", "amqp-receive", "amqp-end");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        JsonNode value = event.value();
        if (event.f().equals("amqp-publish")) {
            List<Long> values = value.get(1).valueStream().map(JsonNode::asLong).toList();
            Batch batch = new Batch(value.get(0).asString(), values, event.outcome());
            values.forEach(one -> batches.put(one, batch));
        } else if (event.f().equals("amqp-receive") && event.type() == Type.OK) {
            received(
                    new Copy(value.get(0).asString(), value.get(1).asLong()),
                    value.get(2).asBoolean());
            if (!event.isAtRisk()) {
                delivered.add(value.get(1).asLong());
            }
        } else if (event.f().equals("amqp-end") && event.type() == Type.OK) {
            value.forEach(queue -> ended.add(queue.asString()));
        }
    }

    private void received(Copy copy, boolean isRedelivered) {
        Batch batch = batches.get(copy.value());
        received.add(copy);
        if (batch == null) {
            findings.add("unexpected", copy.toString());
        } else if (!isRedelivered && !receivedAsNew.add(copy) && !batch.way().equals("expire")) {
            findings.add("duplicated", copy.toString());
        }
    }

    /** No acknowledgement of a consumer is confirmed, so each may be undone. */
    @Override
    public void rollBack(Rollback rollback) {
        receivedAsNew.clear();
    }

    @Override
    public Verdict finish() {
        for (Copy copy : received) {
            Batch batch = batches.get(copy.value());
            if (batch != null && batch.outcome() == Type.FAIL) {
                findings.add("aborted", copy.toString());
            }
        }
        new HashSet<>(batches.values()).forEach(this::checkWhole);
        return findings.verdict(name());
    }

    private void checkWhole(Batch batch) {
        List<Copy> missing = ended.stream()
                .flatMap(queue -> batch.values().stream().map(value -> new Copy(queue, value)))
                .filter(copy -> !received.contains(copy))
                .toList();
        if (batch.outcome() == Type.OK) {
            missing.forEach(copy -> findings.add("lost", copy + " by " + batch.way()));
        } else if (batch.way().equals("tx")
                && !missing.isEmpty()
                && batch.values().stream().anyMatch(delivered::contains)) {
            findings.add("torn", "of " + batch.values() + ", these are missing: " + missing);
        }
    }
}
