package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.check.MatrixLedger.Plan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MatrixCheckerTest {
    private static final Plan PLAN = new Plan(
            new TreeMap<>(Map.of("kafka", List.of("home"), "mqtt", List.of("free"))),
            new TreeMap<>(Map.of("log", List.of("home"), "queue", List.of("home", "free"))));

    private final Told told = new Told()
            .done(0, "matrix-plan", PLAN)
            .done(0, "matrix-create", "log")
            .done(0, "matrix-create", "queue");
    private long nextValue = 100;

    private void deliver(int messages, String publisher, String prefix, String... consumers) {
        for (int i = 0; i < messages; i++, nextValue++) {
            told.done(0, "matrix-publish", list(publisher, prefix, nextValue));
            for (String consumer : consumers) {
                told.done(0, "matrix-receive", list(consumer, nextValue));
            }
        }
    }

    private Verdict verdictWithFullCells() {
        deliver(MatrixLedger.CELL_MIN, "kafka", "home", "log", "queue");
        deliver(MatrixLedger.CELL_MIN, "mqtt", "free", "queue");
        return told.verdict(new MatrixChecker());
    }

    @Test
    void shouldFindAMessageThatOneConsumerHasLost() {
        deliver(1, "kafka", "home", "log");

        Verdict verdict = verdictWithFullCells();

        assertThat(verdict.examples()).containsExactly("lost: 100 from kafka to queue");
        assertThat(verdict.table())
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly("received/owed log queue", "kafka 6/6 5/6", "mqtt - 5/5");
    }

    @Test
    void shouldOweAMessageThatWasAcknowledgedBeforeARemoval() {
        deliver(1, "mqtt", "free");
        told.done(0, "matrix-remove", "queue").done(0, "matrix-create", "queue");

        assertThat(verdictWithFullCells().examples()).containsExactly("lost: 100 from mqtt to queue");
    }

    @Test
    void shouldNotOweMessagesThatOverlapARemovalOrACreation() {
        told.invoke(1, "matrix-publish", list("mqtt", "free", 1))
                .invoke(2, "matrix-publish", list("mqtt", "free", 2))
                .invoke(0, "matrix-remove", "queue")
                .ok(1, "matrix-publish", list("mqtt", "free", 1))
                .ok(0, "matrix-remove", "queue")
                .invoke(0, "matrix-create", "queue")
                .invoke(3, "matrix-publish", list("mqtt", "free", 3))
                .ok(0, "matrix-create", "queue")
                .ok(2, "matrix-publish", list("mqtt", "free", 2))
                .ok(3, "matrix-publish", list("mqtt", "free", 3));

        assertThat(verdictWithFullCells().examples()).isEmpty();
    }

    @Test
    void shouldPermitDoubtsDuplicatesAndADeliveryBeforeItsAcknowledgement() {
        told.invoke(1, "matrix-publish", list("mqtt", "free", 1))
                .info(1, "matrix-publish", list("mqtt", "free", 1))
                .invoke(2, "matrix-publish", list("mqtt", "free", 2))
                .done(0, "matrix-receive", list("queue", 2))
                .ok(2, "matrix-publish", list("mqtt", "free", 2));
        deliver(1, "mqtt", "free", "queue", "queue");

        assertThat(verdictWithFullCells().examples()).isEmpty();
    }

    @Test
    void shouldFindAMessageThatWasNeverPublished() {
        told.done(0, "matrix-receive", list("log", 1));

        assertThat(verdictWithFullCells().examples()).containsExactly("unexpected: 1 at log");
    }

    @Test
    void shouldFailCellsWithTooFewMessages() {
        deliver(MatrixLedger.CELL_MIN - 1, "kafka", "home", "log", "queue");
        told.done(0, "matrix-remove", "queue");
        deliver(1, "kafka", "home", "log");

        assertThat(told.verdict(new MatrixChecker()).examples())
                .containsExactly("too-few: 4 messages from kafka to queue", "too-few: 0 messages from mqtt to queue");
    }
}
