package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static io.holdfast.chaos.history.Event.Type.OK;
import static io.holdfast.chaos.history.Rollback.RECOVERY;
import static io.holdfast.chaos.history.Rollback.RESTORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For each checker: what a rollback excuses, and a similar fault that it does not excuse. */
class RollbackTest {
    private static final long JUMP = 3_000_000_000L;

    private final Told told = new Told();

    @Test
    void shouldPutOnlyTheOperationsAtRiskThatOverlapTheLostTime(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("queue.jsonl");
        try (History history = new History(file, System.nanoTime())) {
            for (int value = 0; value < 3; value++) {
                history.invoke(value, "enqueue", value);
            }
            history.complete(0, OK, "enqueue", 0);
            history.expectRollback();
            history.complete(1, OK, "enqueue", 1);
            history.rollBack(RECOVERY);
            history.complete(2, OK, "enqueue", 2);
            history.invoke(2, "enqueue", 3);
            history.complete(2, OK, "enqueue", 3);
        }

        assertThat(Checkers.check(file).get(0).examples())
                .containsExactlyInAnyOrder(
                        "lost: value 0 was put in and never came out", "lost: value 3 was put in and never came out");
    }

    @Test
    void shouldPermitOnlyTheLossOfASuffixAtRisk() {
        told.sendDone(0, 0, 0, 10)
                .atRisk()
                .sendDone(0, 0, 1, 11)
                .sendDone(0, 0, 2, 12)
                .rollBack(RECOVERY);
        told.sendDone(0, 0, JUMP, 13);

        told.finalPoll(1, "n1", 0, JUMP, 13);
        assertFinds(new SendPollChecker(), "lost-write");

        told.finalPoll(2, "n1", 0, 0, 10, JUMP, 13);
        assertFinds(new SendPollChecker());

        told.finalPoll(3, "n1", 0, 2, 12);
        assertFinds(new SendPollChecker(), "hole", "poll-skip");
    }

    @Test
    void shouldFindASecondRecordAtALostOffset() {
        told.sendDone(0, 0, 0, 10)
                .atRisk()
                .sendDone(0, 0, 1, 11)
                .sendDone(0, 0, 2, 12)
                .rollBack(RECOVERY);

        told.sendDone(0, 0, 2, 13).finalPoll(1, "n1", 0, 0, 10, 1, 11, 2, 13);
        assertFinds(new SendPollChecker(), "inconsistent-offsets", "reordered-send");
    }

    @Test
    void shouldRepeatOnlySettlementsAtRiskAfterARecovery() {
        told.done(0, "enqueue", 1).done(0, "enqueue", 2);
        settle(1, 1, "done");
        told.atRisk().done(0, "enqueue", 3);
        settle(2, 2, "done");
        told.rollBack(RECOVERY);

        settle(2, 3, "done");
        assertFinds(new QueueChecker());

        settle(1, 4, "done");
        assertFinds(new QueueChecker(), "redelivered", "duplicated");
    }

    @Test
    void shouldRestoreARejectedRecordOrItsDeadLetter() {
        told.done(0, "enqueue", 1);
        settle(1, 1, "dead");
        told.atRisk().rollBack(RESTORE);

        assertFinds(new QueueChecker(), "lost");

        settle(1, 2, "done");
        told.done(0, "drain-dead", list(1));
        assertFinds(new QueueChecker());

        told.done(0, "drain-dead", list(1));
        assertFinds(new QueueChecker(), "done-and-dead");
    }

    @Test
    void shouldKeepTheCommitsOfAConsumerGroup() {
        told.done(0, "take", list(list(0, 5, 0, 9))).done(0, "commit", list(0, 5, 4));
        told.atRisk()
                .done(0, "commit", list(0, 5, 10))
                .done(0, "publish", list(0, 10))
                .rollBack(RESTORE);

        told.done(0, "take", list(list(0, 1, 4, 6)));
        assertFinds(new ConsumerGroupChecker());

        told.done(0, "take", list(list(0, 2, 3, 6)));
        assertFinds(new ConsumerGroupChecker(), "read-again");
    }

    @Test
    void shouldLetAConsumerGroupJumpOnlyOverEmptyOffsets() {
        told.done(0, "take", list(list(0, 1, 0, 9), list(0, 1, JUMP, JUMP)));

        assertFinds(new ConsumerGroupChecker());

        told.done(0, "publish", list(0, 10));
        assertFinds(new ConsumerGroupChecker(), "skipped");
    }

    @Test
    void shouldUndoTransactionsOnlyAsAWhole() {
        told.done(0, "txn-commit", list(1)).atRisk().done(0, "txn-commit", list(2, 3));
        told.done(1, "txn-read", list(list(1, 0, 2))).rollBack(RECOVERY);

        told.atLast(2, "n1", OK, "txn-read", list());
        assertFinds(new TransactionChecker(), "lost-write");

        told.atLast(2, "n1", OK, "txn-read", list(list(0, 0, 1)));
        assertFinds(new TransactionChecker());

        told.done(3, "txn-copies", list(1, 1));
        assertFinds(new TransactionChecker(), "duplicate-copy");

        told.atLast(2, "n1", OK, "txn-read", list(list(1, 0, 2)));
        assertFinds(new TransactionChecker(), "duplicate-copy", "missing-copy", "torn-transaction");
    }

    @Test
    void shouldRestoreNoInputAsDoneWithoutItsResult() {
        told.atRisk().done(0, "txn-commit", list(1)).done(0, "txn-commit", list(2));
        told.done(1, "txn-read", list(list(0, 0, 1), list(0, 1, 2))).rollBack(RESTORE);
        told.done(0, "txn-commit", list(3)).atLast(2, "n1", OK, "txn-read", list(list(0, 0, 1), list(0, 1, 3)));

        told.done(3, "txn-copies", list(3));
        assertFinds(new TransactionChecker(), "missing-copy");

        told.done(3, "txn-copies", list(1));
        assertFinds(new TransactionChecker());

        told.done(3, "txn-copies", list(1, 2));
        assertFinds(new TransactionChecker(), "duplicate-copy", "phantom-copy");
    }

    @Test
    void shouldKeepTheLastingPartOfAList() {
        told.done(0, "txn", list(list("append", 0, 1))).atRisk().done(0, "txn", list(list("append", 0, 2)));
        told.done(0, "txn", list(list("r", 0, list(1, 2)))).rollBack(RECOVERY);

        told.invoke(1, "txn", list(list("r", 0, null))).done(0, "txn", list(list("r", 0, list(1))));
        assertFinds(new ListAppendChecker());

        told.ok(1, "txn", list(list("r", 0, list())));
        assertFinds(new ListAppendChecker(), "stale-read");
    }

    @Test
    void shouldKeepTheLastingValuesOfATable() {
        told.done(0, "put", list(0, 1))
                .done(0, "put", list(0, 2))
                .atRisk()
                .done(0, "put", list(0, 3))
                .rollBack(RESTORE);

        told.done(0, "scan", list(list(0, 2)));
        assertFinds(new TableChecker());

        told.done(0, "scan", list(list(0, 1)));
        assertFinds(new TableChecker(), "lost");
    }

    @Test
    void shouldKeepTheLastingValuesOfRegisters() {
        for (int value = 1; value <= 3; value++) {
            if (value == 3) {
                told.atRisk();
            }
            told.done(0, "write", list("a", value)).done(0, "write", list("b", value));
        }
        told.rollBack(RESTORE);

        told.done(0, "read", list("a", 2));
        assertFinds(new RegisterChecker());

        told.done(0, "read", list("b", 1));
        assertFinds(new RegisterChecker(), "not-linearizable");
    }

    @Test
    void shouldKeepLastingCancellations() {
        told.done(0, "schedule", list(1, 0)).done(0, "schedule", list(2, 0)).done(0, "cancel", 1);
        told.atRisk().done(0, "cancel", 2).done(0, "schedule", list(3, 0)).rollBack(RESTORE);

        told.done(0, "arrivals", list(list(2, 0)));
        assertFinds(new ScheduleChecker());

        told.done(0, "arrivals", list(list(1, 0)));
        assertFinds(new ScheduleChecker(), "cancelled-came");
    }

    @Test
    void shouldFollowARestoredTopicFromItsStart() {
        Object first = list("follow", list(list(1, 0, 0)));
        told.done(0, "subject-publish", list("follow", 1)).done(0, "subject-receive", first);
        told.atRisk().done(0, "subject-publish", list("follow", 2)).rollBack(RESTORE);

        told.done(0, "subject-end", "follow");
        assertFinds(new SubjectChecker(), "lost");

        told.done(0, "subject-receive", first);
        assertFinds(new SubjectChecker());
    }

    @Test
    void shouldUndoAmqpTransactionsOnlyAsAWhole() {
        Object first = list("a", 1, false);
        told.atRisk()
                .done(0, "amqp-publish", list("tx", list(1, 2)))
                .done(0, "amqp-receive", first)
                .rollBack(RESTORE);

        told.done(0, "amqp-end", list("a"));
        assertFinds(new AmqpChecker());

        told.done(0, "amqp-receive", first);
        assertFinds(new AmqpChecker(), "torn");

        told.done(0, "amqp-receive", first);
        assertFinds(new AmqpChecker(), "torn", "duplicated");
    }

    @Test
    void shouldRepeatAnMqttDeliveryOnce() {
        Object first = list("exact", "a", 1, 2);
        told.done(0, "mqtt-publish", list("a", 1)).done(0, "mqtt-receive", first);
        Object underWay = list("exact", "will", 4, 2);
        told.done(0, "mqtt-publish", list("will", 4));
        told.atRisk().done(0, "mqtt-publish", list("a", 2)).rollBack(RECOVERY);

        told.done(0, "mqtt-receive", list("other", "a", 2, 2)).done(0, "mqtt-receive", list("other", "a", 2, 2));
        told.done(0, "mqtt-receive", underWay).done(0, "mqtt-receive", underWay);
        told.done(0, "mqtt-receive", first).done(0, "mqtt-end", list("exact"));
        assertFinds(new MqttChecker());

        told.done(0, "mqtt-receive", first).done(0, "mqtt-publish", list("a", 3));
        assertFinds(new MqttChecker(), "duplicated", "lost");
    }

    @Test
    void shouldKeepLastingAcknowledgementsOfPubSub() {
        told.done(0, "pubsub-ack", list("s", "1")).atRisk().done(0, "pubsub-ack", list("s", "2"));
        told.done(0, "pubsub-publish", list("", list(3))).rollBack(RECOVERY);

        told.done(0, "pubsub-ack", list("s", "2")).done(0, "pubsub-end", list("s"));
        assertFinds(new PubSubChecker());

        told.done(0, "pubsub-ack", list("s", "1"));
        assertFinds(new PubSubChecker(), "acknowledged-twice");
    }

    @Test
    void shouldOweNoMessageAtRiskInTheMatrix() {
        told.done(0, "matrix-plan", new MatrixLedger.Plan(Map.of("p", List.of("x")), Map.of("c", List.of("x"))));
        told.done(0, "matrix-create", "c").done(0, "matrix-publish", list("p", "x", 1));
        told.atRisk().done(0, "matrix-publish", list("p", "x", 2)).rollBack(RESTORE);

        assertFinds(new MatrixChecker(), "too-few", "lost");

        told.done(0, "matrix-receive", list("c", 1));
        assertFinds(new MatrixChecker(), "too-few");
    }

    private void settle(long value, long token, String outcome) {
        told.done(0, "lease", list(list(value, token, 1))).done(0, "settle", list(value, token, outcome));
    }

    private void assertFinds(Checker checker, String... anomalies) {
        assertThat(told.anomalies(checker)).containsExactlyInAnyOrder(anomalies);
    }
}
