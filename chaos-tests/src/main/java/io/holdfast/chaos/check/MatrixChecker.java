package io.holdfast.chaos.check;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.holdfast.chaos.check.MatrixLedger.Cell;
import io.holdfast.chaos.check.MatrixLedger.Plan;
import io.holdfast.chaos.history.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Accounts for every acknowledged message at every consumer, by the rule of {@link MatrixLedger}.
 * Duplicates and messages that were not owed are permitted.
 *
 * <ul>
 *   <li>lost: owed to a consumer, and not received at the end
 *   <li>too-few: a consumer was owed too few messages of a publisher to judge the pair
 *   <li>unexpected: received and never published
 * </ul>
 *
 * <p>{@code matrix-plan} comes first. Its objects "publishers" and "consumers" have, by name, the list of prefixes that each sends or must
 * get. {@code matrix-create} and {@code matrix-remove} consumer: its destination exists from the ok, or until the invoke.
 * {@code matrix-publish} [publisher, prefix, v]. {@code matrix-receive} [consumer, v]. {@code matrix-error} names a client whose request
 * has failed, and is not judged.
 */
public final class MatrixChecker extends Checker {
    private static final int COLUMN_WIDTH_MIN = 7;

    private final Multiset<Cell> lost = HashMultiset.create();
    private Plan plan = new Plan(Map.of(), Map.of());
    private MatrixLedger ledger = new MatrixLedger(plan);

    @Override
    public String name() {
        return "matrix";
    }

    @Override
    public Set<String> operations() {
        return Set.of(
                "matrix-plan", "matrix-create", "matrix-remove", "matrix-publish", "matrix-receive", "matrix-error");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        JsonNode value = event.value();
        switch (event.outcome().text() + " " + event.f()) {
            case "ok matrix-plan" -> {
                plan = new ObjectMapper().convertValue(value, Plan.class);
                ledger = new MatrixLedger(plan);
            }
            case "ok matrix-create" -> ledger.created(value.asString());
            case "invoke matrix-remove" -> ledger.removing(value.asString());
            case "invoke matrix-publish" ->
                ledger.sending(
                        value.get(0).asString(),
                        value.get(1).asString(),
                        value.get(2).asLong());
            case "ok matrix-publish" -> ledger.acknowledged(value.get(2).asLong());
            case "ok matrix-receive" ->
                received(value.get(0).asString(), value.get(1).asLong());
            default -> {}
        }
    }

    private void received(String consumer, long value) {
        if (!ledger.wasSent(value)) {
            findings.add("unexpected", value + " at " + consumer);
        }
        ledger.received(consumer, value);
    }

    @Override
    public Verdict finish() {
        for (String consumer : plan.consumers().keySet()) {
            for (long value : ledger.missing(consumer)) {
                Cell cell = ledger.cell(consumer, value);
                lost.add(cell);
                findings.add("lost", value + " from " + cell.publisher() + " to " + consumer);
            }
        }
        List<Cell> cells = ledger.cells();
        if (cells.isEmpty()) {
            findings.add("too-few", "the history plans no pair of publisher and consumer");
        }
        for (Cell cell : cells) {
            if (ledger.owed(cell) < MatrixLedger.CELL_MIN) {
                findings.add(
                        "too-few", ledger.owed(cell) + " messages from " + cell.publisher() + " to " + cell.consumer());
            }
        }
        return findings.verdict(name(), table(cells));
    }

    private List<String> table(List<Cell> cells) {
        List<String> lines = new ArrayList<>(List.of(line("received/owed", consumer -> consumer)));
        for (String publisher : plan.publishers().keySet()) {
            lines.add(line(publisher, consumer -> {
                Cell cell = new Cell(publisher, consumer);
                return cells.contains(cell) ? (ledger.owed(cell) - lost.count(cell)) + "/" + ledger.owed(cell) : "-";
            }));
        }
        return lines;
    }

    private String line(String title, Function<String, String> textOfConsumer) {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-21s", title));
        for (String consumer : plan.consumers().keySet()) {
            int width = Math.max(COLUMN_WIDTH_MIN, consumer.length());
            line.append(String.format(Locale.ROOT, " %" + width + "s", textOfConsumer.apply(consumer)));
        }
        return line.toString();
    }
}
