package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.HistoryReader;
import io.holdfast.chaos.history.Rollback;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs all checkers on the file of a history. */
public final class Checkers {
    private Checkers() {}

    /**
     * Checks a history with all checkers that know its operations.
     *
     * @throws IOException if the file cannot be read, is not a history, or has operations that no checker knows
     */
    public static List<Verdict> check(Path history) throws IOException {
        return read(history).stream().map(Checker::finish).toList();
    }

    /** The same for a history that was cut short. See {@link Checker#soFar}. */
    public static List<Verdict> checkSoFar(Path history) throws IOException {
        return read(history).stream().map(Checker::soFar).toList();
    }

    private static List<Checker> read(Path history) throws IOException {
        List<Checker> all = List.of(
                new SendPollChecker(),
                new KeyOrderChecker(),
                new QueueChecker(),
                new ConsumerGroupChecker(),
                new HandlerChecker(),
                new ScheduleChecker(),
                new DecisionChecker(),
                new RegisterChecker(),
                new ListAppendChecker(),
                new TableChecker(),
                new TransactionChecker(),
                new SubjectChecker(),
                new AmqpChecker(),
                new MqttChecker(),
                new PubSubChecker(),
                new JmsChecker(),
                new SchemaChecker(),
                new MatrixChecker());
        Map<String, Checker> byOperation = new HashMap<>();
        for (Checker checker : all) {
            checker.operations().forEach(f -> byOperation.put(f, checker));
        }
        Map<Checker, Boolean> used = new HashMap<>();
        Map<String, Long> unknown = new HashMap<>();
        HistoryReader.read(history, event -> show(event, byOperation, used, unknown));
        if (!unknown.isEmpty()) {
            throw new IOException(history + " has operations that no checker knows: " + unknown.keySet());
        }
        return all.stream().filter(used::containsKey).toList();
    }

    private static void show(
            Event event, Map<String, Checker> byOperation, Map<Checker, Boolean> used, Map<String, Long> unknown) {
        if (event.isNemesis()) {
            if (event.f().equals(Rollback.FAULT)) {
                used.keySet()
                        .forEach(checker ->
                                checker.rollBack(Rollback.valueOf(event.value().asString())));
            }
            return;
        }
        Checker checker = byOperation.get(event.f());
        if (checker == null) {
            unknown.putIfAbsent(event.f(), event.index());
            return;
        }
        used.put(checker, true);
        checker.accept(event);
    }
}
